import { type Advice, inApp } from '../../fixes/advice.ts';
import { inAppCode } from '../../fixes/shared-advice.ts';
import { timeoutAdvice } from '../../fixes/timeout-advice.ts';
import { type Cause, hasFailed, type Matcher, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';

function stopped(consumer: 'group' | 'subscription'): Matcher {
  return (symptoms) => symptomsOfKind(symptoms, 'consumer-stopped')[0]?.consumer === consumer;
}

/** Redis does not say whose consumer it was, so of several connected workloads none is named. */
function inOnlyClient({ libraryUsers = [] }: CauseContext, fix: Advice): Advice | null {
  const [only, another] = new Set(libraryUsers.map(({ workload }) => workload));
  if (only === undefined) return null;
  return another === undefined
    ? { ...fix, at: [...fix.at, 'other-workload'], workload: only.split('/').at(-1) }
    : { ...fix, at: [] };
}

const resubscribe = inAppCode(
  'Subscribe after every reconnect, and send PING with a timeout on that connection, because a subscriber that only reads never notices a dead server',
);

/** Workers and subscribers that do not resume although Redis has recovered. */
export const consumerCauses = [
  {
    id: 'stream-worker-stopped',
    checks: ['app-consumers-resume'],
    suggestedBy:
      'A consumer group kept up before the fault, and then reads or acknowledges no entry',
    toDecide: "read the client's log for its last command and error",
    explanation:
      'Redis has recovered and entries are waiting, but no worker of the group reads and acknowledges them',
    matches: stopped('group'),
    fix: {
      ...timeoutAdvice(
        "the worker's Redis client",
        'catch errors inside the XREADGROUP loop and go on, send XACK to the current master, keep a read timeout longer than its BLOCK, and create the group again on NOGROUP',
      ),
      at: inApp,
    },
    narrow: inOnlyClient,
  },
  {
    id: 'queue-consumers-stuck',
    checks: ['consumers-resume', 'jobs-processed'],
    suggestedBy: 'Redis accepted jobs, and the consumers did not take them',
    toDecide: "read the client's log for its last command and error",
    explanation: 'Redis accepted jobs, but the consumers of that queue did not take them',
    matches: stopped('group'),
    fix: inAppCode(
      'A blocking read waits for ever on a silent server or a demoted master: give it a client-side timeout, reconnect to the current master and read the pending entries first',
    ),
  },
  {
    id: 'subscriber-not-resubscribed',
    checks: ['app-consumers-resume'],
    shownBy: 'A channel had a subscriber throughout before the fault, and lacks it afterwards',
    explanation: 'A subscription ends with its connection, and the client did not subscribe again',
    matches: stopped('subscription'),
    fix: resubscribe,
    narrow: inOnlyClient,
  },
  {
    id: 'subscriber-not-listening',
    checks: ['subscribers-resume', 'outage-within-budget'],
    suggestedBy: 'Redis accepted messages for over 3 s, and the subscriber heard none of them',
    toDecide: "read the client's log for its last command and error",
    explanation: 'Redis accepted messages, but the subscriber was not listening',
    matches: (symptoms, context) =>
      stopped('subscription')(symptoms, context) || hasFailed(context, 'subscribers-resume'),
    fix: resubscribe,
  },
] as const satisfies readonly Cause[];
