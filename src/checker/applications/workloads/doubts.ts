/** Adjusts a workload's result by its logs, its connections and the fault's timing. */

import { wasEverConnected } from '../../../expectations/workloads/connected.ts';
import { isRedisError, refusalIn } from '../../../expectations/workloads/redis-error.ts';
import { formatMs } from '../../../model/duration.ts';
import { stepOfFault } from '../../../model/fault-step.ts';
import { moreFaultsAdvice } from '../../../model/text/flag-advice.ts';
import { rescuedByRelease } from '../../availability/outage/rescued.ts';
import { wasSignalled } from '../../availability/terminations.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import { reconnectionsOf } from '../connections/reconnections.ts';
import { redisOutageOf } from '../probes/redis-outage.ts';
import { standInDoubt } from '../stand-in-refusal.ts';
import { exempt, type Outcome, type Setting, stalledIn } from './outcome.ts';
import { isJob, type WorkloadTimeline } from './timeline.ts';

function ambiguous(text: string): Outcome {
  return { verdict: 'inconclusive', text, doubt: 'ambiguous' };
}

/** A Job or a new workload may fail for a reason of its own, and a worker may end on purpose. */
export function unlessUnrelated(
  run: RunIndex,
  timeline: WorkloadTimeline,
  outcome: Outcome,
): Outcome {
  if (outcome.verdict !== 'fail' || outcome.how === 'refused') return outcome;
  const { events } = run;
  const { name, exits, servingBefore } = timeline;
  const logs = ofKind(events, 'workload-log');
  const last = exits.at(-1);
  if (outcome.how === 'crashing' && last && logs.some((log) => log.orderlyRun === last.run)) {
    return ambiguous(
      `${outcome.text}; it logged no Redis error, but was not seen to stay connected to a master; if it ends on purpose, let it run for longer`,
    );
  }
  const error = logs
    .findLast(({ pod }) => pod === last?.pod)
    ?.lines.map(refusalIn)
    .findLast(Boolean);
  const standIn = error && standInDoubt(run, error);
  if (standIn) return ambiguous(`${outcome.text}; ${standIn}`);
  // Without a readiness probe a pod is ready while it boots, so it may never have worked.
  const mayNeverStart =
    outcome.how === 'crashing' && isUnseen(run, timeline) && !wasSignalled(last?.exitCode ?? null);
  if (!isJob(timeline) && servingBefore > 0 && !mayNeverStart) return outcome;
  const hasError = logs.some(
    ({ pod, lines }) => exits.some((exit) => exit.pod === pod) && lines.some(isRedisError),
  );
  if (hasError || wasEverConnected(events, name)) return outcome;
  const ofLog = exits.length > 0 ? ', and its log has no Redis error' : '';
  return ambiguous(
    `${outcome.text}, but it was not seen connected to Redis${ofLog}; if it does not use Redis, leave it out of the manifests`,
  );
}

/** The schedule may start a Job while Redis is away, and then only the next Job can decide. */
export function unlessScheduledInOutage(
  { job, exits, servingBefore }: WorkloadTimeline,
  outcome: Outcome,
  { run, account, recoveredUs }: Setting,
): Outcome {
  if (outcome.verdict !== 'fail' || job?.cronJob === undefined || servingBefore > 0) return outcome;
  const overUs = redisOutageOf(run, account).faultOverUs ?? recoveredUs;
  if ((exits.at(-1)?.startedUs ?? job.atUs) >= overUs) return outcome;
  const text = `${outcome.text}, but was started before Redis was back`;
  const hasWorkedSince = ofKind(run.events, 'job').some(
    ({ cronJob, state, atUs }) =>
      cronJob === job.cronJob && state === 'complete' && atUs > job.atUs,
  );
  return hasWorkedSince
    ? exempt('redis-down', `it ${text}, and a later Job completed`)
    : ambiguous(
        `${text}; let it retry, or ${moreFaultsAdvice(run.plan)} so that the run sees the next Job`,
      );
}

/** Judges a workload that was unready until a silent master returned, which a lost node never does. */
export function judgeRecoveryAfterRelease(
  { name, down, exits }: WorkloadTimeline,
  { run, account, waits: [wait] }: Setting,
): Outcome | null {
  const { releaseUs } = account.fault;
  const span = down.find(({ fromUs, toUs }) =>
    rescuedByRelease(run, account, { fromUs, recoveredUs: toUs }),
  );
  if (!span || !wait || releaseUs === null) return null;
  const { silent, writableUs } = redisOutageOf(run, account);
  if (silent === null || writableUs === null || writableUs >= releaseUs) return null;
  const period = { fromUs: Math.max(span.fromUs, silent.fromUs, writableUs), toUs: releaseUs };
  // After an exit the back-off of Kubernetes decides when the pod is ready.
  if (exits.some(({ atUs }) => atUs >= span.fromUs && atUs <= span.toUs)) return null;
  const [heldUs, allowedUs] = [releaseUs - period.fromUs, wait.deadlineUs - releaseUs];
  const text = `was not ready for ${formatMs(heldUs / 1000)} while the new master served, and recovered only after the silent master came back`;
  if (heldUs >= allowedUs) {
    return { verdict: 'fail', text, how: 'not-ready', dependsOnHost: stalledIn(period) };
  }
  // Readiness lags behind a reconnection by up to a period of its probe.
  const own = reconnectionsOf(run, account.fault).filter(({ workload }) => workload === name);
  if (own.length > 0 && own.every(({ reachedUs }) => (reachedUs ?? Infinity) < releaseUs))
    return null;
  const awayS = Math.ceil((2 * allowedUs) / 1e6);
  const { awayMs } = stepOfFault(run.faultList, account.fault.id) ?? run.plan.faults;
  const how = awayMs === null ? 'pass --away' : 'raise --away to';
  return ambiguous(`${text}; to see whether it recovers by itself, ${how} ${awayS}s`);
}

export function unseenText({ plan }: Pick<RunIndex, 'plan'>): string {
  return `never seen to use Redis${plan.probes?.length ? '' : '; add a --probe to test that'}`;
}

/** Whether connections were listed, and none was ever this long-running workload's. */
export function isUnseen({ events }: RunIndex, timeline: WorkloadTimeline): boolean {
  const wereListed = ofKind(events, 'connections-before').length > 0;
  return wereListed && !isJob(timeline) && !wasEverConnected(events, timeline.name);
}
