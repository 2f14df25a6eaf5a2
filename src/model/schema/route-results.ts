import { flag, list, number, object, oneOf, optional, orNull, text } from './nodes.ts';

const states = ['writes', 'reads', 'broken', 'unknown'] as const;

const outage = (description: string) =>
  object(description, {
    ms: number('The time between two successes, ms; 0 if no try failed'),
    ended: flag('False if the route was still out when the watch ended'),
    faultId: text('The fault'),
  });

export const routeResult = object('One address of Redis in the settings of a workload', {
  workload: text('KIND/NAME'),
  setting: text('The variable, flag or key that holds it'),
  service: orNull(text('Its Service; null when the manifests have none')),
  isPlain: flag('Whether it dials the Service itself, and neither a Sentinel nor one pod'),
  isLoginAssumed: flag(
    "Whether the run's own login stood in for the client's; a state of writes is then unknown",
  ),
  needsClusterClient: optional(
    flag('Whether its state holds only for a client that follows MOVED'),
  ),
  unreadPolicies: optional(
    list(
      text('Kind and name'),
      'The policies that select an end and are not read; a state of writes or reads is then unknown',
    ),
  ),
  before: oneOf(states, 'Its state before the first fault'),
  after: orNull(oneOf(states, 'Its worst state after a recovery; null: it was not tried again')),
  detail: text('What the last of those states rests on'),
  outage: optional(outage('The longest outage of new connections; left out if none was measured')),
  keptOutage: optional(
    outage(
      'The same for a connection that is kept and has no timeout; a lower bound for a library',
    ),
  ),
  budgetMs: optional(number('The budget in the fault of `outage`, ms; left out if there was none')),
  isForWrites: optional(flag('Whether the client may need it for its writes')),
});
