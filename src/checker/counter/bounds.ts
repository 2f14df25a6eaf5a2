import type { Sign } from '../../model/sign.ts';
import { isAcknowledged } from '../history.ts';
import { ofKind, type RunStory } from '../run-story.ts';
import type { KeyAccount } from './accounting.ts';
import { surplusOfLoad } from './model/surplus.ts';
import { mayBeResent } from './resent.ts';
import { strangersOf } from './strangers.ts';

/**
 * Our own app keeps a ledger. A user's app has only a page with a number, so there the accounting
 * can only use bounds instead of single requests.
 */
export function usesLedger(story: RunStory): boolean {
  if (story.events.some(({ kind }) => kind === 'ledger')) return true;
  return ofKind(story.events, 'app').at(-1)?.own ?? story.plan.load.pattern === null;
}

interface Duplicates {
  readonly text: string;
  readonly sign: Sign;
  /** The increments that neither one for each request nor others' traffic explains. */
  readonly atLeast: number;
}

/** What the bounds alone prove, one line each. */
interface BoundsProblems {
  readonly continuity: readonly { readonly key: string; readonly text: string }[];
  readonly duplicates: readonly Duplicates[];
  /** Surplus that may come from others who request the page too. */
  readonly strangers: readonly string[];
  /** Surplus that may as well be requests that were applied twice. */
  readonly unknown: readonly string[];
}

/**
 * Checks a counter without a ledger: every acknowledged request adds one, one with an unknown
 * outcome adds one or none, and a rejected one adds none. It never ends below a number that it
 * gave. Hits of others (a kubelet probe, a crawler) are no duplicates.
 */
export function boundsProblems(story: RunStory, accounts: readonly KeyAccount[]): BoundsProblems {
  const continuity: { key: string; text: string }[] = [];
  const duplicates: Duplicates[] = [];
  const strangers: string[] = [];
  const unexplained: string[] = [];
  const missing = story.missing;
  const isExclusive = ofKind(story.events, 'app').some(({ exclusive }) => exclusive);
  for (const account of accounts) {
    const { key, counts, initial, final } = account;
    if (initial === null || final === null) continue;
    const { ok, indeterminate: unknown } = counts;
    const grown = final - initial;
    const highest = highestNumber(story, account);
    if (grown < ok) {
      const text = `${key} grew by ${grown}, and ${ok} increments were acknowledged`;
      continuity.push({ key, text });
    } else if (final < highest) {
      const text = `${key} is ${final} at the end, and somebody had got ${highest}`;
      continuity.push({ key, text });
    }
    const others = strangersOf(story, key);
    const more = grown - ok - unknown;
    if (more <= 0 && others !== null && others.seen > 0) {
      strangers.push(
        `${key} is also incremented by others (${others.text}), up to ${others.seen} times meanwhile`,
      );
    }
    if (more > 0) {
      const text = `${key} grew by ${grown}, more than the ${ok} acknowledged and ${unknown} unknown requests explain`;
      const ofLoad = surplusOfLoad(story, account);
      if (ofLoad > 0) {
        duplicates.push({
          text: `${text}; the surplus came all through the load, and others' traffic before and after it explains at most ${more - ofLoad}`,
          sign: { kind: 'counted-repeatedly' },
          atLeast: ofLoad,
        });
      } else if (missing !== null) unexplained.push(`${text}; ${missing}`);
      else if (others === null)
        unexplained.push(`${text}; nobody checked who else requests the page`);
      else {
        const resent = more > others.seen ? mayBeResent(story, account) : 'no';
        if (more <= others.seen || (more <= others.most && resent === 'no')) {
          strangers.push(`${key} grew by ${more} more than the load explains: ${others.text}`);
        } else if (isExclusive || resent === 'sure' || (more > others.most && resent === 'maybe')) {
          const atLeast = Math.max(1, more - others.most);
          duplicates.push({ text, sign: { kind: 'beyond-requests', unknown }, atLeast });
        } else {
          unexplained.push(`${text}; some were applied twice, or somebody else requested the page`);
        }
      }
    }
  }
  return { continuity, duplicates, strangers, unknown: unexplained };
}

function highestNumber({ history }: RunStory, { members }: KeyAccount): number {
  return members.reduce(
    (most, index) =>
      isAcknowledged(history, index) ? Math.max(most, history.value[index] ?? 0) : most,
    0,
  );
}
