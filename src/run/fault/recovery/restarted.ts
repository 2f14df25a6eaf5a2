import type { TopologyContext } from '../../context.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import { incarnationOf } from '../inject/incarnation.ts';

/**
 * Whether a restart of the victim's container ended the fault, as when a paused server fails its
 * liveness probe. `index` is the victim's position among the targets.
 */
export function isRestarted(
  { recorder }: Pick<TopologyContext, 'recorder'>,
  { fault, runIds, targets }: Pick<InjectedFault, 'fault' | 'runIds' | 'targets'>,
  index: number,
): boolean {
  const target = targets[index];
  if (!target || !fault.endsWithRestart) return false;
  const before = runIds.get(target.uid);
  const now = incarnationOf(recorder.world, target) ?? before;
  return before !== undefined && now !== before;
}
