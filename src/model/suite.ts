import { parseDurationMs } from './duration.ts';
import { UsageError } from './errors.ts';
import type { FaultName, HoldMode } from './fault.ts';
import type { FaultStep } from './fault-step.ts';
import { didYouMean } from './text/suggestion.ts';
import type { NotJudged } from './verdict/exemption.ts';
import type { Verdict } from './verdict/verdict.ts';
import type { Warning } from './verdict/warning.ts';

/** One row of the suite. */
export interface BatteryEntry {
  /** Names the row, and the folder of its report. */
  readonly id: string;
  readonly fault: FaultName;
  readonly hold: HoldMode;
  /** The usual length of the row's run, relative to a held delete. */
  readonly cost: number;
  /** Injected as many times in a row as the topology needs, as in a default run. */
  readonly repeated?: true;
  /** Finds servers that return empty, so it is no default where the data is real. */
  readonly risksData?: true;
  /** Runs on an existing set-up only when `--only` names it. */
  readonly optInWhenExisting?: true;
  /** Shows nothing where no replica can take over. */
  readonly needsFailover?: true;
  /** The row tests only clients, so without a client of the user's it runs only when named. */
  readonly needsClient?: true;
  /**
   * Comes after a failover where the set-up has one. On a fresh install the first pod is the master,
   * which hides every start script that assumes so.
   */
  readonly afterFailover?: true;
  /** Few set-ups are built for it, so it decides only if every class is claimed, or `--only` names it. */
  readonly needsEveryClaim?: true;
  /** The required check adds it if a change alters how pods start. */
  readonly isHardStart?: true;
  /** Needs two servers on one node, so the row has fewer nodes than a plan that keeps them apart. */
  readonly sharesNodes?: true;
  /** A description, for a row that is not named after its fault. */
  readonly summary?: string;
  /** The row's steps, for a joint group on a Sentinel set-up with this many replicas. */
  readonly group?: (replicas: number) => readonly Pick<FaultStep, 'fault' | 'overlap' | 'when'>[];
}

const row = (fault: FaultName, cost: number) => ({ id: fault, fault, hold: 'auto', cost }) as const;

const thenMaster = (when: NonNullable<FaultStep['when']>) =>
  ({ fault: 'master-delete', overlap: true, when }) as const;

/** The standard faults, the most telling first: common events, and those that find most defects. */
export const battery: readonly BatteryEntry[] = [
  {
    ...row('master-delete', 1),
    id: 'held-delete',
    repeated: true,
    summary: 'Deletes the master, and holds it down until a replica has taken over',
  },
  {
    ...row('master-delete', 0.7),
    id: 'plain-delete',
    hold: 'none',
    risksData: true,
    summary: 'Deletes the master as kubectl does, so that it may return before a failover',
  },
  { ...row('rolling-restart', 1.2), afterFailover: true },
  { ...row('sentinel-delete', 0.7), optInWhenExisting: true },
  row('partition', 1),
  { ...row('process-kill', 0.7), risksData: true },
  row('node-drain', 1),
  row('node-stop', 1.2),
  row('zone-outage', 1.2),
  row('stall', 0.6),
  { ...row('process-pause', 1), needsFailover: true, optInWhenExisting: true },
  { ...row('failover', 1), needsFailover: true, optInWhenExisting: true },
  { ...row('container-restart', 0.7), risksData: true },
  row('power-loss', 1),
  row('disk-full', 1.5),
  { ...row('busy-script', 1), optInWhenExisting: true },
  { ...row('long-outage', 3), needsClient: true, optInWhenExisting: true },
  { ...row('all-delete', 3), risksData: true, afterFailover: true },
  { ...row('late-master', 3), risksData: true, needsFailover: true, afterFailover: true },
  { ...row('reused-address', 3), risksData: true, needsFailover: true, sharesNodes: true },
  {
    ...row('master-delete', 1.5),
    id: 'pair-delete',
    afterFailover: true,
    summary: 'After a failover, deletes a replica and the master, so that the first pod survives',
    group: () => [{ fault: 'replica-delete' }, thenMaster('gone')],
  },
  {
    ...row('master-delete', 2),
    id: 'successor-delete',
    summary: 'Deletes the master, and then its successor once that has taken writes',
    group: () => [{ fault: 'master-delete' }, thenMaster('promoted')],
  },
  {
    ...row('master-delete', 1.5),
    id: 'resync-delete',
    summary: 'Deletes all replicas, and then the master as soon as they are ready again',
    group: (replicas) => [
      ...Array.from(
        { length: replicas },
        (_, at) => ({ fault: 'replica-delete', overlap: at > 0 }) as const,
      ),
      thenMaster('returned'),
    ],
  },
  {
    ...row('start-without-dns', 2),
    isHardStart: true,
    needsEveryClaim: true,
    needsFailover: true,
    risksData: true,
  },
  {
    ...row('all-sentinels-delete', 1),
    isHardStart: true,
    needsEveryClaim: true,
    afterFailover: true,
    risksData: true,
  },
  // On kind, its worker may need a new cluster.
  { ...row('all-reboot', 3), isHardStart: true, risksData: true, afterFailover: true },
];

export function needsEveryClaim({ id }: Pick<BatteryEntry, 'id'>): boolean {
  return battery.some((one) => one.id === id && one.needsEveryClaim);
}

export const batteryIds = battery.map(({ id }) => id);

/** Which rows to run, and how many at a time. */
export interface SuiteSelection {
  /** Null for the whole battery. */
  readonly only: readonly string[] | null;
  readonly budgetMs: number | null;
  /** Null leaves the number of parallel runs to the provider and the machine. */
  readonly jobs: number | null;
}

/**
 * @param prefix stands before an option's name in messages: `--` or `input `
 * @throws UsageError for an unknown row, a budget that is no duration, or jobs that are no count
 */
export function parseSelection(
  prefix: string,
  { only, budget, jobs }: Readonly<Record<'only' | 'budget' | 'jobs', string | null>>,
): SuiteSelection {
  const ids = only?.trim().split(/[\s,]+/) ?? null;
  const unknown = ids?.find((id) => !batteryIds.includes(id));
  if (unknown !== undefined) {
    throw new UsageError(
      `${prefix}only: expected some of ${batteryIds.join(', ')}, got ${JSON.stringify(unknown)}${didYouMean(unknown, batteryIds)}`,
    );
  }
  const budgetMs = budget === null ? null : parseDurationMs(budget);
  if (budget !== null && !budgetMs) {
    throw new UsageError(
      `${prefix}budget: expected a duration above 0 with its unit, e.g. 10m, got ${JSON.stringify(budget)}`,
    );
  }
  return { only: ids, budgetMs, jobs: parseJobs(prefix, jobs) };
}

export function parseJobs(prefix: string, jobs: string | null): number | null {
  if (jobs !== null && !/^[1-9]\d{0,5}$/.test(jobs.trim())) {
    throw new UsageError(
      `${prefix}jobs: expected a whole number from 1, e.g. 4, got ${JSON.stringify(jobs)}`,
    );
  }
  return jobs === null ? null : Number(jobs);
}

/**
 * `skipped`: the fault does not apply here. `over-budget`: it did not fit. `not-run`: the suite
 * ended before the row did.
 */
export type RowOutcome = Verdict | 'skipped' | 'over-budget' | 'not-run';

export interface SuiteRow extends Pick<BatteryEntry, 'id' | 'fault' | 'hold'> {
  /** Whether the plan claims to survive this fault. Such a row decides the verdict if it ran. */
  readonly claimed: boolean;
  /**
   * The row affects the verdict although it is unclaimed or did not run: no claim excuses its
   * result, or the suite says too little without it.
   */
  readonly decides?: true;
  /** `fail` also where the run passed only because the claims excuse its failures. */
  readonly outcome: RowOutcome;
  /** Why the row did not pass or did not run; after a pass, how the set-up recovered. */
  readonly detail: string;
  /** The headline of a run that failed or was inconclusive; earlier releases left it out. */
  readonly headline?: string;
  /** The run's report folder, relative to the suite's; null without one. */
  readonly report: string | null;
  /** Null when no fault was injected. */
  readonly figures: RowFigures | null;
  /** What the row's run did not judge; left out when there is nothing. */
  readonly notJudged?: readonly NotJudged[];
  /** What the row's run could not remove; left out when there is nothing. */
  readonly leftovers?: readonly string[];
  /** Set if a stall made the row inconclusive, and it ran again alone. */
  readonly ranAgain?: RanAgain;
}

export interface RanAgain {
  /** The run whose result counts. The other is in a folder of its name, inside the report folder. */
  readonly decidedBy: 'first-run' | 'second-run';
}

/** @param name of the row or run, and of its report folder */
export function ranAgainText(name: string, { decidedBy }: RanAgain): string {
  const why = `${name} ran again alone, because a stall left it undecided.`;
  return decidedBy === 'second-run'
    ? `${why} The first run is in ${name}/first-run.`
    : `${why} The first run still counts, because it may have seen more than a delay. The second is in ${name}/second-run.`;
}

/** Each number is null when it was not measured. */
export interface RowFigures {
  /** The longest time without an acknowledged write. */
  readonly outageMs: number | null;
  /** The longest gap between surviving writes, which is shown as the RTO; left out unless longer. */
  readonly survivingGapMs?: number;
  /** False when the RTO is a lower bound, as when a shard had not recovered at the end. */
  readonly outageExact: boolean;
  /** The part of the RTO in which the run itself kept the fault in force. */
  readonly heldMs?: number;
  /** Set when the write outage is from a marked attempt. */
  readonly outageMark?: { readonly label: string; readonly text: string };
  /** The outage of the user's application in words: `up to 5.6s`. Left out when nothing measured it. */
  readonly appOutage?: string;
  readonly lost: number | null;
  readonly lostExact: boolean;
  /** Whether keys other than the load's are gone. */
  readonly otherKeysLost: boolean;
  /** Also null when the set-up did not recover. */
  readonly degradedMs: number | null;
  readonly recovered: boolean;
}

/** The content of suite.json. */
export interface SuiteReport {
  readonly schemaVersion: 1;
  readonly tool: { readonly version: string };
  readonly suite: {
    readonly id: string;
    readonly seed: number;
    readonly startedAt: string;
    readonly wallMs: number;
    readonly budgetMs: number | null;
    readonly interrupted: boolean;
    /** How many rows could run at a time; left out for one. */
    readonly jobs?: number;
    /** The claims that the suite added to the plan's default; left out without any. */
    readonly inferredClaims?: readonly string[];
  };
  /** The charts or manifests that were tested; left out without a report, and by earlier releases. */
  readonly setup?: string;
  /** The plan's `setup.assumes`. */
  readonly assumes?: readonly string[];
  /** What was tested, in a line; null when no run wrote a report. */
  readonly environment: string | null;
  readonly verdict: Verdict;
  readonly reasons: readonly string[];
  /** With the verdict `error`: the reasons that belong to no row, such as a failed clean-up. */
  readonly errors?: readonly string[];
  readonly rows: readonly SuiteRow[];
  /** The warnings of the rows that affect the verdict, each id once. */
  readonly warnings: readonly Warning[];
}
