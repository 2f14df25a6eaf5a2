import { closedSet, flag, list, number, object, optional, orNull, text } from './nodes.ts';

export const probeResult = object(
  'What one probe did in its worst fault. A probe shows availability only',
  {
    name: text('Name of the probe'),
    target: text('What was tried'),
    verdict: closedSet(['pass', 'fail', 'inconclusive'], 'Its worst result'),
    excused: optional(flag('The claims or the plan expect that result, so it decides nothing')),
    reason: text('What decided the result'),
    faultId: optional(text('The fault that the result and the figures are from')),
    outageMs: orNull(
      number('Longest time in which every try failed or hung, a lower bound, ms; null: unknown'),
    ),
    outageAtMostMs: orNull(
      number('Upper bound of its longest outage, ms; null: unknown, or it did not recover'),
    ),
    usesRedis: optional(
      flag('Its tries failed or slowed in a fault, which shows that it depends on Redis'),
    ),
    intermittent: optional(flag('It went on failing between successes, which outageMs leaves out')),
    budgetMs: orNull(number('Outage budget, ms')),
    afterRedis: optional(flag('The budget counts only from when Redis was back')),
    redisOutageMs: orNull(number('Longest time in which Redis took no writes, ms')),
    statuses: optional(list(number('HTTP status'), 'The statuses that a URL answered with')),
    pods: optional(list(text('Name of a pod'), 'The pods that were tried')),
    lastError: optional(text('What its last failed try said')),
  },
);
