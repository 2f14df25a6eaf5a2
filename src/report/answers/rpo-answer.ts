import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import { mayReturnToSnapshot, stepOfFault } from '../../model/fault-step.ts';
import type { Report } from '../../model/report.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { lostWrites } from '../compare/figures.ts';
import { allowedJobLoss, findingOfLoss } from './losses.ts';
import { amount, duplicateTally, lostTally, tallyText } from './tally.ts';

interface Rpo {
  readonly answer: string;
  readonly more: string;
  readonly tone: 'good' | 'bad' | 'open';
}

/** The RPO on the first screen: what the load lost, and what `data-kept` says of all other keys. */
export function writesLost(report: Report): Rpo {
  const rpo = withPromise(
    report,
    withJobLoss(report, withOtherClients(report, withFence(report, measuredLoss(report)))),
  );
  return report.probes ? { ...rpo, more: `${rpo.more}; what probes wrote is not checked` } : rpo;
}

/** Adds what the worst power loss or crash cost, and what the settings promised. */
function withPromise({ faults, faultList }: Report, answer: Rpo): Rpo {
  const [worst] = faults
    .flatMap(({ id, rpo, mode, name, verdict }) => (rpo ? { ...rpo, id, mode, name, verdict } : []))
    .sort((a, b) => (b.measuredMs ?? 0) - (a.measuredMs ?? 0));
  if (!worst) return answer;
  const { measuredMs, promise, id, mode, name, verdict } = worst;
  const what = mayReturnToSnapshot(stepOfFault(faultList, id), traitsOf({ name }))
    ? 'crash'
    : 'power loss';
  // A crash within its allowance cost the pause after the run's own save, which says nothing of production.
  const isOwnPause = what === 'crash' && verdict === 'pass';
  const clauses = [
    answer.more,
    ...(measuredMs && !isOwnPause ? [`the ${what} cost ${formatMs(measuredMs)} of writes`] : []),
    mode === 'promoted' ? `a replica took over; without one, ${promise}` : promise,
  ];
  return { ...answer, more: clauses.join('; ') };
}

/** Adds the setting that bounds what an isolated master lost. */
function withFence(report: Report, rpo: Rpo): Rpo {
  if (!lostWrites(report)) return rpo;
  // Without a ledger, it is not known which fault lost the writes.
  const isPlaced = report.operations.longestSurvivingGap?.lossesKnown === true;
  const fence = report.faults.find(
    (one) => one.writeFence && (one.survivingGap || !isPlaced),
  )?.writeFence;
  if (!fence) return rpo;
  const { setting, ms } = fence;
  const text =
    ms === null
      ? `nothing bounds a partition's loss until you set min-replicas-to-write and ${setting}`
      : `${setting}${ms === undefined ? '' : ` (${formatMs(ms)})`} bounds a partition's loss`;
  return { ...rpo, more: `${rpo.more}; ${text}` };
}

/** The load may lose nothing while clients with one address write to a replaced master. */
function withOtherClients({ checks }: Report, rpo: Rpo): Rpo {
  const failed = checks.find(
    ({ id, verdict }) =>
      verdict === 'fail' && (id === 'single-master' || id === 'endpoint-follows-master'),
  );
  if (!failed || rpo.tone !== 'good') return rpo;
  return {
    answer: `${rpo.answer} of the load`,
    tone: 'open',
    more: `${rpo.more}; for other clients, see ${failed.id}`,
  };
}

function withJobLoss(report: Report, rpo: Rpo): Rpo {
  const jobs = allowedJobLoss(report);
  if (jobs === null) return rpo;
  return rpo.tone === 'good'
    ? {
        answer: jobs,
        tone: 'open',
        more: `of your application${allowedText(report)}; of the load, ${rpo.more}`,
      }
    : { ...rpo, more: `${rpo.more}; ${jobs} (jobs-done)` };
}

function measuredLoss(report: Report): Rpo {
  const { jobs } = report.operations;
  const load = jobs ? jobsLost(report, jobs) : incrementsLost(report);
  const hasLoadLost = lostWrites(report) === true;
  const gone = findingOfLoss(report.checks, 'data-kept');
  if (gone) {
    const isProven = gone.verdict !== 'inconclusive';
    const keys = `other keys are ${isProven ? 'gone' : 'missing'} (data-kept)`;
    const tone = gone.verdict === 'fail' || load.tone === 'bad' ? 'bad' : 'open';
    if (hasLoadLost) return { ...load, tone, more: `${load.more}; ${keys}` };
    return {
      answer: isProven ? 'Yes' : 'Keys missing',
      tone,
      more: `${keys}; of the load, ${load.more}`,
    };
  }
  const remark = report.checks.find(
    ({ id, verdict, note }) => id === 'data-kept' && (verdict !== 'pass' || note !== undefined),
  );
  if (!remark || hasLoadLost || lostWrites(report) === null) return load;
  return {
    answer: `${load.answer} of the load`,
    tone: load.tone === 'bad' ? 'bad' : 'open',
    more: `${load.more}; for the other keys, see data-kept`,
  };
}

const unmeasured = {
  answer: 'Not measured',
  tone: 'open',
  more: 'the evidence is insufficient',
} as const;

function incrementsLost(report: Report): Rpo {
  const { operations: o, checks } = report;
  const continuity = checks.find(({ id }) => id === 'counter-continuity');
  if (lostWrites(report) === null) return unmeasured;
  const lost = lostTally(report);
  const twice =
    o.duplicate === 0 ? '' : `; ${tallyText(duplicateTally(report), amount)} applied twice`;
  if (o.lost === 0) {
    const shown = findingOfLoss(checks, 'counter-continuity');
    if (shown) {
      const tone = shown.verdict === 'fail' ? 'bad' : 'open';
      return { answer: 'Yes', tone, more: `${shown.observed}${twice}` };
    }
    const kept = lost.exact
      ? `all ${amount(o.ok)} acknowledged writes were kept`
      : o.generators?.unreported
        ? `no loss showed among ${amount(o.ok)} acknowledged writes, but a lost generator left ${amount(o.generators.unreported)} requests unreported`
        : `the counter's total covers all ${amount(o.ok)} acknowledged writes, but without a ledger other increments can hide a loss`;
    const luck = checks.some(({ isRace }: Finding) => isRace) ? ', but only by chance' : '';
    return {
      answer: lost.exact ? 'None' : 'None proven',
      tone: o.duplicate === 0 ? 'good' : 'bad',
      more: `${kept}${twice || luck}`,
    };
  }
  const count = `${lost.exact ? '' : 'At least '}${amount(o.lost)}`;
  const total = `of ${amount(o.ok)} acknowledged writes`;
  if (continuity?.dataLoss === 'unexplained') {
    const more = `${total}; eviction may have removed them${twice}`;
    return { answer: `${count} missing`, tone: 'open', more };
  }
  const isAllowed = continuity?.verdict === 'pass';
  return {
    answer: `${count} lost`,
    tone: isAllowed ? 'open' : 'bad',
    more: `${total}${isAllowed ? allowedText(report) : ''}${twice}`,
  };
}

type Jobs = NonNullable<Report['operations']['jobs']>;

function jobsLost(report: Report, { unprocessed }: Jobs): Rpo {
  const { operations: o, checks } = report;
  const judged = checks.find(({ id }) => id === 'jobs-processed');
  const total = `${amount(o.ok)} acknowledged jobs`;
  if (!judged || (judged.verdict === 'inconclusive' && o.lost === 0)) return unmeasured;
  const left = unprocessed === 0 ? '' : `; ${amount(unprocessed)} were never processed`;
  if (o.lost > 0) {
    const allowed = judged.verdict === 'pass' ? allowedText(report) : '';
    const tone = judged.verdict === 'fail' ? 'bad' : 'open';
    return { answer: `${amount(o.lost)} lost`, tone, more: `of ${total}${allowed}${left}` };
  }
  if (unprocessed > 0)
    return { answer: 'None', tone: 'bad', more: `all ${total} were kept${left}` };
  return judged.note
    ? { answer: 'No job', tone: 'open', more: judged.note }
    : { answer: 'None', tone: 'good', more: `all ${total} were processed` };
}

function allowedText({ plan }: Report): string {
  return plan.assert.loss === 'any'
    ? ', which --loss any allows'
    : ', within what this fault is allowed to lose';
}
