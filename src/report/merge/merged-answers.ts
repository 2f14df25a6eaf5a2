import { formatMs } from '../../model/duration.ts';
import type { Answer } from '../answers.ts';
import type { MergedReport } from './merge.ts';

/** What a reader of many runs asks first. */
export function mergedAnswers(merged: MergedReport): Answer[] {
  const { verdict, runs, counts } = merged;
  const whole = counts.pass === runs.length;
  const outages = runs.flatMap(({ longestOutageMs }) => longestOutageMs ?? []);
  return [
    {
      topic: 'verdict',
      question: 'Did they pass?',
      answer: whole ? 'Yes' : verdict === 'fail' ? 'No' : 'Not known',
      more: `${counts.pass} of ${runs.length} runs did`,
      tone: whole ? 'good' : verdict === 'fail' ? 'bad' : 'open',
    },
    { topic: 'victim', question: 'What was hit?', ...whatWasHit(merged) },
    {
      topic: 'outage',
      question: 'How long no writes?',
      answer: outages.length === 0 ? 'Not known' : formatMs(Math.max(...outages)),
      more: outages.length === 0 ? 'there was no load' : 'the longest of any run',
    },
    { topic: 'losses', question: 'Was a write lost?', ...whatWasLost(merged) },
  ];
}

function whatWasHit({ faults }: MergedReport): Pick<Answer, 'answer' | 'more'> {
  const named = Object.entries(faults).map(([name, count]) => `${name} ${count} ×`);
  const all = Object.values(faults).reduce((sum, count) => sum + count, 0);
  return all === 0
    ? { answer: 'Nothing', more: 'no fault was injected' }
    : { answer: `${all} fault${all === 1 ? '' : 's'}`, more: named.join(', ') };
}

function whatWasLost({ runs, operations: o }: MergedReport): Omit<Answer, 'topic' | 'question'> {
  const lossy = runs.filter((run) => run.lostWrites === true);
  const open = runs.filter((run) => run.lostWrites === null).length;
  const written = `${o.ok.toLocaleString('en')} acknowledged writes`;
  if (lossy.length > 0) {
    const allowed = lossy.every(({ verdict }) => verdict === 'pass');
    return {
      answer:
        o.lost === 0
          ? 'Yes'
          : `${o.lostExact ? '' : 'At least '}${o.lost.toLocaleString('en')} lost`,
      more: `of ${written}, in ${lossy.length} of ${runs.length} runs${allowed ? ', as many as such faults may cost' : ''}`,
      tone: allowed ? 'open' : 'bad',
    };
  }
  return open > 0
    ? {
        answer: 'Not known',
        more: `${open} of ${runs.length} runs could not judge it`,
        tone: 'open',
      }
    : o.lostExact
      ? { answer: 'No', more: `all ${written} are there`, tone: 'good' }
      : {
          answer: 'None proven',
          more: `the counters' totals cover all ${written}, but without a ledger other increments can hide a loss`,
          tone: 'good',
        };
}
