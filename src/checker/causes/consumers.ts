import { type Cause, hasFailed, symptomsOfKind } from './cause.ts';

function stopped(consumer: 'group' | 'subscription'): Cause['matches'] {
  return (symptoms) => symptomsOfKind(symptoms, 'consumer-stopped')[0]?.consumer === consumer;
}

/** Workers and subscribers that do not resume although Redis has recovered. */
export const consumerCauses: readonly Cause[] = [
  {
    id: 'stream-worker-stopped',
    checks: ['app-consumers-resume'],
    evidence: 'A consumer group kept up before the fault, and gets no entry after the recovery',
    explanation:
      'Redis has recovered and entries are waiting, but no worker of the group reads them',
    matches: stopped('group'),
  },
  {
    id: 'queue-consumers-stuck',
    checks: ['consumers-resume', 'jobs-processed'],
    evidence: 'Redis accepted jobs, and the consumers did not take them',
    explanation: 'Redis accepted jobs, but the consumers of that queue did not take them',
    matches: stopped('group'),
  },
  {
    id: 'subscriber-not-resubscribed',
    checks: ['app-consumers-resume'],
    evidence: 'A channel had a subscriber throughout before the fault, and lacks it afterwards',
    explanation: 'A subscription ends with its connection, and the client did not subscribe again',
    matches: stopped('subscription'),
  },
  {
    id: 'subscriber-not-listening',
    checks: ['subscribers-resume', 'outage-within-budget'],
    evidence: 'Redis accepted messages for over 3 s, and the subscriber heard none of them',
    explanation: 'Redis accepted messages, but the subscriber was not listening',
    matches: (symptoms, context) =>
      stopped('subscription')(symptoms, context) || hasFailed(context, 'subscribers-resume'),
  },
];
