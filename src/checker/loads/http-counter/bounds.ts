import { quantity } from '../../../model/text/quantity.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import type { KeyAccount } from '../../counter/accounting.ts';
import { isAcknowledged, isUnreported } from '../../history.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import { externalRequestBound } from './external-requests.ts';
import { mayBeResent } from './resent.ts';
import { surplusOfLoad } from './surplus.ts';

interface Duplicates {
  readonly text: string;
  readonly symptom: Symptom;
  /** The increments that neither one for each request nor others' traffic explains. */
  readonly atLeast: number;
}

/** What the bounds alone prove, one line each. */
interface BoundsProblems {
  readonly continuity: readonly { readonly key: string; readonly text: string }[];
  readonly duplicates: readonly Duplicates[];
  /** Surplus that may come from external requests to the page. */
  readonly external: readonly string[];
  /** Surplus that may as well be requests that were applied twice. */
  readonly unknown: readonly string[];
}

/**
 * Checks a counter without a ledger: every acknowledged request adds one, one with an unknown
 * outcome adds one or none, and a rejected one adds none. It never ends below a number that it
 * gave. Hits of others (a kubelet probe, a crawler) are no duplicates.
 */
export function boundsProblems(run: RunIndex, accounts: readonly KeyAccount[]): BoundsProblems {
  const continuity: { key: string; text: string }[] = [];
  const duplicates: Duplicates[] = [];
  const external: string[] = [];
  const unexplained: string[] = [];
  const missing = run.historyIncomplete;
  const isExclusive = ofKind(run.events, 'app').some(({ exclusive }) => exclusive);
  for (const account of accounts) {
    const { key, counts, initial, final } = account;
    if (initial === null || final === null) continue;
    const { ok, indeterminate: unknown } = counts;
    const grown = final - initial;
    const highest = highestNumber(run, account);
    if (grown < ok) {
      const text = `${key} grew by ${grown}, and ${ok} increments were acknowledged`;
      continuity.push({ key, text });
    } else if (final < highest) {
      const text = `${key} is ${final} at the end, and a request had got ${highest}`;
      continuity.push({ key, text });
    }
    const others = externalRequestBound(run, key);
    const more = grown - ok - unknown;
    if (more <= 0 && others !== null && others.seen > 0) {
      external.push(
        `${key} is also incremented by others (${others.text}), up to ${others.seen} times meanwhile`,
      );
    }
    const unreported = account.members.reduce(
      (sum, index) => sum + Number(isUnreported(run.history, index)),
      0,
    );
    if (more <= 0 && more + unreported > 0) {
      unexplained.push(
        `${key} grew by ${more + unreported} more than the reported requests explain; a lost generator sent them, or some were applied twice`,
      );
    }
    if (more > 0) {
      const text = `${key} grew by ${grown}, more than the ${ok} acknowledged and ${quantity(unknown, 'unknown request')} explain`;
      const ofLoad = surplusOfLoad(run, account);
      if (ofLoad > 0) {
        duplicates.push({
          text: `${text}; the surplus came all through the load, and others' traffic before and after it explains at most ${more - ofLoad}`,
          symptom: { kind: 'counted-repeatedly' },
          atLeast: ofLoad,
        });
      } else if (missing !== null) unexplained.push(`${text}; ${missing}`);
      else if (others === null)
        unexplained.push(`${text}; external traffic to the page was not measured`);
      else {
        const resent = more > others.seen ? mayBeResent(run, account) : 'no';
        if (more <= others.seen || (more <= others.max && resent === 'no')) {
          external.push(`${key} grew by ${more} more than the load explains: ${others.text}`);
        } else if (isExclusive || resent === 'sure' || (more > others.max && resent === 'maybe')) {
          const atLeast = Math.max(1, more - others.max);
          const allowance =
            more > atLeast
              ? `; of the ${more} extra increments, ${more - atLeast} may be from other traffic`
              : '';
          duplicates.push({
            text: `${text}${allowance}`,
            symptom: { kind: 'excess-increments', unknown },
            atLeast,
          });
        } else {
          unexplained.push(
            `${text}; some were applied twice, or an external client requested the page`,
          );
        }
      }
    }
  }
  return { continuity, duplicates, external, unknown: unexplained };
}

function highestNumber({ history }: RunIndex, { members }: KeyAccount): number {
  return members.reduce(
    (most, index) =>
      isAcknowledged(history, index) ? Math.max(most, history.value[index] ?? 0) : most,
    0,
  );
}
