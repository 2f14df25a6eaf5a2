import { connectedPods } from '../../../model/application/connections.ts';
import { formatMs, type Span } from '../../../model/duration.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { type IndexedFault, isOwnApp, ofKind, type RunIndex } from '../../run-index.ts';
import { redisOutageOf } from '../probes/redis-outage.ts';
import { workloadsBehind, workloadsServingProbe } from '../probes/serving-workloads.ts';
import {
  connectionsBefore,
  type Reconnection,
  reconnectionsOf,
  supportingWorkloads,
} from './reconnections.ts';

/** Which workload stood still in an outage of the user's app or of a probe, by their connections. */
export interface StalledWorkload {
  /**
   * `behind`: one workload other than that in front. `front`: the one that takes the requests.
   * `undecided`: several use Redis, and none stands out. `alone`: only the one in front does.
   */
  readonly where: 'behind' | 'front' | 'undecided' | 'alone';
  /** `KIND/NAME`, for `behind` and `front`. */
  readonly workload: string | null;
  /** That workload, or else the one in front, was connected to a Sentinel, so it has discovery. */
  readonly asksSentinels: boolean;
  /** What the connections showed. */
  readonly text: string;
}

/** A connection may take this long to show, and a workload to serve once it is connected, µs. */
const slackUs = 2_500_000;

/** Null unless Redis was writable in time and a workload's connections were followed to a new master. */
export function stalledWorkloadOf(
  run: RunIndex,
  account: FaultAccount,
  finding: Finding,
): StalledWorkload | null {
  const { fault } = account;
  const before = connectionsBefore(run, fault);
  const outage = finding.dependsOnHost?.find((one) => one.kind === 'outage');
  const gap = outage?.gaps[0];
  if (!before || !outage || !gap) return null;
  const serving = servingWorkloads(run, fault, finding);
  const redis = redisOutageOf(run, account);
  if (serving === null || redis.writableUs === null || redis.longestMs > outage.budgetMs)
    return null;
  const supporting = supportingWorkloads(run);
  const all = reconnectionsOf(run, fault).filter(
    ({ state, workload }) => state !== 'not-applicable' && !supporting.has(workload),
  );
  if (all.length === 0) return null;

  const hasSentinel = (workload: string): boolean =>
    before.servers.some((one) => one.role === 'sentinel' && connectedPods(one, workload) > 0);
  // One that was late too, but came well before the outage ended, did not decide its length.
  const lastUs = gap.toUs - slackUs;
  const dueUs = all.some((one) => explains(one, gap, lastUs))
    ? lastUs
    : Math.min(gap.fromUs + outage.budgetMs * 1000, lastUs);
  const late = new Set(all.filter((one) => explains(one, gap, dueUs)).map((one) => one.workload));
  const isFrontCleared = (workload: string): boolean => {
    const own = all.filter((one) => one.workload === workload);
    const isInTime =
      own.length > 0 && own.every(({ reachedUs }) => (reachedUs ?? Infinity) <= dueUs);
    return isInTime || hasSentinel(workload);
  };
  const seen = [...new Set(all.map(({ workload, text }) => `${workload}: ${text}`))];
  const text = `Redis took no writes for ${formatMs(redis.longestMs)}; ${listed(seen)}`;
  const named = (where: StalledWorkload['where'], workload: string): StalledWorkload => ({
    where,
    workload,
    asksSentinels: hasSentinel(workload),
    text,
  });

  const [only] = late.size === 1 ? late : [];
  if (only !== undefined && serving.includes(only)) return named('front', only);
  if (only !== undefined && serving.length > 0 && serving.every(isFrontCleared)) {
    return named('behind', only);
  }
  return {
    where: all.every(({ workload }) => serving.includes(workload)) ? 'alone' : 'undecided',
    workload: null,
    asksSentinels: serving.length > 0 && serving.every(hasSentinel),
    text,
  };
}

/**
 * Whether a workload was still away at `dueUs`, and the outage did not end
 * without it. One that the app can do without is merely idle.
 */
function explains({ absentUs }: Reconnection, gap: Span, dueUs: number): boolean {
  return absentUs !== null && absentUs >= dueUs && absentUs <= gap.toUs + slackUs;
}

function listed(lines: readonly string[]): string {
  const more = lines.length - 6;
  return [...lines.slice(0, 6), ...(more > 0 ? [`${more} more`] : [])].join('; ');
}

/** The workloads that take the requests or tries; null when the finding is about our own app. */
function servingWorkloads(
  run: RunIndex,
  fault: IndexedFault,
  finding: Finding,
): readonly string[] | null {
  if (finding.id === 'outage-within-budget') {
    const service = ofKind(run.events, 'app').at(-1)?.service ?? '';
    return isOwnApp(run) ? null : workloadsBehind(fault, service);
  }
  const symptom = finding.symptoms?.find((one) => one.kind === 'probe-outage');
  const target = run.plan.probes?.find(({ name }) => name === symptom?.probe)?.target;
  if (target === undefined || symptom?.recovered === 'with-redis') return null;
  return workloadsServingProbe(fault, target);
}
