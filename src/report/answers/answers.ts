import { findFault, traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import type { FaultRecord } from '../../model/fault.ts';
import { defaultFault, masteredShard, silentFromMs, upgradeFault } from '../../model/fault.ts';
import { stepOfFault, stepsOf } from '../../model/fault-step.ts';
import type { Report } from '../../model/report.ts';
import { faultClasses } from '../../model/schema/names.ts';
import { howToAllow } from '../../model/text/flag-advice.ts';
import { isFailure, isStalled } from '../../model/verdict/finding.ts';
import { untimedCaveat } from '../attempts.ts';
import { type Comparison, type FigureChange, isCompared } from '../compare/compare.ts';
import { meaningCaveat } from '../compare/comparison-text.ts';
import { type FigureId, outageDecided } from '../compare/figures.ts';
import { escapedCell } from '../markdown.ts';
import { assumptionTexts } from '../text/assumptions.ts';
import {
  countedOutcomes,
  endedByHandover,
  faultsText,
  outcomeName,
  partlyHitText,
  targetText,
  victimsWere,
  withoutRefusedUpgrade,
} from '../text/fault-text.ts';
import { notJudgedClause } from '../text/not-judged-text.ts';
import { plural } from '../text/plural.ts';
import { abortedElections, holdText } from '../text/return-text.ts';
import { addressAnswer } from './address-answer.ts';
import { appFigureName, appOutageAnswer, isAppFigure, notMeasuredText } from './app-outage.ts';
import { counterAnswer } from './counter-answer.ts';
import { lossOfPass } from './losses.ts';
import { markedText, unmarkedPart } from './marked.ts';
import { clientOutageAnswer, lostRouteCaveat } from './route-answers.ts';
import { writesLost } from './rpo-answer.ts';
import { groupOfRto, type Rto, rtoOf, rtoText } from './rto.ts';
import { amount } from './tally.ts';

export const answerLabels = {
  verdict: 'Result',
  target: 'Fault target',
  outage: 'Write outage (RTO)',
  route: 'Route outage',
  app: 'App outage',
  losses: 'Acknowledged writes lost (RPO)',
  counter: 'Counter',
  consumers: 'Consumer outage',
  address: 'Return at a new address',
  assumed: 'Assumed',
  trend: 'Slower than the previous run',
} as const;

/** One key figure on the first screen: the answer in a word or two, and its explanation. */
export interface Answer {
  readonly topic: keyof typeof answerLabels;
  readonly label: string;
  readonly answer: string;
  /** Clauses, the most important first. */
  readonly more: string;
  /** Left out when the answer is neither good nor bad: the target, the outage. */
  readonly tone?: 'good' | 'bad' | 'open';
}

/**
 * What readers ask first. `lastTime` compares this run with the previous one; null when there was
 * none.
 */
export function answers(report: Report, lastTime: Comparison | null): readonly Answer[] {
  const trend = lastTime && slower(lastTime);
  const injected = withoutRefusedUpgrade(report);
  const client = clientOutageAnswer([report]);
  const app = appOutageAnswer([report]);
  const address = addressAnswer(injected);
  const verdict = result(report);
  const more = `${verdict.more}${notJudgedClause(report.notJudged, report.faults)}`;
  const caveat = lostRouteCaveat(report);
  const ofLoad = (one: AnswerBody): AnswerBody =>
    caveat === null
      ? one
      : { ...one, more: `${one.more}; ${caveat}`, tone: one.tone === 'bad' ? 'bad' : 'open' };
  const lost = ofLoad(writesLost(report));
  const choice = report.checks.some((one) => isFailure(one) && one.failsForLoss)
    ? `; ${howToAllow}`
    : '';
  return [
    { topic: 'verdict', label: answerLabels.verdict, ...verdict, more },
    { topic: 'target', label: answerLabels.target, ...faultTargets(injected) },
    { topic: 'outage', label: answerLabels.outage, ...ofLoad(writeOutage(injected)) },
    ...(client
      ? [{ topic: 'route', label: answerLabels.route, ...client, tone: 'open' } as const]
      : []),
    ...(app && !(client && app.answer === notMeasuredText)
      ? [{ topic: 'app', label: answerLabels.app, ...app } as const]
      : []),
    { topic: 'losses', label: answerLabels.losses, ...lost, more: lost.more + choice },
    ...consumerPause(report),
    ...(address ? [{ topic: 'address', label: answerLabels.address, ...address } as const] : []),
    ...(trend ? [{ topic: 'trend', label: answerLabels.trend, ...trend } as const] : []),
    ...assumptionTexts(report.plan.setup.assumes).map(
      (text): Answer => ({ topic: 'assumed', label: answerLabels.assumed, answer: '', more: text }),
    ),
  ];
}

/** The answers of a first screen. A pass shows the comparison with the last run only if it is worse. */
export function keyAnswers(report: Report, lastTime: Comparison | null): readonly Answer[] {
  const counter = counterAnswer(
    report.faults,
    report.operations.lost > 0 || report.checks.some((one) => one.failsForLoss),
  );
  return answers(report, lastTime)
    .filter(({ topic, tone }) => topic !== 'trend' || tone === 'bad' || report.verdict !== 'pass')
    .flatMap((one): Answer[] =>
      one.topic === 'losses' && counter
        ? [one, { topic: 'counter', label: answerLabels.counter, ...counter }]
        : [one],
    );
}

const withMethod: readonly Answer['topic'][] = ['outage', 'losses', 'counter', 'address'];

/** A figure with its first clause alone. One that is bad or in doubt keeps all its reasons. */
export function inShort(one: Answer): Answer {
  const isPlain = withMethod.includes(one.topic) && (one.tone ?? 'good') === 'good';
  return isPlain ? { ...one, more: one.more.split('; ')[0] ?? '' } : one;
}

/** An answer in one line. A total, as in `45 lost of 1,262`, continues the answer without a colon. */
export function answerText({ answer, more }: Pick<Answer, 'answer' | 'more'>): string {
  if (answer === '') return more;
  const isShare = /\d/.test(answer) && /^of \d/.test(more);
  return `${answer}${isShare ? '' : ':'} ${more}`;
}

/** The answers as a list, for a summary. */
export function answersMarkdown(all: readonly Answer[]): string {
  return all.map((one) => `- **${one.label}** ${escapedCell(answerText(one))}`).join('\n');
}

type AnswerBody = Omit<Answer, 'topic' | 'label'>;

function result(report: Report): AnswerBody {
  const { checks, verdict } = report;
  const loss = lossOfPass(report);
  const deciding = checks.filter(({ expectedRed }) => expectedRed !== true);
  const share = (what: string) =>
    `${deciding.filter((check) => check.verdict === what).length} of ${plural(deciding.length, 'check')}`;
  const excused = checks.length - deciding.length;
  const apart =
    excused === 0 ? '' : `; ${plural(excused, 'expected failure')}${unclaimedText(report)}`;
  switch (verdict) {
    case 'pass':
      return {
        answer: 'Passed',
        tone: loss === null ? 'good' : 'open',
        more: `${share('pass')} passed${apart}${loss === null ? '' : `; ${loss}`}`,
      };
    case 'fail':
      return { answer: 'Failed', tone: 'bad', more: `${share('fail')} failed${apart}` };
    case 'inconclusive':
      return {
        answer: 'Inconclusive',
        tone: 'open',
        more: `${share('inconclusive')} lacked evidence`,
      };
    case 'error':
      return { answer: 'Error', tone: 'open', more: 'the run could not be completed' };
  }
}

/** No class includes another, so `--claims all` leaves the loss of one pod unclaimed. */
function unclaimedText({ checks, faults: records, plan: { faults } }: Report): string {
  const tried = stepsOf(faults).map(({ fault }) => traitsOf(fault).class);
  if (records.some(({ joint }) => joint)) tried.push('majority');
  const needed = faultClasses.filter((one) => tried.includes(one) || faults.claims.includes(one));
  const unclaimed = needed.filter((one) => !faults.claims.includes(one));
  return unclaimed.length > 0 && checks.some((one) => one.expectedRed && !one.asPlanned)
    ? ` (Redis is not required to survive faults of class ${unclaimed.join(' or ')}; to make them count, pass --claims ${needed.join()})`
    : '';
}

/** Lowers the first letter of each clause, so that an acronym such as DNS stays. */
function inLowerCase(clauses: string): string {
  return clauses.replace(/(?<=^|; )[A-Z]/g, (letter) => letter.toLowerCase());
}

function noTargetText({ checks }: Report): string {
  const isUpgraded = checks.some(
    ({ id, verdict }) => id === 'upgrade-accepted' && verdict !== 'fail',
  );
  return isUpgraded ? 'the upgrade stopped no pod' : 'no fault was injected';
}

function faultTargets(report: Report): AnswerBody {
  const { faults } = report;
  const [first, ...others] = faults;
  if (!first) return { answer: 'None', more: noTargetText(report) };
  const pods = [...new Set(faults.map(({ target }) => target.pod))];
  if (others.length > 0) {
    const answer = pods.length === 1 ? first.target.pod : `${pods.length} pods`;
    const done = [...Map.groupBy(faults, ({ id }) => id).values()];
    return {
      answer,
      more:
        done.length === 1
          ? (partlyHitText(faults) ?? victimsWere(first.name, faults))
          : inLowerCase(faultsText(done)),
    };
  }
  return {
    answer: first.target.pod,
    more: `${targetText(first.target)}, ${victimsWere(first.name, faults)}`,
  };
}

function outageDoubt({ operations: { generators }, checks }: Report): string {
  if (generators?.lost) return 'a generator was lost';
  return checks.some(({ id, starved }) => id === 'outage-within-budget' && starved)
    ? `${generators ? 'a generator or the host' : 'the host itself'} may have caused it`
    : 'outage-within-budget is inconclusive';
}

/** An outage that only a stall left undecided was measured, and is shown with its mark. */
function isOutageMeasured({ checks, attempts, operations }: Report): boolean {
  if (!attempts || operations.generators) return outageDecided(checks);
  return outageDecided(checks.filter((check) => !isStalled(check)));
}

function writeOutage(report: Report): AnswerBody {
  const { faults } = report;
  const rto = rtoOf(report);
  if (rto === null) return { answer: 'Not measured', more: 'there was no load' };
  if (faults.length === 0) {
    const more = `${noTargetText(report)}; the longest gap between writes to a key was ${formatMs(rto.ms)}`;
    return { answer: 'Not measured', tone: 'open', more };
  }
  if (!isOutageMeasured(report)) {
    const seen = `${formatMs(rto.ms)} observed, but ${outageDoubt(report)}`;
    return { answer: 'Not measured', tone: 'open', more: seen };
  }
  const [first, ...others] = faults;
  // A failure's events give the promotion's time, counted from the injection.
  const isTimed = !report.checks.some(({ seen }) => seen);
  const outcome =
    others.length > 0 ? outcomesText(faults) : first ? outcomeText(first, isTimed) : '';
  return {
    answer: markedText(`${rto.atLeast === null ? '' : 'At least '}${formatMs(rto.ms)}`, rto.mark),
    ...(!outageDecided(report.checks) && { tone: 'open' }),
    more: [
      ...outageCaveats(report, rto),
      ...bothOutages(report),
      ...withoutElection(report),
      ...gapTexts(groupOfRto(report).report, rto),
      ...markTexts(report, rto),
      outcome,
      ...(rto.heldMs === null && rto.atLeast !== 'never-ended' ? holdTexts(report) : []),
    ].join('; '),
  };
}

/** The budget limits the gap between acknowledged writes, even those that were later lost. */
function gapTexts({ operations }: Report, { ms }: Rto): readonly string[] {
  return formatMs(operations.longestOutageMs ?? 0) === formatMs(ms)
    ? budgetTexts(operations)
    : ['including the time in which writes were acknowledged and then lost'];
}

/** Where the deletions needed no election, they say nothing of what a sudden loss costs. */
function bothOutages({ faults, faultList }: Report): readonly string[] {
  const longest = (some: readonly FaultRecord[]): string | null => {
    const gaps = some.flatMap(({ outageMs, untimed }) => (untimed ? [] : (outageMs ?? [])));
    return gaps.length === 0 ? null : formatMs(Math.max(...gaps));
  };
  const planned = longest(faults.filter(({ name }) => name === defaultFault));
  const isSudden = ({ id, name, mode }: FaultRecord) =>
    name !== defaultFault && mode === 'promoted' && stepOfFault(faultList, id)?.byDefault;
  const sudden = longest(faults.filter(isSudden));
  const wasHelped = faults.every(
    (one) => one.name !== defaultFault || one.handover || one.mode !== 'promoted',
  );
  return wasHelped && planned && sudden
    ? [`${planned} at a planned stop, and ${sudden} at a sudden loss`]
    : [];
}

/** A handover or a quick return gives a short outage, which says nothing about a lost node. */
function withoutElection({ verdict, faults, checks }: Report): readonly string[] {
  const isElected = (fault: FaultRecord): boolean =>
    (fault.mode === 'promoted' || fault.timeline.promotedMs !== null) &&
    !fault.handover &&
    traitsOf(fault).takeover !== 'commanded';
  if (faults.some(({ name }) => name === upgradeFault))
    return ["decided by the old pods' hooks, not by the new ones"];
  if (verdict !== 'pass') return [];
  if (abortedElections(faults).length > 0)
    return ['an election began and was aborted, so it promoted nobody'];
  if (faults.some(isElected)) return [];
  const [slowest] = faults
    .flatMap(({ predictedMs }) => predictedMs ?? [])
    .toSorted((a, b) => b.highMs - a.highMs);
  // The default faults force an election wherever the provider can.
  const none = checks.some(({ id }) => id === 'replica-eligible')
    ? 'no election was tried, and only the settings were judged'
    : 'no election took place';
  if (!slowest) return faults.some(({ handover }) => handover) ? [none] : [];
  return [
    `${none}, and the set-up's timers predict ${formatMs(slowest.lowMs)} to ${formatMs(slowest.highMs)} for a lost node`,
  ];
}

function budgetTexts({ outageBudget }: Report['operations']): readonly string[] {
  if (!outageBudget) return [];
  const { ms, afterRefusal, countedMs, parts } = outageBudget;
  if (ms === null) return ['no budget for this fault'];
  const terms = parts?.map((part) => `${formatMs(part.ms)} ${part.name}`).join(' + ');
  const budget = `budget ${formatMs(ms)}${terms ? ` (${terms})` : ''}`;
  if (countedMs !== undefined) return [`${budget} for the ${formatMs(countedMs)} outside the hold`];
  return [`${budget}${afterRefusal ? ' once the fault lets writes through' : ''}`];
}

function markTexts(report: Report, { mark }: Rto): readonly string[] {
  if (!report.attempts) return untimedCaveat(report);
  if (!mark) return [];
  const others = rtoOf(unmarkedPart(report));
  return [`${mark.text}${others ? ` (otherwise ${rtoText(others)})` : ''}`];
}

function plainRestartHint({ faults }: Report): string {
  const restarts = faults.every(
    ({ name }) => traitsOf(name).ends === 'exit' && !findFault(name).isAlwaysHeld,
  );
  const isMeasured = faults.some(({ hold }) => hold === 'none');
  return restarts && !isMeasured ? ' (--hold none measures a plain restart)' : '';
}

function outageCaveats(report: Report, { atLeast, heldMs }: Rto): readonly string[] {
  return [
    ...(atLeast === 'never-ended' ? ['writes had not resumed when the load ended'] : []),
    ...(atLeast === 'unplaced-losses'
      ? ['lost writes count as service here, because it is not known which the fault lost']
      : []),
    ...(heldMs === null
      ? []
      : [`the test itself caused ${formatMs(heldMs)} of it${plainRestartHint(report)}`]),
  ];
}

/** The run chose the return in the fault with the longest outage, so that is no plain deletion's cost. */
function holdTexts(report: Report): readonly string[] {
  const { faults, operations } = report;
  const gap = operations.longestSurvivingGap;
  const endMs = gap ? gap.fromMs + gap.ms : Infinity;
  const fault = faults.findLast(({ timeline }) => (timeline.injectedMs ?? Infinity) < endMs);
  const text = fault && holdText(fault);
  return text ? [text + plainRestartHint(report)] : [];
}

const untested = ', so failure detection was not tested';

function outcomesText(faults: readonly FaultRecord[]): string {
  if (faults.every(endedByHandover)) return `a planned handover each time${untested}`;
  const [mode, ...others] = new Set(faults.map((fault) => fault.mode));
  const isSpecial = (fault: FaultRecord) => endedByHandover(fault) || fault.missed;
  return mode !== undefined && others.length === 0 && !faults.some(isSpecial)
    ? `${modeTexts[mode]} each time`
    : countedOutcomes(faults);
}

function outcomeText(fault: FaultRecord, isTimed: boolean): string {
  if (fault.missed) return outcomeName(fault);
  if (endedByHandover(fault)) return `a planned handover${untested}`;
  const { mode, target, timeline } = fault;
  if (mode === 'promoted' && traitsOf(fault).takeover === 'commanded') {
    return `a replica was promoted on command${untested}`;
  }
  const zeroMs = silentFromMs(timeline);
  if (isTimed && mode === 'promoted' && timeline.promotedMs !== null && zeroMs !== null) {
    const afterMs = timeline.promotedMs - zeroMs;
    return afterMs > 0
      ? `a replica was promoted after ${formatMs(afterMs)}`
      : 'a replica was promoted before it exited';
  }
  if (mode === 'unrecovered' && masteredShard(target) === null) return 'it did not come back';
  if (mode === 'unrecovered' && timeline.promotedMs !== null) {
    return 'a replica was promoted, but the set-up did not recover';
  }
  return modeTexts[mode];
}

const modeTexts = {
  promoted: 'a replica was promoted',
  restarted: 'it came back in its old role',
  wiped: 'its data is gone',
  drifted: 'masters and replicas changed their roles',
  unrecovered: 'no replica took over',
} as const;

/** Only with a queue workload. */
function consumerPause(report: Report): readonly Answer[] {
  const {
    operations: { jobs },
    checks,
  } = report;
  if (!jobs) return [];
  const verdicts = checks.filter(({ id }) => id === 'consumers-resume').map((one) => one.verdict);
  const { redelivered } = jobs;
  const longestPauseMs = isOutageMeasured(report) ? jobs.longestPauseMs : null;
  // The consumers wait for the writes, so their longest pause shares that outage's budget and mark.
  const { report: group, mark } = groupOfRto(report);
  const about = ["of the built-in app's queues", ...budgetTexts(group.operations)].join('; ');
  return [
    {
      topic: 'consumers',
      label: answerLabels.consumers,
      answer: longestPauseMs === null ? 'Not measured' : markedText(formatMs(longestPauseMs), mark),
      more: `${longestPauseMs === null ? '' : `${about}; `}${amount(redelivered)} redelivered`,
      ...(verdicts.includes('fail') && { tone: 'bad' }),
    },
  ];
}

const figureLabels: Readonly<Record<FigureId, string>> = {
  outage: 'write outage',
  promotion: 'promotion after',
  redundancy: 'all replicas in sync after',
  latency: 'p95 latency',
  lost: 'lost',
};

/** Null when no time was compared. */
function slower(comparison: Comparison): AnswerBody | null {
  const times = comparison.figures.filter((figure) => figure.unit === 'ms' && isCompared(figure));
  const changeText = ({ id, base, head }: FigureChange) =>
    `${isAppFigure(id) ? appFigureName(id) : figureLabels[id]} ${formatMs(head ?? 0)}, previously ${formatMs(base ?? 0)}`;
  const worse = times.filter(({ regressed }) => regressed);
  const [first] = times;
  if (!first) return null;
  return worse.length > 0
    ? { answer: 'Yes', tone: 'bad', more: worse.map(changeText).join('; ') }
    : {
        answer: 'No',
        tone: 'good',
        more: `${changeText(first)}${meaningCaveat(comparison)}`,
      };
}
