import type { TypeOf } from '../../schema/nodes.ts';
import type { ProbeCommand, ProbeTarget, probePlan, UrlTarget } from '../../schema/probe-plan.ts';
import { hideUrlSecrets } from '../../text/hidden-values.ts';

export type {
  ExecTarget,
  ProbeCommand,
  ProbeTarget,
  UrlTarget,
} from '../../schema/probe-plan.ts';

/** Something of the user's that is tried again and again through the faults. */
export type ProbePlan = TypeOf<typeof probePlan>;

/** The header in which the run tells its prober the timeout of one try, ms. */
export const timeoutHeader = 'x-rkc-timeout-ms';

/** A probe tries at most this many pods at a time. */
export const maxProbedPods = 10;

/** How often each pod is tried, ms. A URL's pods take turns, so that its total rate stays the same. */
export function podPeriodMs({ target, everyMs }: ProbePlan, pods: number): number {
  return target.kind === 'url' ? everyMs * Math.max(1, pods) : everyMs;
}

export function probeUrl({ service, port, path }: UrlTarget): string {
  return `http://${service}${port === null ? '' : `:${port}`}${path}`;
}

function commandText(command: ProbeCommand): string {
  return typeof command === 'string' ? command : command.join(' ');
}

/** Describes a probe's target for display, without headers or body. */
export function probeTargetText(target: ProbeTarget): string {
  if (target.kind === 'url') return `${target.method} ${hideUrlSecrets(probeUrl(target))}`;
  if (target.kind === 'image') return `${target.image}: ${commandText(target.command)}`;
  const container = target.container === null ? '' : `/${target.container}`;
  return `${target.workload}${container}: ${commandText(target.command)}`;
}
