import { formatMs } from '../../model/duration.ts';
import { formatBytes } from '../../model/size.ts';
import { type Answer, answerLabels } from '../answers/answers.ts';
import { lostWritesText } from '../answers/losses.ts';
import { markedText } from '../answers/marked.ts';
import { notJudgedClause } from '../text/not-judged-text.ts';
import { plural } from '../text/plural.ts';
import type { MergedReport } from './merge.ts';

/** What a reader of many runs asks first. */
export function mergedAnswers(merged: MergedReport): Answer[] {
  const { verdict, runs, counts, appOutage } = merged;
  const notJudged = notJudgedClause(runs.flatMap((run) => run.notJudged ?? []));
  const allPassed = counts.pass === runs.length;
  const loss = lossOfPasses(merged);
  return [
    {
      topic: 'verdict',
      label: answerLabels.verdict,
      answer: allPassed ? 'Passed' : verdict === 'fail' ? 'Failed' : 'Inconclusive',
      more: `${counts.pass} of ${plural(runs.length, 'run')} passed${loss === null ? '' : `; ${loss}`}${notJudged}`,
      tone: allPassed && loss === null ? 'good' : verdict === 'fail' ? 'bad' : 'open',
    },
    { topic: 'target', label: answerLabels.target, ...faultTargets(merged) },
    { topic: 'outage', label: answerLabels.outage, ...writeOutage(merged) },
    ...(appOutage ? [{ topic: 'app', label: answerLabels.app, ...appOutage } as const] : []),
    { topic: 'losses', label: answerLabels.losses, ...writesLost(merged) },
  ];
}

/** What the runs lost although all passed; null when they lost nothing or one did not pass. */
export function lossOfPasses({ verdict, runs, operations: o }: MergedReport): string | null {
  if (verdict !== 'pass') return null;
  if (runs.some((run) => run.lostWrites))
    return lostWritesText({ count: o.lost, exact: o.lostExact });
  return runs.some((run) => run.otherKeysLost) ? 'keys lost' : null;
}

function writeOutage({ runs }: MergedReport): Pick<Answer, 'answer' | 'more'> {
  const rtos = runs.flatMap(({ rto }) => rto ?? []).sort((a, b) => b.ms - a.ms);
  const [longest] = rtos;
  const undecided = runs.filter((run) => run.longestOutageMs !== null && !run.rto).length;
  const doubt = `inconclusive in ${plural(undecided, 'run')}`;
  if (!longest)
    return { answer: 'Not measured', more: undecided > 0 ? doubt : 'there was no load' };
  const open = rtos.filter(({ atLeast }) => atLeast === 'never-ended').length;
  const more = [
    `the longest ${longest.lost > 0 ? 'gap between surviving writes ' : ''}of any run`,
    ...(open > 0 ? [`writes never resumed in ${plural(open, 'run')}`] : []),
    ...(longest.heldMs === null
      ? []
      : [`the test itself caused ${formatMs(longest.heldMs)} of it`]),
    ...(undecided > 0 ? [doubt] : []),
  ];
  const isBound = rtos.some(({ atLeast }) => atLeast !== null);
  return {
    answer: markedText(`${isBound ? 'At least ' : ''}${formatMs(longest.ms)}`, longest.mark),
    more: more.join('; '),
  };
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
  const emptied = runs.filter((run) => run.otherKeysLost);
  if (emptied.length > 0) {
    return {
      answer: 'Keys missing',
      more: `in ${emptied.length} of ${plural(runs.length, 'run')} (data-kept); no loss showed among the load's ${written}`,
      tone: emptied.some(({ verdict }) => verdict === 'fail') ? 'bad' : 'open',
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
