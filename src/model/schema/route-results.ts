import { flag, object, oneOf, orNull, text } from './nodes.ts';

const states = ['writes', 'reads', 'broken', 'unknown'] as const;

export const routeResult = object('One address of Redis in the settings of a workload', {
  workload: text('KIND/NAME'),
  setting: text('The variable, flag or key that holds it'),
  service: orNull(text('Its Service; null when the manifests have none')),
  isPlain: flag('Whether it dials the Service itself, and neither a Sentinel nor one pod'),
  isLoginAssumed: flag("Whether the run's own login stood in for the client's"),
  before: oneOf(states, 'Its state before the first fault'),
  after: orNull(oneOf(states, 'Its worst state after a recovery; null: it was not tried again')),
  detail: text('What the last of those states rests on'),
});
