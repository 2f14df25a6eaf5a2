import { formatMs } from '../../model/duration.ts';
import { formatBytes } from '../../model/size.ts';
import { type Answer, answerLabels } from '../answers.ts';
import { plural } from '../plural.ts';
import type { MergedReport } from './merge.ts';

/** What a reader of many runs asks first. */
export function mergedAnswers(merged: MergedReport): Answer[] {
  const { verdict, runs, counts } = merged;
  const allPassed = counts.pass === runs.length;
  const outages = runs.flatMap(({ longestOutageMs }) => longestOutageMs ?? []);
  return [
    {
      topic: 'verdict',
      label: answerLabels.verdict,
      answer: allPassed ? 'Passed' : verdict === 'fail' ? 'Failed' : 'Inconclusive',
      more: `${counts.pass} of ${plural(runs.length, 'run')} passed`,
      tone: allPassed ? 'good' : verdict === 'fail' ? 'bad' : 'open',
    },
    { topic: 'target', label: answerLabels.target, ...faultTargets(merged) },
    {
      topic: 'outage',
      label: answerLabels.outage,
      answer: outages.length === 0 ? 'Not measured' : formatMs(Math.max(...outages)),
      more: outages.length === 0 ? 'there was no load' : 'the longest of any run',
    },
    { topic: 'losses', label: answerLabels.losses, ...writesLost(merged) },
  ];
}

function faultTargets({ faults, runs }: MergedReport): Pick<Answer, 'answer' | 'more'> {
  const named = Object.entries(faults).map(([name, count]) => `${count} × ${name}`);
  const all = Object.values(faults).reduce((sum, count) => sum + count, 0);
  return all === 0
    ? { answer: 'None', more: 'no fault was injected' }
    : { answer: plural(all, 'fault'), more: `${named.join(', ')}${dataText(runs)}` };
}

/** Nothing where no report says how much data it tested. */
function dataText(runs: MergedReport['runs']): string {
  if (runs.every(({ dataBytes }) => dataBytes === undefined)) return '';
  const sizes = runs.map(({ dataBytes = 0 }) => dataBytes);
  const [least, most] = [Math.min(...sizes), Math.max(...sizes)];
  if (most === 0) return ', with no test data';
  return `, with ${least === most ? '' : `${formatBytes(least)} to `}${formatBytes(most)} of test data`;
}

function writesLost({ runs, operations: o }: MergedReport): Omit<Answer, 'topic' | 'label'> {
  const lossy = runs.filter((run) => run.lostWrites === true);
  const inconclusive = runs.filter((run) => run.lostWrites === null).length;
  const written = `${o.ok.toLocaleString('en')} acknowledged writes`;
  if (lossy.length > 0) {
    const allowed = lossy.every(({ verdict }) => verdict === 'pass');
    return {
      answer:
        o.lost === 0
          ? 'Yes'
          : `${o.lostExact ? '' : 'At least '}${o.lost.toLocaleString('en')} lost`,
      more: `of ${written}, in ${lossy.length} of ${plural(runs.length, 'run')}${allowed ? ', within what these faults are allowed to lose' : ''}`,
      tone: allowed ? 'open' : 'bad',
    };
  }
  return inconclusive > 0
    ? {
        answer: 'Not measured',
        more: `${inconclusive} of ${plural(runs.length, 'run')} lacked the evidence`,
        tone: 'open',
      }
    : o.lostExact
      ? { answer: 'None', more: `all ${written} were kept`, tone: 'good' }
      : {
          answer: 'None proven',
          more: `the counters' totals cover all ${written}, but without a ledger other increments can hide a loss`,
          tone: 'good',
        };
}
