import { startAllowance } from '../../expectations/start-allowance.ts';
import { DeadlineError, UsageError } from '../../model/errors.ts';
import { quantity } from '../../model/text/quantity.ts';
import {
  type ServerGroup,
  selectorText,
  serverGroupsOf,
} from '../../source/parts/server-groups.ts';
import { formsItself, workloadsOf } from '../../source/parts/wanted-pods.ts';
import type { WorldState } from '../../topology/state.ts';
import type { ObservedContext, RunContext } from '../context.ts';
import { watchRefusals } from '../setup/start/unobservable.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';

/** How long a running server may take to report its configured peers. */
const joinTimeoutMs = 15_000;

/**
 * Refuses several separate Redis set-ups when none is selected, because a verdict on one says
 * nothing about another. Servers that have just started have no peers yet (a Sentinel that is not
 * up, a replica without its link), so they get the start-up time that their manifests allow.
 * @throws UsageError listing the set-ups, each with a selector to copy; or naming the missing
 * login, where the servers refuse ours
 */
export async function refuseMultipleSetups(context: ObservedContext): Promise<void> {
  if (runningSetups(context).length < 2) return;
  const { podMs } = startAllowance(workloadsOf(context.setup));
  const wait = {
    what: 'separate groups of servers to join',
    timeoutMs: joinTimeoutMs + podMs,
    everyMs: 200,
  };
  // Sentinels that refuse our login do not report their peers.
  const throwRefused = watchRefusals(context);
  await waitExcludingStalls(context, wait, () => {
    throwRefused();
    const { length } = runningSetups(context);
    return length < 2
      ? { done: true, value: undefined }
      : { done: false, seen: `${length} separate set-ups` };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    refuseUnjoinedSetups(context);
  });
}

/** Like refuseMultipleSetups, without waiting for the servers to join. */
export function refuseUnjoinedSetups(
  context: Pick<RunContext, 'plan' | 'setup' | 'recorder'>,
): void {
  const found = runningSetups(context);
  if (found.length < 2) return;
  throw new UsageError(
    `there are ${found.length} separate Redis set-ups, and a run tests one; name it by its selector:\n${multipleSetupsText(found, context.recorder.world)}`,
    { kind: 'several-setups' },
  );
}

/** The separate set-ups that were found; empty when the plan names one. */
function runningSetups({
  plan,
  setup,
  recorder,
}: Pick<RunContext, 'plan' | 'setup' | 'recorder'>): readonly ServerGroup[] {
  if (setup.shipped || plan.setup.selector !== null) return [];
  return serverGroupsOf(setup.objects, recorder.world, formsItself(setup));
}

/** One line for each: the selector to copy, what it is, and its pods. */
export function multipleSetupsText(found: readonly ServerGroup[], world: WorldState): string {
  return found
    .map((one) => {
      const others = found.filter((other) => other !== one).flat();
      const names = one.map(({ name }) => name);
      const some = names.slice(0, 6).join(', ') + (names.length > 6 ? ', …' : '');
      return `  ${selectorText(one, others)}: ${groupText(one, world)} (${some})`;
    })
    .join('\n');
}

function groupText(pods: ServerGroup, world: WorldState): string {
  const servers = pods.flatMap(({ uid }) => world.views.get(uid)?.server ?? []);
  const sentinels = [...world.sentinels.keys()].filter((id) =>
    pods.some(({ uid }) => id.startsWith(`${uid}/`)),
  ).length;
  const mode = servers.some(({ clusterEnabled }) => clusterEnabled) ? ' in cluster mode' : '';
  const masters = servers.filter(({ replication }) => replication.role === 'master').length;
  const roles = mode === '' ? `, ${masters} of them master` : '';
  return `${servers.length} ${servers.length === 1 ? 'server' : 'servers'}${mode}${roles}${sentinels > 0 ? `, ${quantity(sentinels, 'Sentinel')}` : ''}`;
}
