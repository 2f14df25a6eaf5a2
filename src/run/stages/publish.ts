/** Writes the report folder. */
import { cpus } from 'node:os';
import type { Evaluation } from '../../checker/evaluate.ts';
import { WriteError } from '../../model/errors.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import { gapRemark, gapsAmong, remarkTexts } from '../../model/remark.ts';
import type { Environment, Report } from '../../model/report.ts';
import { withFixesOf } from '../../model/verdict/fix.ts';
import { withOwnPathsIn } from '../../patch/draft-paths.ts';
import { migrationFile } from '../../patch/migration/text.ts';
import type { Patch } from '../../patch/patch.ts';
import { formatPlan } from '../../plan/format.ts';
import type { NdjsonWriter } from '../../platform/ndjson/writer.ts';
import { shown, shownIn } from '../../platform/outlet.ts';
import { toolVersion } from '../../platform/tool-version.ts';
import type { ProviderEnvironment } from '../../provider/provider.ts';
import { briefFile, briefMarkdown, hasBrief } from '../../report/brief.ts';
import { buildReport } from '../../report/build.ts';
import { commentFile, runComment } from '../../report/comment.ts';
import { compareWithPrevious } from '../../report/compare/previous-run.ts';
import { junitXml } from '../../report/junit-xml.ts';
import { loadRates } from '../../report/rate-slices.ts';
import { hasHiddenValues, hiddenValuesComment } from '../../report/replay.ts';
import { summaryMarkdown } from '../../report/summary-markdown.ts';
import { releasesOf } from '../../source/setup.ts';
import { untestedFamilies } from '../../source/target/warnings.ts';
import { digestEvidence } from '../../stored/evidence-files.ts';
import { reportPage } from '../../stored/html-page.ts';
import type { ReportFolder } from '../../stored/report-folder.ts';
import { faultListDigest } from '../../stored/stored-fault-list.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import { type BriefInput, briefFacts } from '../evidence/brief-facts.ts';
import {
  forReplay,
  imagesUnderTest,
  manifestDigests,
  replayRemarks,
  stalledShare,
} from '../evidence/conditions.ts';
import { bothSides } from '../setup/replace-images.ts';
import { topologyNow } from '../setup/start/detect-topology.ts';
import type { Recorder } from '../watch/recorder.ts';
import type { Judgement } from './3-judge.ts';
import { providerOf } from './provider-of.ts';

interface PublishInput extends BriefInput {
  readonly plan: Plan;
  readonly runId: string;
  readonly secondRun?: Environment['secondRun'];
  readonly folder: ReportFolder;
  readonly recorder: Recorder;
  readonly judgement: Pick<Judgement, 'now' | 'evidence'>;
  /** The earlier reports to compare this run with. */
  readonly earlier: readonly Report[];
  /** Null when the provider never came up. */
  readonly environment: ProviderEnvironment | null;
  /** The provider that was chosen; null when even the choice failed. */
  readonly chosen: ProviderName | null;
  readonly startedAt: string;
  readonly wallMs: () => number;
  readonly eventsFile: NdjsonWriter;
  /** The results with their finished fixes. */
  readonly fixed?: Pick<Evaluation, 'findings' | 'warnings'>;
  readonly patch?: Pick<Patch, 'report' | 'diff' | 'migration'>;
}

/**
 * Writes the report in all its formats. When the disk is full, the reserved space holds as much as
 * fits; the verdict is then `error`, both in the result and in what could be written.
 */
export async function publish(input: PublishInput): Promise<Report> {
  const { recorder, folder } = input;
  recorder.record({ kind: 'phase', name: 'report', edge: 'end' });
  input.judgement.now(); // records what ended the run before the event log is closed
  folder.useReserve();
  // A shortened file must still contain the event that ended the run, so that `check` comes to the
  // same verdict.
  await input.eventsFile.close(recorder.events.filter(({ kind }) => decisive.has(kind)));
  const first = reportOf(input, input.judgement.now()); // its last lines may be those that did not fit
  const { patch, fixed } = input;
  return writeReport(input, {
    ...first,
    checks: withFixesOf(fixed?.findings ?? [], first.checks),
    ...(first.warnings && { warnings: withFixesOf(fixed?.warnings ?? [], first.warnings) }),
    ...(patch && { patch: patch.report }),
  });
}

/** Writes the files of a report, in place of any that `publish` wrote before. */
export async function writeReport(input: PublishInput, first: Report): Promise<Report> {
  const unwritten = await writeAll(input, first);
  if (unwritten.length === 0) return first;
  const report: Report = { ...first, verdict: 'error', reasons: [...unwritten, ...first.reasons] };
  await writeAll(input, report);
  return report;
}

const decisive: ReadonlySet<string> = new Set(['infrastructure', 'leftover']);

function reportOf(input: PublishInput, evaluation: Evaluation): Report {
  const { recorder, folder, runId, startedAt } = input;
  const plan = withOwnPathsIn(input.plan);
  const environment = withOwnPathsIn(environmentOf(input, evaluation));
  return buildReport({
    toolVersion,
    run: { id: runId, seed: plan.seed, startedAt, wallMs: input.wallMs() },
    environment,
    plan,
    events: recorder.events,
    evaluation,
    evidence: [
      ...digestEvidence(folder.path, { plan, environment }),
      faultListDigest(evaluation.faultList),
    ],
  });
}

/** Points in the summary's rate chart: about one a second, and no wider than a page. */
const summarySlices = 60;

type ReportFile = readonly [name: string, text: () => string | Promise<string>];

/** The files that follow from a report and its evidence alone. */
export function resultFiles(
  input: Parameters<typeof reportPage>[0],
  reportDir: string,
): readonly ReportFile[] {
  const { report, evidence, lastTime } = input;
  const rates = loadRates(evidence.run.history, summarySlices);
  return [
    ['report.json', () => `${JSON.stringify(report, null, 2)}\n`],
    ['summary.md', () => summaryMarkdown(report, { rates, lastTime })],
    [commentFile, () => runComment(report, lastTime)],
    ['junit.xml', () => junitXml(report)],
    ['report.html', () => reportPage(input, reportDir)],
  ];
}

/**
 * Writes every file, even if another one fails.
 * @returns why files are missing, one line each
 */
async function writeAll(input: PublishInput, given: Report): Promise<readonly string[]> {
  const report = shownIn(given);
  const { folder, patch } = input;
  const plan = withOwnPathsIn(input.plan);
  const evidence = input.judgement.evidence();
  const lastTime = compareWithPrevious(input.earlier, report);
  const results = resultFiles({ report, evidence, lastTime }, folder.path);
  // If the disk is full, the page is the least likely to fit.
  const files: readonly ReportFile[] = [
    ...results.slice(0, -1),
    [
      'plan.yaml',
      () =>
        formatPlan(forReplay(plan, report.environment.manifests)) +
        (hasHiddenValues(plan) ? `${hiddenValuesComment}\n` : ''),
    ],
    ...(patch ? [[patch.report.file, () => patch.diff] as const] : []),
    ...(patch?.migration ? [[migrationFile, () => patch.migration ?? ''] as const] : []),
    ...results.slice(-1),
    ...(hasBrief(report)
      ? [[briefFile, () => briefMarkdown(report, briefFacts(report, input))] as const]
      : []),
  ];
  const unwritten: string[] = [];
  for (const [name, text] of files) {
    try {
      folder.write(name, await text());
    } catch (error) {
      if (!(error instanceof WriteError)) throw error;
      unwritten.push(error.message);
    }
  }
  return unwritten;
}

function environmentOf(input: PublishInput, { faults }: Evaluation): Environment {
  const { environment, chosen, recorder, setup, plan } = input;
  const versions = new Set<string>();
  let clockErrorUs: number | null = null;
  for (const event of recorder.events) {
    if (event.kind === 'view' && event.view.server) versions.add(event.view.server.version);
    if (event.kind === 'clock') clockErrorUs = Math.max(clockErrorUs ?? 0, event.errorUs);
  }
  const topology = topologyNow(setup.topology, recorder.events);
  const charts = releasesOf(setup).map(
    ({ name: release, chart: { name, version, appVersion } }) => ({
      name,
      version,
      appVersion,
      release,
    }),
  );
  const manifests = manifestDigests(setup, input.runId, input.redact);
  const standIns = setup.standIns?.filter((one) => one.kind !== 'claim');
  const claimStandIns = setup.standIns?.filter((one) => one.kind === 'claim');
  const remarks = [
    ...replayRemarks(plan, manifests),
    ...setup.remarks,
    ...untestedFamilies(plan, bothSides(plan, setup).flat()),
    ...tooFewFaultsRemarks(topology, plan.faults.failovers),
    ...(environment?.fidelity ?? []),
    ...(environment?.gaps ?? []).map((gap) => gapRemark(gap)),
  ];
  const gaps = gapsAmong(remarks).map(shown);
  return {
    provider: providerOf(environment?.provider ?? null, chosen, plan.provider.name),
    kubernetes: environment?.kubernetes ?? 'unknown',
    redis: [...versions].sort().join(', ') || 'unknown',
    topology,
    ...(charts.length > 0 && { charts }),
    images: imagesUnderTest(recorder.events, setup.app.own),
    manifests,
    fidelity: remarkTexts(remarks).map(shown),
    ...(gaps.length > 0 && { gaps }),
    ...(standIns?.length && { standIns }),
    ...(claimStandIns?.length && { claimStandIns }),
    ...(environment?.replacedImages && { replacedImages: environment.replacedImages }),
    ...(environment?.loweredRequests && { loweredRequests: environment.loweredRequests }),
    ...(input.secondRun && { secondRun: input.secondRun }),
    ...(setup.redisService && { redisService: setup.redisService }),
    host: {
      platform: process.platform,
      cpus: cpus().length,
      node: process.version,
      stalledShare: stalledShare(recorder.events, faults),
    },
    clockErrorMs: clockErrorUs === null ? null : clockErrorUs / 1000,
  };
}

/** What a run cannot show when it has fewer faults than the topology needs. */
function tooFewFaultsRemarks(
  topology: ReturnType<typeof topologyNow>,
  planned: number | null,
): string[] {
  const { failovers, displayName } = topologyOf(topology);
  return planned !== null && planned > 0 && planned < failovers
    ? [
        `only ${planned} of the ${failovers} consecutive faults that a ${displayName} needs: what one fault leaves behind (stale Sentinel or replica entries, a start script that does not find the new master) shows only in the next`,
      ]
    : [];
}
