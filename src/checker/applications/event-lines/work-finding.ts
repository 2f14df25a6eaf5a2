import { traitsOf } from '../../../fault/catalogue.ts';
import { lineEvents } from '../../../model/application/event-lines/protocol.ts';
import type { LineRole } from '../../../model/application/event-lines/symptoms.ts';
import { formatMs, momentText } from '../../../model/duration.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { budgetScope, countedPart } from '../../availability/outage/allowance.ts';
import { workloadLostPower } from '../powered-off.ts';
import { undisturbedText } from '../probes/redis-outage.ts';
import { idlePods } from './idle-pods.ts';
import type { LineEvidence } from './line-evidence.ts';
import { sourceText } from './line-index.ts';
import { type FaultWindow, lengthUs, type WorkOutcome } from './work-outcome.ts';

export const idleText: Readonly<Record<LineRole, string>> = {
  worker: 'did no job',
  producer: 'enqueued no job',
  contender: 'got no lock',
};

/** What `work-resumes` says of one workload in one role and fault. */
export function findingOf(
  evidence: LineEvidence,
  faultWindow: FaultWindow,
  outcome: WorkOutcome,
): Finding {
  const { run } = evidence;
  const { account, allowance, redis } = faultWindow;
  const { activity, pause, overrun, doubt, unanswered } = outcome;
  const { name, role, part } = activity;
  const budget = formatMs(allowance.budgetMs);
  const still = `${name} ${idleText[role]}${part ? ` ${part}` : ''} for ${pause.isOpen ? 'at least ' : ''}${formatUs(lengthUs(pause))}`;
  const ofRedis =
    redis.writableUs === null
      ? 'Redis did not become writable'
      : redis.longestMs === 0
        ? undisturbedText(redis)
        : `Redis was writable after ${formatMs(redis.longestMs)}`;
  const text = `${ofRedis}; ${still}${waitText(evidence, outcome)}`;
  const finding = {
    id: 'work-resumes' as const,
    expected: `no workload stands still for more than ${budget}${allowance.kind === 'whole' ? budgetScope(allowance) : ' once Redis is back'}`,
    observed: text,
    evidence: evidenceOf(evidence, outcome),
    faultId: account.fault.id,
  };
  if (outcome.verdict === 'inconclusive') {
    const observed = `${text}; ${doubt}`;
    const kind = outcome.isUnobserved ? 'unobserved' : 'ambiguous';
    return {
      ...finding,
      verdict: 'inconclusive',
      observed,
      doubt: kind,
      ...(unanswered && { unanswered }),
    };
  }
  if (overrun) {
    const missingEvidence = workloadLostPower(run, account.fault, name);
    const afterRelease =
      !pause.isOpen &&
      redis.silent !== null &&
      !traitsOf(account.fault.name).answersWith &&
      overrun.outlastedHold;
    const ending = afterRelease ? 'resumed only after the silent master came back' : null;
    return {
      ...finding,
      verdict: 'fail',
      observed: `${text} (budget ${budget}${allowance.kind === 'whole' ? budgetScope(allowance) : ' once Redis is back'})${ending ? `; it ${ending}` : ''}`,
      headline: ending ? `${still}, and ${ending}` : still,
      symptoms: [{ kind: 'work-stood-still', workload: name, role, afterRelease }],
      ...overrun.conditions,
      ...(missingEvidence !== null && { missingEvidence }),
    };
  }
  const isOver = lengthUs(countedPart(pause, allowance)) > allowance.budgetMs * 1000;
  const isWithRedis = !isOver && lengthUs(pause) > allowance.budgetMs * 1000;
  return {
    ...finding,
    verdict: 'pass',
    ...(isWithRedis &&
      allowance.kind !== 'whole' && {
        observed: `${text} (budget ${budget} from when Redis was back)`,
      }),
    risks: idlePods(evidence, outcome, faultWindow),
    ...(isOver && role !== 'producer' && { note: `${still}${waitText(evidence, outcome)}` }),
  };
}

/** How much of the pause the workload had something to do, as the end of a sentence. */
function waitText({ index, holds }: LineEvidence, outcome: WorkOutcome): string {
  const { activity, pause } = outcome;
  const { sinceUs, hold, unknown } = pause.waiting;
  if (activity.role === 'worker' && unknown === undefined) {
    if (sinceUs === null) return ', and no job waited for it';
    return `, and jobs waited for ${formatUs(busyUs(outcome))} of that`;
  }
  if (hold === undefined) return '';
  const lock = index.lines.idText(index.lines.id[holds.line[hold] ?? 0] ?? 0);
  const blockedUs = lengthUs(pause) - busyUs(outcome);
  return `, and ${lock} was held or within its lease for ${formatUs(blockedUs)} of that`;
}

function evidenceOf({ index }: LineEvidence, { activity, pause }: WorkOutcome): readonly string[] {
  const { lines } = index;
  const lineText = (line: number | undefined, remark: string): readonly string[] => {
    if (line === undefined) return [];
    const source = sourceText(lines.sources[lines.source[line] ?? 0]);
    const event = lineEvents[lines.event[line] ?? 0];
    const id = lines.idText(lines.id[line] ?? 0);
    return [`${momentText(lines.atUs[line] ?? 0)} ${source}: ${event} ${id}, ${remark}`];
  };
  const { line } = activity.progress;
  return [
    ...lineText(line[pause.next - 1], 'the last before the stand-still'),
    ...lineText(pause.waiting.job, 'the first job that waited'),
    ...(pause.isOpen ? [] : lineText(line[pause.next], 'the first after it')),
  ];
}

export function busyUs({ pause }: WorkOutcome): number {
  return pause.toUs - (pause.waiting.sinceUs ?? pause.toUs);
}

function formatUs(us: number): string {
  return formatMs(us / 1000);
}
