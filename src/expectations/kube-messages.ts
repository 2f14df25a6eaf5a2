/** What the kubelet's Events say, in their message or as `REASON: MESSAGE`. */
import { type LineClass, lineClass } from './line-classes.ts';

const isOfStartupProbe = lineClass('startup-probe', /^(?:Unhealthy: )?Startup probe/);
const isOfLivenessProbe = lineClass('liveness-probe', /^(?:Unhealthy: )?Liveness probe/);

/** The probe that these Events name, of the two that stop a container when they fail. */
export function stoppingProbe(events: readonly string[]): 'startup' | 'liveness' | undefined {
  if (events.some(isOfStartupProbe)) return 'startup';
  return events.some(isOfLivenessProbe) ? 'liveness' : undefined;
}

export const isNotFound: LineClass = lineClass('not-found', /not found/);
