import { traitsOf } from '../fault/catalogue.ts';
import { formatMs } from '../model/duration.ts';
import type { FaultRecord } from '../model/fault.ts';
import { masteredShard, silentFromMs } from '../model/fault.ts';
import type { Report } from '../model/report.ts';
import type { Comparison, FigureChange } from './compare/compare.ts';
import { type FigureId, lostWrites, outageDecided } from './compare/figures.ts';
import { countedText, deedsText, deedText, outcomes, victimText } from './fault-words.ts';
import { escapedCell } from './markdown.ts';
import { duplicateTally, lostTally, tallyText } from './tally.ts';

/**
 * What was done, in a line that needs no other: `Master redis-0 deleted`, `Master deleted 5 times`.
 */
export function headline(report: Report): string {
  const done = [...Map.groupBy(report.faults, ({ id }) => id).values()];
  const [first] = done;
  if (!first) return withoutFault(report);
  return done.length === 1 ? deedText(first) : deedsText(done);
}

function withoutFault({ verdict, checks }: Report): string {
  if (verdict === 'error') return 'The run could not be completed';
  if (verdict === 'inconclusive') return 'Too little was seen to break anything';
  return checks.some(({ id, verdict: found }) => id === 'topology-formed' && found !== 'pass')
    ? 'The set-up was not healthy to begin with'
    : 'Checked without breaking anything';
}

/** Each fault with all its victims: `two-masters of redis-0 and redis-1`. */
export function faultsDone({
  faults,
}: Report): readonly { readonly id: string; readonly name: string; readonly text: string }[] {
  return [...new Set(faults.map(({ id }) => id))].map((id) => {
    const victims = faults.filter((record) => record.id === id);
    const pods = victims.map(({ target }) => target.pod);
    const listed = [pods.slice(0, -1).join(', '), ...pods.slice(-1)].filter((some) => some !== '');
    const name = victims[0]?.name ?? '';
    return { id, name, text: `${name} of ${listed.join(' and ')}` };
  });
}

/** One question on the first screen: the answer in a word or two, and the rest of the sentence. */
export interface Answer {
  readonly topic: 'verdict' | 'victim' | 'outage' | 'losses' | 'trend';
  readonly question: string;
  readonly answer: string;
  readonly more: string;
  /** Left out when the answer is neither good nor bad: who was hit, for how long. */
  readonly tone?: 'good' | 'bad' | 'open';
}

/**
 * What readers ask first. `lastTime` compares this run with the previous one; null when there was
 * none.
 */
export function answers(report: Report, lastTime: Comparison | null): readonly Answer[] {
  return [
    { topic: 'verdict', question: 'Did it pass?', ...passed(report) },
    { topic: 'victim', question: 'What was hit?', ...whatWasHit(report) },
    { topic: 'outage', question: 'How long no writes?', ...howLong(report) },
    { topic: 'losses', question: 'Was a write lost?', ...whatWasLost(report) },
    { topic: 'trend', question: 'Slower than last time?', ...slower(lastTime) },
  ];
}

/** The same as a list, for a summary. */
export function answersMarkdown(told: readonly Answer[]): string {
  return told
    .map(({ question, answer, more }) => `- **${question}** ${escapedCell(`${answer}: ${more}`)}`)
    .join('\n');
}

type Answered = Omit<Answer, 'topic' | 'question'>;

function passed({ checks, verdict }: Report): Answered {
  const deciding = checks.filter(({ expectedRed }) => expectedRed !== true);
  const count = (what: string) => deciding.filter((check) => check.verdict === what).length;
  const excused = checks.length - deciding.length;
  const apart = excused === 0 ? '' : `; ${excused} more red, as expected`;
  switch (verdict) {
    case 'pass':
      return { answer: 'Yes', tone: 'good', more: `all ${deciding.length} checks hold${apart}` };
    case 'fail':
      return {
        answer: 'No',
        tone: 'bad',
        more: `${count('fail')} of ${deciding.length} checks ${count('fail') === 1 ? 'is' : 'are'} red${apart}`,
      };
    case 'inconclusive':
      return {
        answer: 'Not known',
        tone: 'open',
        more: `${count('inconclusive')} of ${deciding.length} checks had not enough evidence`,
      };
    case 'error':
      return {
        answer: 'Not known',
        tone: 'open',
        more: 'the run could not be completed',
      };
  }
}

function whatWasHit(report: Report): Answered {
  const { faults } = report;
  const [first, ...others] = faults;
  if (!first) return { answer: 'Nothing', more: 'no fault was injected' };
  const pods = [...new Set(faults.map(({ target }) => target.pod))];
  if (others.length > 0) {
    const answer = pods.length === 1 ? first.target.pod : `${pods.length} pods`;
    const done = [...Map.groupBy(faults, ({ id }) => id).values()];
    return {
      answer,
      more: done.length === 1 ? traitsOf(first.name).victimWas : deedsText(done).toLowerCase(),
    };
  }
  return {
    answer: first.target.pod,
    more: `${victimText(first.target)}, ${traitsOf(first.name).victimWas}`,
  };
}

function howLong({ operations, faults, checks }: Report): Answered {
  const { longestOutageMs } = operations;
  if (longestOutageMs === null) return { answer: 'Not known', more: 'there was no load' };
  if (faults.length === 0) {
    const more = `nothing was broken; without a fault, no key went without a write for longer than ${formatMs(longestOutageMs)}`;
    return { answer: 'Not known', tone: 'open', more };
  }
  if (!outageDecided(checks)) {
    const seen = `${formatMs(longestOutageMs)} were seen, but the machine itself may have caused them`;
    return { answer: 'Not known', tone: 'open', more: seen };
  }
  const [first, ...others] = faults;
  const way = others.length > 0 ? severalCameOut(faults) : first ? cameOut(first) : '';
  return {
    answer: formatMs(longestOutageMs),
    more: `the longest of any key${way ? `; ${way}` : ''}`,
  };
}

function severalCameOut(faults: readonly FaultRecord[]): string {
  const [mode, ...others] = new Set(faults.map((fault) => fault.mode));
  return mode !== undefined && others.length === 0
    ? `${modeTexts[mode]} each time`
    : countedText(faults.map((fault) => outcomes[fault.mode]));
}

function cameOut({ mode, target, timeline }: FaultRecord): string {
  const zeroMs = silentFromMs(timeline);
  if (mode === 'promoted' && timeline.promotedMs !== null && zeroMs !== null) {
    const afterMs = timeline.promotedMs - zeroMs;
    return afterMs > 0
      ? `a replica took over after ${formatMs(afterMs)}`
      : 'a replica took over before it was gone';
  }
  if (mode === 'unrecovered' && masteredShard(target) === null) return 'it did not come back';
  return modeTexts[mode];
}

const modeTexts = {
  promoted: 'a replica took over',
  restarted: 'it came back in its old role',
  wiped: 'its data is gone',
  drifted: 'masters and replicas changed their roles',
  unrecovered: 'nobody took its place',
} as const;

function whatWasLost(report: Report): Answered {
  const { operations: o, checks } = report;
  const continuity = checks.filter(({ id }) => id === 'counter-continuity');
  if (lostWrites(report) === null) {
    return { answer: 'Not known', tone: 'open', more: 'it could not be judged' };
  }
  const lost = lostTally(report);
  const twice =
    o.duplicate === 0 ? '' : `; ${tallyText(duplicateTally(report), amount)} were applied twice`;
  if (o.lost === 0) {
    const red = continuity.find(({ verdict }) => verdict === 'fail');
    if (red) return { answer: 'Yes', tone: 'bad', more: `${red.observed}${twice}` };
    const kept = lost.exact
      ? `all ${amount(o.ok)} acknowledged writes are there`
      : `the counter's total covers all ${amount(o.ok)} acknowledged writes, but without a ledger other increments can hide a loss`;
    const keysLost = checks.some(({ id, verdict }) => id === 'data-kept' && verdict === 'fail');
    if (keysLost) {
      return {
        answer: 'Yes',
        tone: 'bad',
        more: `other keys are gone (data-kept); of the load, ${kept}${twice}`,
      };
    }
    return {
      answer: lost.exact ? 'No' : 'None proven',
      tone: o.duplicate === 0 ? 'good' : 'bad',
      more: `${kept}${twice}`,
    };
  }
  const isAllowed = continuity.some(({ verdict }) => verdict === 'pass');
  const allowed = isAllowed ? ', as many as such a fault may cost' : '';
  return {
    answer: `${lost.exact ? '' : 'At least '}${amount(o.lost)} lost`,
    tone: isAllowed ? 'open' : 'bad',
    more: `of ${amount(o.ok)} acknowledged writes${allowed}${twice}`,
  };
}

/** `12,345`. */
function amount(count: number): string {
  return count.toLocaleString('en');
}

const briefly: Readonly<Record<FigureId, string>> = {
  outage: 'no writes for',
  promotion: 'new master after',
  redundancy: 'all replicas in sync after',
  latency: '95 % answered within',
  lost: 'lost',
};

function slower(comparison: Comparison | null): Answered {
  if (comparison === null) return { answer: 'Not known', more: 'no earlier run to compare with' };
  const times = comparison.figures.filter(
    ({ unit, base, head }) => unit === 'ms' && base !== null && head !== null,
  );
  const beside = ({ id, base, head }: FigureChange) =>
    `${briefly[id]} ${formatMs(head ?? 0)}, last time ${formatMs(base ?? 0)}`;
  const worse = times.filter(({ regressed }) => regressed);
  const [first] = times;
  if (!first) return { answer: 'Not known', more: 'no figure was measured in both runs' };
  return worse.length > 0
    ? { answer: 'Yes', tone: 'bad', more: worse.map(beside).join('; ') }
    : { answer: 'No', tone: 'good', more: beside(first) };
}
