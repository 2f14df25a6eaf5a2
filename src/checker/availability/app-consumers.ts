import { formatMs } from '../../model/duration.ts';
import type { Finding } from '../../model/finding.ts';
import {
  channelOf,
  covers,
  noSubscribers,
  stateAfter,
  steadyConsumers,
} from '../../rules/app-consumers.ts';
import { shortened } from '../evidence.ts';
import { concurrentFaults, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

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
  const after = events.find(({ stage }) => stage === 'after');
  const consumers = steadyConsumers(before?.samples ?? [], run.plan);
  if (recoveredUs === null) return null;
  const finding = (verdict: Finding['verdict'], observed: string, lines: readonly string[]) => ({
    id: 'app-consumers-resume' as const,
    verdict,
    expected: 'each consumer group and subscriber that kept up before the fault works again',
    observed,
    evidence: shortened(lines),
    faultId: fault.id,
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
  if (after?.timeoutMs === undefined) {
    return finding('inconclusive', 'the consumers were not polled after the fault', []);
  }
  const { samples, timeoutMs } = after;
  const targets = concurrentFaults(run, fault).flatMap((one) => one.targets);
  const states = consumers.map((one) => ({ ...one, ...stateAfter(one, samples, targets) }));
  const absent = states.flatMap((one) => {
    if (one.state !== 'absent') return [];
    const period = { fromUs: one.polls[0]?.atUs ?? 0, toUs: one.polls.at(-1)?.atUs ?? 0 };
    return [{ ...one, period, polledMs: (period.toUs - period.fromUs) / 1000 }];
  });
  const lines = [...absent, ...states.filter(({ state }) => state !== 'absent')].map(
    ({ text }) => text,
  );
  const gone = absent.filter(({ polledMs }) => polledMs >= minPolledShare * timeoutMs);
  const stopped = gone.filter(({ kind }) => kind === 'group' || declared !== undefined);
  const [worst] = stopped;
  if (worst) {
    const { text, period } = worst;
    const since = formatMs((period.toUs - recoveredUs) / 1000);
    return {
      ...finding('fail', `${since} after Redis recovered, ${text}`, lines),
      symptoms: stopped.map(({ kind }) => ({ kind: 'consumer-stopped', consumer: kind })),
      dependsOnHost: [{ kind: 'share', period, share: stalledShare, name: 'that time' }],
    };
  }
  if (gone[0]) {
    const flag = `--subscribers ${channelOf(gone[0].name)}`;
    const text = `${gone[0].text}; a subscriber may have failed or left on purpose. If it must stay, run with ${flag}; if not, list only the channels that must, or give --subscribers ${noSubscribers}`;
    return finding('inconclusive', text, lines);
  }
  if (absent[0]) {
    return finding('inconclusive', `too few polls were answered; ${absent[0].text}`, lines);
  }
  if (unseen.length > 0) return finding('inconclusive', unseenText, lines);
  const resumed = states.filter(({ state }) => state === 'resumed').length;
  const unjudged = resumed < states.length ? `; ${states.length - resumed} not judged` : '';
  return resumed === 0 ? null : finding('pass', `${resumed} resumed${unjudged}`, lines);
}
