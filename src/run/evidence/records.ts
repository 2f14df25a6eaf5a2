import { buildHistory, type HistoryBuilder } from '../../checker/history.ts';
import type { WriteError } from '../../model/errors.ts';
import { historyFile } from '../../model/operation.ts';
import type { Plan } from '../../model/plan.ts';
import type { Report } from '../../model/report.ts';
import { withOwnPaths, withOwnPathsIn } from '../../patch/draft-paths.ts';
import type { Clock } from '../../platform/clock.ts';
import { emptyNdjson, type NdjsonWriter, openNdjson } from '../../platform/ndjson/writer.ts';
import { orWithheld } from '../../platform/outlet.ts';
import { undeployedSecrets } from '../../redact/chart-secrets.ts';
import { hiding } from '../../redact/filter.ts';
import { probeSecrets, redactProbeQueries } from '../../redact/probe-secrets.ts';
import type { Redact } from '../../redact/redact.ts';
import { releasesOf, type Setup } from '../../source/setup.ts';
import { openReportFolder, type ReportFolder } from '../../stored/report-folder.ts';
import { earlierReports } from '../../stored/stored-reports.ts';
import { startHostSampling } from '../watch/host-sampling.ts';
import type { Progress } from '../watch/progress.ts';
import { redactProgress } from '../watch/progress.ts';
import { openRecorder, type Recorder } from '../watch/recorder.ts';

/** Roughly how long the load of a run with one fault lasts, s. The history grows when it lasts longer. */
const expectedSeconds = 60;

/** Everything that a run records, from its start until its report. */
export interface Records {
  readonly folder: ReportFolder;
  readonly eventsFile: NdjsonWriter;
  readonly recorder: Recorder;
  readonly history: HistoryBuilder;
  readonly redact: Redact;
  /** The user's progress display; secrets are hidden before they get there. */
  readonly progress: Progress;
  /** The reports to compare this run with. They were read before this run replaced them. */
  readonly earlier: readonly Report[];
  /** When the run began, in ISO 8601. */
  readonly startedAt: string;
  /** Time since the run began, whole ms. */
  wallMs(): number;
  /** From now on hides the secrets of this set-up. */
  hideSecretsOf(setup: Setup): void;
  /** Aborted with the reason when a file can no longer be written. */
  readonly disk: AbortSignal;
  readonly onWriteFailure: (error: WriteError) => void;
  stopHostSampling(): void;
}

interface RecordsOptions {
  readonly plan: Plan;
  readonly setup: Setup;
  readonly clock: Clock;
  readonly progress: Progress;
  /** A report folder, or a folder of several, to compare this run with; null for the previous run. */
  readonly baseline: string | null;
  /** The entries of the report folder that stay. */
  readonly kept?: readonly string[] | undefined;
}

/** Opens the files of a run in the plan's report folder, in place of the earlier report. */
export function openRecords({ plan, setup, clock, ...options }: RecordsOptions): Records {
  let hide = hidingSecretsOf(plan, setup);
  hide(''); // a filter that cannot be built ends the run before it touches anything
  const redact = orWithheld((text) => hide(withOwnPaths(text)));
  const disk = new AbortController();
  const onWriteFailure = (error: WriteError) => disk.abort(error);
  const earlier = earlierReports(plan.reportDir, options.baseline);
  const folder = openReportFolder(plan.reportDir, onWriteFailure, options.kept);
  folder.write(historyFile(plan), emptyNdjson(historyFile(plan))); // a run that ends before its load has an empty one
  const zeroUs = clock.nowUs();
  options.progress.begin?.();
  const startedAt = new Date(clock.wallMs()).toISOString();
  const eventsFile = openNdjson(`${folder.path}/events.ndjson`, onWriteFailure);
  const isOnDraft = withOwnPathsIn(plan) !== plan;
  const recorder = openRecorder(
    clock,
    zeroUs,
    eventsFile,
    redact,
    isOnDraft ? withOwnPathsIn : undefined,
  );
  return {
    folder,
    eventsFile,
    recorder,
    // Stored in columns from the start, because an object for each request would lengthen the
    // garbage collector's pauses.
    history: buildHistory(expectedSeconds * plan.load.rate),
    redact,
    progress: redactProgress(options.progress, redact),
    earlier,
    startedAt,
    wallMs: () => Math.round((clock.nowUs() - zeroUs) / 1000),
    hideSecretsOf(other) {
      hide = hidingSecretsOf(plan, other);
    },
    disk: disk.signal,
    onWriteFailure,
    stopHostSampling: startHostSampling(recorder),
  };
}

/** Hides every secret that the plan and the set-up have. */
export function hidingSecretsOf(plan: Plan, setup: Setup): Redact {
  const { before = [], liveSecrets = [], objects, password, sentinelPassword, upgrade } = setup;
  const all = [...before, ...objects, ...liveSecrets, ...(upgrade?.objects ?? [])];
  const next = upgrade?.byOperator?.next;
  const releases = [...releasesOf(setup), upgrade?.chart?.release, ...(next?.releases ?? [])];
  const leftOut = [setup, upgrade?.clientSource, next].flatMap((source) => source?.leftOut ?? []);
  const given = [
    ...releases.flatMap((release) => release?.passwords ?? []),
    ...undeployedSecrets(plan, all, leftOut),
  ];
  const ofProbes = probeSecrets(plan.probes);
  const hide = hiding(all, [password ?? [], sentinelPassword ?? [], given, ofProbes].flat());
  const hideQueries = redactProbeQueries(plan.probes);
  return (text) => hideQueries(hide(text));
}
