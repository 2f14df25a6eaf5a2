import { accountsOf, type KeyAccount } from '../../counter/accounting.ts';
import { type History, isAcknowledged } from '../../history.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';

/**
 * Why the ledger of a user's app cannot account for every write; null when it can. The exact checks
 * assume that only the load increments the key, and always with one entry in the same step. Any app
 * may break that without a fault of Redis, so its ledger is trusted only when the evidence fits.
 */
export function ledgerDoubt(run: RunIndex): string | null {
  const app = ofKind(run.events, 'app').at(-1);
  if ((app?.visitors?.length ?? 0) > 0 || (app?.rest?.grown ?? 0) > 0) {
    return 'other clients increment the counter too';
  }
  for (const account of accountsOf(run)) {
    const doubt = doubtOf(run.history, account);
    if (doubt !== null) return doubt;
  }
  return null;
}

function doubtOf(history: History, account: KeyAccount): string | null {
  const { ledger, initial, final, foreign } = account;
  if (ledger === null || initial === null || final === null) return 'it was not read completely';
  if (foreign > 0) return `${foreign} of its ids belong to no request of this run`;
  const { base, entries } = ledger;
  if (final !== base + entries.length) {
    return `the counter grew by ${final - base} and the ledger by ${entries.length}`;
  }
  // A request that was applied twice shows the number of either place.
  const isMisplaced = (entry: number) =>
    isAcknowledged(history, entry) && entries[(history.value[entry] ?? 0) - base - 1] !== entry;
  return entries.some(isMisplaced) ? 'its order is not that of the numbers on the page' : null;
}
