import { redisConf } from '../../../model/verdict/fix.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { inConfig } from '../../fixes/advice.ts';
import type { PromotedDifference } from '../../profile/replica-differences.ts';
import { type Cause, has, type Matcher } from '../cause.ts';
import type { CauseContext } from '../context.ts';

const checks = ['outage-within-budget'] as const;

/** The matching differences of the new master as a sentence; false without any. */
export function differenceText(
  { promotedDifferences }: CauseContext,
  matches: (difference: PromotedDifference) => boolean,
): string | false {
  const texts = promotedDifferences.filter(matches).map(({ text }) => text);
  return texts.length > 0 && `Before the fault: ${texts.join('; ')}`;
}

/** A difference explains only an outage that went on after the promotion. */
function appFailsWith(matches: (difference: PromotedDifference) => boolean): Matcher {
  return (symptoms, context) =>
    (context.app !== null ||
      has(symptoms, 'outage-after-return', 'outage-until-return', 'persistent-errors')) &&
    differenceText(context, matches);
}

/** Why the app is not served by a replica that was promoted in time. */
export const promotedReplicaCauses = [
  {
    id: 'new-master-rejects-user',
    checks,
    shownBy:
      'The app kept failing, and the ACL LOG of the new master names a user that it lacks or that has other rules than on the old master',
    explanation: 'The new master rejects an ACL user that the old master accepted',
    matches: appFailsWith(({ about, rejected }) => about === 'user' && rejected),
    fix: {
      summary:
        'ACL SETUSER is not replicated: define the user on every server, in its configuration or ACL file',
      precondition: 'shown',
      snippet: redisConf('user app on >PASSWORD ~* &* +@all -@admin'),
      at: inConfig,
    },
  },
  {
    id: 'new-master-out-of-memory',
    checks,
    shownBy:
      'The new master answered OOM, and its maxmemory or maxmemory-policy differs from the old master’s',
    explanation: 'The new master rejects writes with OOM. A replica ignores its maxmemory',
    matches: (_, context) =>
      differenceText(context, ({ about, rejected }) => about !== 'user' && rejected),
    fix: {
      summary: 'Give every server of a shard the same maxmemory and maxmemory-policy',
      remedy: remedies.sameMaxmemory,
      at: inConfig,
    },
  },
  {
    id: 'new-master-lacks-commands',
    checks,
    shownBy:
      'The app kept failing, and the new master lacks a module or function library of the old master',
    explanation: 'The app kept failing, and the new master lacks commands that the old master had',
    matches: appFailsWith(({ about }) => about === 'module' || about === 'function'),
    fix: {
      summary: 'Load the same modules and functions on every server',
      precondition: 'shown',
      snippet: redisConf('loadmodule /path/to/module.so'),
      at: inConfig,
    },
  },
] as const satisfies readonly Cause[];
