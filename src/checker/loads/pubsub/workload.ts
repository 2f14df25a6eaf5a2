import { budgetSlackMs, servedAgainMs } from '../../../expectations/outage-budget.ts';
import { firstFrom } from '../../../model/ascending.ts';
import { formatMs, lengthMs } from '../../../model/duration.ts';
import { notHeard } from '../../../model/operation.ts';
import { shortened } from '../../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { budgetOf, isBudgetKnown, setBudgetAdvice } from '../../availability/outage/budget.ts';
import { applies } from '../../expectations.ts';
import { clockSlackUs } from '../../generators.ts';
import { withGeneratorStalls } from '../../guards/generator-stalls.ts';
import { isAcknowledged, isUnreported } from '../../history.ts';
import type { LoadChecker } from '../../load-analysis.ts';
import { concurrentFaults, type IndexedFault, type RunIndex } from '../../run-index.ts';

/**
 * Pub/sub on top of a counter: the app publishes each operation's id with its increment, and
 * acknowledges it once its subscriber has heard it. The counter's checks apply unchanged.
 */
export function pubsubOver(counter: LoadChecker): LoadChecker {
  return {
    ...counter,
    analyse(run) {
      const analysis = counter.analyse(run);
      return {
        ...analysis,
        totals: () => ({ ...analysis.totals(), missedMessages: missedMessages(run) }),
        check(windows, dataKept) {
          const result = analysis.check(windows, dataKept);
          const injected = run.faults.filter(({ injectedUs }) => injectedUs !== null);
          const own = injected.map((fault) =>
            withGeneratorStalls(run, fault, (one) => subscribersFinding(one, fault)),
          );
          return { ...result, findings: [...result.findings, ...own] };
        },
      };
    },
  };
}

/** How many published messages the subscriber did not hear, in the whole run. */
function missedMessages({ history }: RunIndex): number {
  const code = history.errors.indexOf(notHeard);
  return history.error.subarray(0, history.size).filter((error) => error === code).length;
}

/** A period in which a channel's subscriber heard nothing. */
interface Silence {
  readonly channel: string;
  readonly fromUs: number;
  toUs: number;
  /** The part in which Redis accepted one message after another: the subscriber's own share. */
  deafUs: number;
  /** When the latest request began, if its message was missed. */
  missedUs: number | null;
}

/** The silences with a failed request; `open` ones last to the end of the fault's span. */
function silencesOf({ history }: RunIndex, { beginUs, endUs }: IndexedFault) {
  const ended: Silence[] = [];
  const open = new Map<string, Silence>();
  const heardUs = new Map<string, number>();
  let heard = 0;
  let missed = 0;
  for (let index = firstFrom(history.startUs, beginUs); index < history.size; index++) {
    const atUs = history.startUs[index] ?? 0;
    if (atUs >= endUs) break;
    if (isUnreported(history, index)) continue;
    const channel = history.keys[history.key[index] ?? 0] ?? '';
    let silence = open.get(channel);
    if (isAcknowledged(history, index)) {
      heard++;
      heardUs.set(channel, atUs);
      if (silence) ended.push({ ...silence, toUs: atUs });
      open.delete(channel);
      continue;
    }
    const fromUs = heardUs.get(channel) ?? beginUs;
    silence ??= { channel, fromUs, toUs: atUs, deafUs: 0, missedUs: null };
    open.set(channel, silence);
    const isMissed = history.errors[history.error[index] ?? 0] === notHeard;
    if (isMissed) missed++;
    if (isMissed && silence.missedUs !== null) silence.deafUs += atUs - silence.missedUs;
    silence.missedUs = isMissed ? atUs : null;
    silence.toUs = atUs;
  }
  return { ended, open: [...open.values()], heard, missed };
}

/**
 * `subscribers-resume`. Pub/sub delivers at most once, so missed messages are only counted. It fails
 * when a silence exceeds the budget and the subscriber's own share exceeds the budget's slack; a
 * silence that is only Redis's outage is left to `outage-within-budget`.
 */
function subscribersFinding(run: RunIndex, fault: IndexedFault): Finding {
  const noMoments = { promotedUs: null, lastAckUs: null, firstAckUs: null };
  const budgetMs = budgetOf(run, fault, noMoments) ?? servedAgainMs;
  // Without a failover the outage lasts as long as the hold, so only the subscriber's share counts.
  const failsOver =
    run.timing.promotion !== null &&
    concurrentFaults(run, fault).every((one) => applies('promotion', one));
  const excessMs = (silence: Silence) =>
    (failsOver
      ? Math.min(lengthMs(silence) - budgetMs, silence.deafUs / 1000 - budgetSlackMs)
      : silence.deafUs / 1000 - budgetMs) -
    clockSlackUs(run) / 1000;
  const { ended, open, heard, missed } = silencesOf(run, fault);
  const silences = [...ended, ...open].sort((a, b) => lengthMs(b) - lengthMs(a));
  const counts = `${missed} of ${heard + missed} published messages were missed`;
  const finding = {
    id: 'subscribers-resume',
    expected: `each subscriber hears messages again within ${formatMs(budgetMs)}`,
    evidence: shortened(silences.map(silenceText)),
    faultId: fault.id,
  } as const;
  const late = silences.find((silence) => excessMs(silence) > 0);
  if (late) {
    const missingEvidence = run.historyIncomplete ?? (isBudgetKnown(run) ? null : setBudgetAdvice);
    const period = { fromUs: late.fromUs, toUs: late.toUs };
    return {
      ...finding,
      verdict: 'fail',
      observed: `${silenceText(late)}; ${counts}`,
      symptoms: [{ kind: 'consumer-stopped', consumer: 'subscription' }],
      dependsOnHost: [{ kind: 'deadline', period, slackMs: excessMs(late) }],
      ...(missingEvidence === null ? {} : { missingEvidence }),
    };
  }
  const unfinished = open.find((silence) => lengthMs(silence) > budgetSlackMs);
  if (unfinished || heard === 0) {
    const observed = `nothing was heard${unfinished ? ` on ${unfinished.channel}` : ''} at the end, and too little was published to judge the subscriber`;
    return { ...finding, verdict: 'inconclusive', observed, unanswered: true };
  }
  const longest = silences[0] ? `; longest silence ${formatMs(lengthMs(silences[0]))}` : '';
  return {
    ...finding,
    verdict: 'pass',
    observed: `${counts}${longest}`,
    ...(run.historyIncomplete === null ? {} : { missingEvidence: run.historyIncomplete }),
  };
}

function silenceText(silence: Silence): string {
  return `nothing was heard on ${silence.channel} for ${formatMs(lengthMs(silence))}, and Redis accepted messages for ${formatMs(silence.deafUs / 1000)} of that`;
}
