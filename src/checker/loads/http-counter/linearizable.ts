import { firstFrom } from '../../../model/ascending.ts';
import type { Contradiction, Finding } from '../../../model/verdict/finding.ts';
import type { KeyAccount } from '../../counter/accounting.ts';
import type { Anomaly } from '../../counter/anomaly.ts';
import {
  counterexample,
  linearizable,
  withoutCounterexample,
} from '../../counter/linearizability.ts';
import type { Losses } from '../../counter/losses.ts';
import { checkCounter } from '../../counter/model/linearizable.ts';
import { isAcknowledged } from '../../history.ts';
import type { RunIndex } from '../../run-index.ts';
import { boundsProblems } from './bounds.ts';
import { externalRequestBound } from './external-requests.ts';
import { sinceReset } from './since-reset.ts';

/** The acknowledged numbers must fit a single counter that starts at the initial value. */
export function linearizableFinding(
  run: RunIndex,
  accounts: readonly KeyAccount[],
  losses: Losses,
): Finding {
  const anomalies = accounts.flatMap((account) => {
    const since = sinceReset(run, account, losses.storage);
    return [
      ...(since ? anomaliesOf(run, since, 'sure') : []),
      ...anomaliesOf(run, account, losses.storage.ofKey(account.key)),
    ];
  });
  const texts = anomalies.map(({ text }) => text);
  if (texts[0] === undefined) {
    const caveat = ', as far as the numbers alone tell (no ledger)';
    return withoutCounterexample(run, accounts, losses, { caveat });
  }
  if (run.historyIncomplete !== null) {
    return linearizable.inconclusive([`${texts[0]}; but ${run.historyIncomplete}`], texts);
  }
  // Within a loss window a healthy counter repeats numbers too, and they alone cannot tell.
  if (losses.windows.length > 0) return linearizable.inconclusive(texts);
  return linearizable.fail(texts[0], anomalies);
}

function anomaliesOf(
  run: RunIndex,
  account: KeyAccount,
  severity: Contradiction | null,
): readonly Anomaly[] {
  const { key, members, initial, final, counts } = account;
  if (initial === null) return [];
  const { history, ledgers } = run;
  const acked = [...members].filter((index) => isAcknowledged(history, index));
  const legality = checkCounter({
    key,
    base: initial,
    history,
    members,
    ledger: new Int32Array(0),
    idOf: ledgers.idOf,
    deadBranches: acked.length > 0 ? [{ lost: acked, kept: 0 }] : [],
    // `no-duplicates` attributes the surplus. External clients got no more numbers than that.
    externalIncrements: final === null ? Infinity : Math.max(0, final - initial - counts.ok),
  });
  if (!legality.legal && readsAfter(run, account)) return [];
  return counterexample(key, legality, severity);
}

/**
 * Whether a page's numbers come from an app that increments and then reads in a second command
 * (`INCR`, `GET`, as in many tutorials). Two concurrent requests may then see the same number
 * although both are counted. In such an app, no request sees a number that an earlier one had
 * already seen, or one that is still to come, and the counter grew by the number of hits. An app
 * that reads from a lagging replica, or shows a cached value, breaks one of these rules.
 */
export function readsAfter(run: RunIndex, account: KeyAccount): boolean {
  const { key, members, initial, stale } = account;
  if (initial === null || account.final === null || stale.count > 0) return false;
  const { continuity, duplicates } = boundsProblems(run, [account]);
  if (continuity.length + duplicates.length > 0) return false;
  const { startUs, endUs, value } = run.history;
  const starts = Float64Array.from(members, (index) => startUs[index] ?? 0);
  const others = externalRequestBound(run, key)?.max ?? 0;
  return members.every((index) => {
    const shown = value[index] ?? Number.NaN;
    if (Number.isNaN(shown)) return true;
    const most = initial + firstFrom(starts, endUs[index] ?? 0, true) + others;
    return shown > initial && shown <= most;
  });
}
