import {
  afterScaling,
  type Consumer,
  channelOf,
  covers,
  noSubscribers,
  type ScaledDown,
  stateAfter,
  stateAtEnd,
  stateWhileHeld,
  steadyConsumers,
} from '../../expectations/app-consumers.ts';
import { formatMs, type Span } from '../../model/duration.ts';
import type { ConsumerSample } from '../../model/event/consumers.ts';
import { stepOfFault } from '../../model/fault-step.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { CheckExemption } from '../../model/verdict/exemption.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { FinalState, Subject } from '../../model/verdict/subject.ts';
import { stalledDuring } from '../guards/host-stalls.ts';
import { concurrentFaults, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { scaledDownClients } from './scaled-down.ts';

/** A failure needs polls over at least this share of the time that the consumers had. */
const minPolledShare = 0.8;
/** Stalls for this share of that time may explain why a consumer did not resume. */
const stalledShare = 0.5;

/**
 * `app-consumers-resume`: the consumer groups and subscribers of a user's set-up that kept up before
 * the fault work again after the recovery. Null when there were none, or when Redis did not recover,
 * which other checks report. No poll tells a subscriber that failed from one that left on purpose,
 * so only those in `--subscribers` can fail.
 */
export function appConsumersFinding(
  run: RunIndex,
  fault: IndexedFault,
  recoveredUs: number | null,
): Finding | null {
  const events = ofKind(run.events, 'app-consumers').filter(({ faultId }) => faultId === fault.id);
  const before = events.find(({ stage }) => stage === 'before');
  const consumers = steadyConsumers(before?.samples ?? [], run.plan);
  if (recoveredUs === null) return null;
  const finding = (
    verdict: Finding['verdict'],
    observed: string,
    lines: readonly string[],
    about: readonly Consumer[] = [],
  ) => ({
    id: 'app-consumers-resume' as const,
    verdict,
    expected: 'each consumer group and subscriber that kept up before the fault works again',
    observed,
    evidence: shortened(lines),
    faultId: fault.id,
    subjects: about.map(subjectOf),
  });
  const declared = run.plan.assert.subscribers;
  // A wrong name would switch the check off. It is reported once.
  const unseen = (declared ?? []).filter(
    (entry) =>
      fault.id === run.faults[0]?.id &&
      entry !== noSubscribers &&
      !consumers.some(({ kind, name }) => kind === 'subscription' && covers(entry, name)),
  );
  const unseenText = `--subscribers ${unseen.join(',')}: no subscriber was seen in every poll before the fault`;
  if (consumers.length === 0) {
    return unseen.length === 0 ? null : finding('inconclusive', unseenText, []);
  }
  const targets = concurrentFaults(run, fault).flatMap((one) => one.targets);
  const after = events.findLast(({ stage }) => stage === 'after');
  if (after?.timeoutMs === undefined) {
    const text = 'the consumers were not polled after the fault';
    return { ...finding('inconclusive', text, [], consumers), doubt: 'unobserved' };
  }
  const { samples, timeoutMs } = after;
  const scaled = scaledDownClients(run.events, fault.id);
  const held = events.find(({ stage }) => stage === 'held');
  const victims = fault.targets.map(({ pod }) => pod).join(', ');
  const unrestarted = events.find(({ stage }) => stage === 'before-restart');
  const states = consumers.map((one) => {
    const last = stateAfter(afterScaling(one, scaled), samples, targets);
    const first =
      unrestarted && stateAtEnd(afterScaling(one, scaled), unrestarted.samples, targets);
    // The run's restart revives a client that would have stayed stuck in production.
    if (last.state !== 'absent' && first?.state === 'absent') {
      const text = `before the run's own restart, ${first.text}`;
      return { ...one, ...first, text, stage: 'before-restart' };
    }
    const early = held && stateWhileHeld(one, held.samples, fault.targets);
    // The release wakes a client that a lost machine would have left waiting.
    return last.state === 'resumed' && early?.state === 'absent'
      ? { ...one, ...early, text: `while ${victims} was held, ${early.text}`, stage: 'held' }
      : { ...one, ...last, stage: 'after' };
  });
  const absent = states.flatMap((one) => {
    if (one.state !== 'absent') return [];
    const period = periodOf(one.polls);
    return [{ ...one, period, polledMs: (period.toUs - period.fromUs) / 1000 }];
  });
  const lines = [...absent, ...states.filter(({ state }) => state !== 'absent')].map(
    ({ text }) => text,
  );
  const gone = absent.filter(({ polledMs }) => polledMs >= minPolledShare * timeoutMs);
  const stopped = gone.filter(({ kind }) => kind === 'group' || declared !== undefined);
  const [worst] = stopped;
  const removal = mayBeRemoved(scaled);
  if (worst && removal) return finding('inconclusive', `${worst.text}; ${removal}`, lines, absent);
  if (worst) {
    const { text, period, stage, polledMs } = worst;
    const when =
      stage !== 'after'
        ? `for ${formatMs(polledMs)}`
        : `${formatMs((period.toUs - Math.min(recoveredUs, period.fromUs)) / 1000)} after Redis recovered,`;
    return {
      ...finding('fail', `${when} ${text}`, lines, absent),
      symptoms: stopped.map((one) =>
        one.stage === 'before-restart' && hasNewPassword(run, fault)
          ? { kind: 'restart-missing' }
          : { kind: 'consumer-stopped', consumer: one.kind },
      ),
      dependsOnHost: [{ kind: 'share', period, share: stalledShare, name: 'that time' }],
    };
  }
  if (gone[0]) {
    return finding('inconclusive', `${gone[0].text}; ${mayHaveLeft(gone[0])}`, lines, absent);
  }
  if (absent[0]?.stage === 'held') {
    const { awayMs } = stepOfFault(run.faultList, fault.id) ?? run.plan.faults;
    const text = `${absent[0].text}; perhaps only the end of the fault let it resume, so run again ${awayMs === null ? '' : 'without --away, or '}with a longer --green-within`;
    return finding('inconclusive', text, lines, absent);
  }
  if (absent[0]) {
    const { fromUs, toUs } = periodOf(samples);
    const why = absent[0].stage === 'after' ? 'too few polls were answered; ' : '';
    return {
      ...finding('inconclusive', `${why}${absent[0].text}`, lines, absent),
      doubt: stalledDuring(run, fromUs, toUs) && unseen.length === 0 ? 'stall' : 'unobserved',
    };
  }
  if (unseen.length > 0) return finding('inconclusive', unseenText, lines);
  const resumed = states.filter(({ state }) => state === 'resumed');
  if (resumed.length === 0) return null;
  const unjudged = states.length - resumed.length;
  const text = `${resumed.length} resumed${unjudged > 0 ? `; ${unjudged} not judged` : ''}`;
  const fewer = scaled.map(({ workload }) => `the upgrade scaled down ${workload}`);
  return finding('pass', text, [...fewer, ...lines], resumed);
}

/** The consumers that kept up before the first fault, by the polls after the last one. */
export function finalConsumerStates(run: RunIndex): readonly FinalState[] {
  const events = ofKind(run.events, 'app-consumers');
  const before = events.find(({ polledAtEnd }) => polledAtEnd);
  const { samples = [], timeoutMs = 0 } = events.find(({ stage }) => stage === 'end') ?? {};
  const targets = run.faults.flatMap((fault) => fault.targets);
  const scaled = scaledDownClients(run.events);
  const removal = mayBeRemoved(scaled);
  return steadyConsumers(before?.samples ?? [], run.plan).flatMap((consumer): FinalState[] => {
    const subject = subjectOf(consumer);
    if (samples.length === 0) {
      return [{ subject, state: 'unknown', text: 'was not polled after the last fault' }];
    }
    const seen = stateAtEnd(afterScaling(consumer, scaled), samples, targets);
    const text = `at the end of the run${seen.text.slice(consumer.name.length)}`;
    if (seen.state !== 'absent') {
      return seen.state === 'resumed' ? [{ subject, state: 'works', text }] : [];
    }
    if (consumer.kind === 'subscription' && run.plan.assert.subscribers === undefined) {
      return [{ subject, state: 'unknown', text: `${text}; ${mayHaveLeft(consumer)}` }];
    }
    if (removal) return [{ subject, state: 'unknown', text: `${text}; ${removal}` }];
    const period = periodOf(seen.polls);
    if (period.toUs - period.fromUs < minPolledShare * timeoutMs * 1000) {
      return [{ subject, state: 'unknown', text }];
    }
    return [
      {
        subject,
        state: 'fails',
        text,
        symptoms: [{ kind: 'consumer-stopped', consumer: consumer.kind }],
        dependsOnHost: [{ kind: 'share', period, share: stalledShare, name: 'that time' }],
      },
    ];
  });
}

/** The subscribers that did not come back after a fault or at the end, and need not. */
export function consumerExemptions(run: RunIndex): readonly CheckExemption[] {
  const events = ofKind(run.events, 'app-consumers');
  return events.flatMap(({ stage, faultId, samples }) => {
    const fault = run.faults.find(({ id }) => id === faultId);
    if (!fault || (stage !== 'after' && stage !== 'end')) return [];
    const id = stage === 'end' ? undefined : faultId;
    const before = events.find((one) => one.stage === 'before' && one.faultId === faultId);
    const targets = (id ? concurrentFaults(run, fault) : run.faults).flatMap((one) => one.targets);
    const scaled = scaledDownClients(run.events, id);
    return steadyConsumers(before?.samples ?? [], run.plan).flatMap((one): CheckExemption[] => {
      const seen = (id ? stateAfter : stateAtEnd)(afterScaling(one, scaled), samples, targets);
      if (seen.state !== 'unjudged') return [];
      const { type, reason } = seen;
      return [
        { type, reason, check: 'app-consumers-resume', subject: subjectOf(one), faultId: id },
      ];
    });
  });
}

function hasNewPassword({ events }: RunIndex, { id }: IndexedFault): boolean {
  return ofKind(events, 'first-step').some(
    (one) => one.faultId === id && one.rejections.length > 0,
  );
}

function subjectOf({ kind, name }: Consumer): Subject {
  return kind === 'group'
    ? { kind, name: name.slice('group '.length) }
    : { kind: 'channel', name: channelOf(name) };
}

function periodOf(polls: readonly ConsumerSample[]): Span {
  return { fromUs: polls[0]?.atUs ?? 0, toUs: polls.at(-1)?.atUs ?? 0 };
}

function mayHaveLeft({ name }: Consumer): string {
  return `a subscriber may have failed or left on purpose. If it must stay, run with --subscribers ${channelOf(name)}; if not, list only the channels that must, or give --subscribers ${noSubscribers}`;
}

/** No poll tells which workload a consumer belongs to. */
function mayBeRemoved(scaled: readonly ScaledDown[]): string | null {
  const names = scaled.filter(({ isRemoved }) => isRemoved).map(({ workload }) => workload);
  if (names.length === 0) return null;
  return `the upgrade removed ${names.join(', ')}, which may have been this consumer. Leave that out of the set-up that the upgrade starts from, or leave a channel that ends out of --subscribers`;
}
