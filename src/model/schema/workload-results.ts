import { closedSet, count, flag, number, object, oneOf, optional, orNull, text } from './nodes.ts';

export const workloadResult = object('What one workload that is not Redis did in the faults', {
  name: text('KIND/NAME'),
  verdict: orNull(
    closedSet(['pass', 'fail', 'inconclusive'], 'Its worst result; null: it was not judged'),
  ),
  reason: text('What decided the result, or why it was not judged'),
  exits: count('Its containers that failed or were restarted, from the first fault on, number'),
  notReadyMs: orNull(
    number('Longest time with fewer ready pods than before a fault, ms; null for a Job'),
  ),
  outageMs: optional(
    number('notReadyMs without the pods that the run added, ms; left out when that is 0 or null'),
  ),
  usesRedis: optional(flag('Its connections or its log show that it uses Redis')),
  job: optional(oneOf(['running', 'suspended', 'complete', 'failed'], 'For a Job: its last state')),
  connection: optional(
    object('Whether its pods reached the new master, in the fault where that went worst', {
      state: oneOf(['reached', 'missing', 'unknown', 'not-applicable'], 'What CLIENT LIST showed'),
      text: text('The same in words'),
    }),
  ),
});
