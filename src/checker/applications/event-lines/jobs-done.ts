import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import type { LineSymptom } from '../../../model/application/event-lines/symptoms.ts';
import { formatMs, momentText } from '../../../model/duration.ts';
import type { JobCounts } from '../../../model/schema/event-line-results.ts';
import { allOf, quantity, wasOrWere } from '../../../model/text/quantity.ts';
import { shortened } from '../../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { allowsAnyLoss, anyLossOf } from '../../data/allowed-loss.ts';
import { clockErrorUs } from '../../data/loss-window.ts';
import { blamedFault, faultOfJob } from './blamed-fault.ts';
import { canRedisHaveLost, type JobLoss } from './job-loss.ts';
import { longestJobUs } from './jobs.ts';
import type { LineEvidence } from './line-evidence.ts';
import {
  clockErrorOf,
  flawsHiding,
  isFlawDuring,
  notReadToTheEnd,
  sourceText,
  workloadOfLine,
} from './line-index.ts';
import { usualPause } from './progress-gaps.ts';
import { printersOf, workerSubjects } from './subjects.ts';

const maxShown = 10;

type How = Extract<LineSymptom, { kind: 'job-not-done' }>['how'];

/** An acknowledged job that was not done at the last read. */
interface Undone {
  /** The job's `enqueued` event line. */
  readonly line: number;
  readonly atUs: number;
  readonly how: How;
  readonly loss: JobLoss;
}

/** Why a job that is not done decides nothing. */
interface JobDoubt extends Pick<Finding, 'unanswered' | 'starved' | 'doubt'> {
  readonly text: string;
}

/** Some jobs, of which only the earliest are kept. */
interface Tally {
  count: number;
  readonly shown: Undone[];
}

/** `jobs-done`: every job that was acknowledged before the cut-off is done. Null without any job. */
export function jobsDone(
  evidence: LineEvidence,
): { readonly finding: Finding; readonly counts: JobCounts } | null {
  const { run, index, jobs, windows } = evidence;
  const { lines } = index;
  if (!jobs.enqueuedLine.some((line) => line !== -1)) return null;
  const cutOffUs = lines.end?.cutOffUs ?? index.endUs;
  const observerErrorUs = clockErrorUs(run) ?? 0;
  const isAllowed = allowance(evidence);
  const doubtAbout = doubts(evidence);
  const counts = { enqueued: 0, done: 0, notDone: 0, notDoneInLossWindow: 0, doneTwice: 0 };
  const [failed, allowed, doubted] = [noJobs(), noJobs(), noJobs()];
  const add = (tally: Tally, job: Undone): void => {
    tally.count++;
    tally.shown.splice(tally.shown.findLastIndex(({ atUs }) => atUs <= job.atUs) + 1, 0, job);
    tally.shown.splice(maxShown);
  };
  const suspectIds = new Set<string | undefined>();
  const unservedProducers = new Set<number>();
  let doubt: JobDoubt | null = null;
  let reusedId: number | null = null;
  for (let id = 0; id < lines.idCount; id++) {
    const line = jobs.enqueuedLine[id] ?? -1;
    const atUs = lines.atUs[line] ?? Infinity;
    if (atUs >= cutOffUs) continue;
    const [enqueued = 0, done = 0] = [jobs.timesEnqueued[id], jobs.timesDone[id]];
    counts.enqueued++;
    if (done > 0) {
      counts.done++;
      if (done > enqueued) counts.doneTwice++;
      if (done < enqueued) reusedId ??= id;
      continue;
    }
    const errorUs = (clockErrorOf(lines, lines.source[line] ?? 0) ?? 0) + observerErrorUs;
    const wasStarted = jobs.startedLine[id] !== -1;
    const loss = canRedisHaveLost(windows, { atUs, errorUs, wasStarted });
    const how = loss.possible === 'no' ? howOf(evidence, line) : 'in-loss-window';
    const job: Undone = { line, atUs, loss, how };
    counts.notDone++;
    if (loss.window) counts.notDoneInLossWindow++;
    const ofJob = doubtAbout(job);
    const tally = isAllowed(job) ? allowed : ofJob ? doubted : failed;
    add(tally, job);
    // A doubt that no repeat clears goes before a stall.
    if (tally === doubted && (doubt === null || doubt.starved)) doubt = ofJob;
    if (tally !== allowed) unservedProducers.add(workloadOfLine(index, line));
    if (tally === failed) suspectIds.add(faultOfJob(evidence.perFault, atUs)?.id);
  }

  const unserved = [...unservedProducers].flatMap((producer) => {
    const workers = [...(jobs.workersOf[producer]?.keys() ?? [])];
    return (workers.length > 0 ? workers : [producer]).map((one) => index.workloads[one]);
  });
  const everyone = [...printersOf(index, 'done'), ...printersOf(index, 'enqueued')];
  const result = (verdict: Finding['verdict'], observed: string, more: Partial<Finding> = {}) => ({
    counts,
    finding: {
      id: 'jobs-done' as const,
      verdict,
      expected: expectedText(run),
      observed,
      evidence: [],
      subjects: workerSubjects(unserved.length > 0 ? unserved : everyone),
      ...(verdict === 'inconclusive' && { doubt: 'unobserved' as const }),
      ...more,
    },
  });
  const listed = ({ count, shown }: Tally): readonly string[] => [
    ...shown.map((job) => undoneText(evidence, job)),
    ...(count > shown.length ? [`and ${count - shown.length} more`] : []),
  ];
  // Every job had at least this long.
  const after = `at least ${formatMs(Math.max(0, index.endUs - cutOffUs) / 1000)}`;
  const notDone = ({ count }: Tally): string =>
    `${count} of ${quantity(counts.enqueued, 'acknowledged job')} ${wasOrWere(count)} not done after ${after}`;
  const [firstFailed] = failed.shown;
  if (firstFailed) {
    const workers = jobs.workersOf[workloadOfLine(index, firstFailed.line)] ?? new Map();
    const [worker = -1] = workers.size === 1 ? workers.keys() : [];
    const by = worker === -1 ? '' : ` by ${index.workloads[worker]}`;
    const period = { fromUs: cutOffUs, toUs: index.endUs };
    const isWaiting = failed.shown.every(({ how }) => how === 'waiting');
    return result('fail', `${notDone(failed)}: ${undoneText(evidence, firstFailed)}`, {
      headline: `${quantity(failed.count, 'acknowledged job')} ${wasOrWere(failed.count)} not done${by} after ${after}`,
      evidence: listed(failed),
      ...blamedFault(run.faults, run.plan.faults.claims, suspectIds),
      symptoms: [
        { kind: 'job-not-done', how: firstFailed.how, workload: index.workloads[worker] ?? null },
      ],
      // A stall delays a worker, but does not make it pass over a job.
      ...(isWaiting && {
        dependsOnHost: [{ kind: 'share', period, share: 0.5, name: 'the wait' }],
      }),
    });
  }
  const hidden = flawsHiding(index, 'enqueued').filter(({ fromUs }) => (fromUs ?? 0) < cutOffUs);
  const missing = [
    ...hidden.map(({ message }) => `${message}; a job may be missing from the count`),
    ...(lines.end === null ? [notReadToTheEnd] : []),
    ...(counts.enqueued === 0 ? ['no job was acknowledged before the cut-off'] : []),
    ...(reusedId === null
      ? []
      : [
          `${lines.idText(reusedId)} was enqueued more often than it was done; give each job an ID of its own`,
        ]),
  ];
  if (doubt && !(doubt.starved && missing.length > 0)) {
    const { text, ...why } = doubt;
    return result('inconclusive', `${notDone(doubted)}, but ${text}`, {
      evidence: listed(doubted),
      ...why,
    });
  }
  if (missing[0] !== undefined) {
    return result('inconclusive', missing[0], { evidence: shortened(missing) });
  }
  const working = printersOf(index, 'done', evidence.firstBackUs);
  if (working.length === 0) {
    const observed = 'no job was done after a fault; jobs must be enqueued throughout the run';
    return result('inconclusive', observed, { evidence: listed(allowed), unanswered: true });
  }
  const { exemption } = anyLossOf(run) ?? {};
  const why = exemption?.reason ?? 'acknowledged inside a loss window';
  const remarks = [
    ...(allowed.count > 0 ? [`${notDone(allowed)} (${why})`] : []),
    ...(counts.doneTwice > 0
      ? [`${quantity(counts.doneTwice, 'job')} ${wasOrWere(counts.doneTwice)} done more than once`]
      : []),
  ];
  const all = `${allOf(counts.enqueued, 'acknowledged job')} ${wasOrWere(counts.enqueued)} done`;
  return result('pass', [...(allowed.count > 0 ? [] : [all]), ...remarks].join('; '), {
    evidence: listed(allowed),
    subjects: workerSubjects(working),
    ...(allowed.count > 0 && { dataLoss: 'allowed' }),
    ...(allowed.count > 0 && exemption && { exemptions: [exemption] }),
    ...(remarks.length > 0 && { note: remarks.join('; ') }),
  });
}

function expectedText(run: LineEvidence['run']): string {
  const anyLoss = anyLossOf(run);
  if (anyLoss)
    return `every job that was acknowledged after the last recovery is done (${anyLoss.name})`;
  return run.plan.assert.loss === 'strict'
    ? 'every acknowledged job is done'
    : 'every acknowledged job is done, except those acknowledged inside a loss window';
}

function noJobs(): Tally {
  return { count: 0, shown: [] };
}

/** Whether the plan lets this job go. `--loss any` lets a fault take every job that came before. */
function allowance({ run, perFault, index: { lines } }: LineEvidence): (job: Undone) => boolean {
  const loss = allowsAnyLoss(run) ? 'any' : run.plan.assert.loss;
  const recoveredUs = perFault.at(-1)?.recovery.recoveredUs ?? Infinity;
  return (job) => {
    if (loss === 'any' && job.atUs <= recoveredUs) return true;
    const isTimed = clockErrorOf(lines, lines.source[job.line] ?? 0) !== null;
    return loss !== 'strict' && isTimed && job.loss.possible === 'yes';
  };
}

function howOf({ index, jobs }: LineEvidence, line: number): How {
  if (jobs.startedLine[index.lines.id[line] ?? 0] !== -1) return 'started';
  const atUs = index.lines.atUs[line] ?? 0;
  const newest = jobs.workersOf[workloadOfLine(index, line)]?.values() ?? [];
  return [...newest].every((newestUs) => newestUs > atUs) ? 'passed-over' : 'waiting';
}

function doubts(evidence: LineEvidence): (job: Undone) => JobDoubt | null {
  const { run, index, jobs, outages } = evidence;
  const { lines, workloads, endUs } = index;
  const flaws = flawsHiding(index, 'started', 'done');
  const isRedisDown = outages.at(-1)?.writableUs === null;
  // How long each worker may be silent, or do newer jobs first, while it works as it always did.
  const paces = workloads.map((_, worker) => {
    const { atUs } = index.linesOf(worker, 'done');
    const slackUs = budgetSlackMs * 1000 + usualPause(run, atUs).longestUs;
    return { slackUs, isWorking: endUs - (atUs.at(-1) ?? -Infinity) <= slackUs };
  });
  const runningSinceUs = Math.max(
    outages.at(-1)?.writableUs ?? Infinity,
    endUs - longestJobUs(index, jobs) - budgetSlackMs * 1000,
  );
  return ({ line, atUs, loss }) => {
    if (lines.end === null) return { text: notReadToTheEnd };
    const source = lines.source[line] ?? 0;
    const errorUs = clockErrorOf(lines, source);
    if (errorUs === null) {
      return { text: `the clock of ${lines.sources[source]?.pod} could not be measured` };
    }
    const flaw = flaws.find((one) => isFlawDuring(one, { fromUs: atUs - errorUs, toUs: endUs }));
    if (flaw) return { text: flaw.message };
    const producer = workloadOfLine(index, line);
    const workers = [...(jobs.workersOf[producer] ?? [])];
    if (workers.length === 0) {
      return {
        text: `no pod printed done for any job of ${workloads[producer]}; let its worker print the same IDs`,
      };
    }
    if (loss.possible === 'unknown') {
      const { doubt, text } = loss;
      if (doubt === 'stall') return { doubt, text, starved: true };
      if (run.plan.assert.loss !== 'strict') return { doubt, text };
    }
    if (isRedisDown) return { text: 'Redis itself took no writes at the end', unanswered: true };
    if ((lines.atUs[jobs.startedLine[lines.id[line] ?? 0] ?? -1] ?? -Infinity) > runningSinceUs) {
      const text =
        'a worker may still have been at work, since other jobs took about as long; use shorter jobs, or raise --outage-budget to wait longer';
      return { text, doubt: 'ambiguous' };
    }
    const busy = workers.find(([worker, newestUs]) => {
      const pace = paces[worker];
      return pace?.isWorking && newestUs < atUs + pace.slackUs;
    });
    return busy
      ? {
          text: `${workloads[busy[0]]} was still working through older jobs; enqueue fewer`,
          doubt: 'ambiguous',
        }
      : null;
  };
}

function undoneText({ index, jobs }: LineEvidence, { line, atUs, loss }: Undone): string {
  const { lines } = index;
  const id = lines.id[line] ?? 0;
  const by = (at: number): string => sourceText(lines.sources[lines.source[at] ?? 0]);
  const copied = loss.possible === 'no' ? ` but replicated (${loss.copiedBy})` : '';
  const started = jobs.startedLine[id] ?? -1;
  return [
    `${lines.idText(id)} was enqueued at ${momentText(atUs)} by ${by(line)}`,
    ...(loss.window?.faultId ? [`inside the loss window of ${loss.window.faultId}${copied}`] : []),
    ...(started === -1
      ? []
      : [`started at ${momentText(lines.atUs[started] ?? 0)} by ${by(started)}`]),
    `and not done after ${formatMs((index.endUs - atUs) / 1000)}`,
  ].join(', ');
}
