import { findFault } from '../../fault/catalogue.ts';
import { UsageError } from '../../model/errors.ts';
import { stepsOf } from '../../model/fault-step.ts';
import type { SentinelMaster } from '../../model/view.ts';
import type { ServicePort } from '../../source/parts/redis-service.ts';
import { anyProxyOf } from '../../source/parts/services/proxy.ts';
import { livePods, type WorldState } from '../../topology/state.ts';
import type { TopologyContext } from '../context.ts';

/**
 * The proxy in front of the servers; null when there is none. Manifests do not always show its
 * backend, so that is checked before anything is written through it.
 * @throws UsageError when the plan needs a proxy that leads to a server outside the selected ones
 */
export async function ownProxy(context: TopologyContext): Promise<ServicePort | null> {
  const { setup, plan, observer, recorder } = context;
  const proxy = setup.redisService?.overSentinels ? setup.redisService : anyProxyOf(setup.objects);
  if (proxy === null || setup.shipped) return proxy;
  const answer = await observer.ask(`${proxy.name}:${proxy.port}`, ['INFO', 'server']);
  const runId = answer.ok ? /^run_id:(\S+)/m.exec(String(answer.reply))?.[1] : undefined;
  if (!isForeignServer(recorder.world, runId)) return { name: proxy.name, port: proxy.port };
  const text = `the Service ${proxy.name} leads to a Redis that is not under test (run_id ${runId})`;
  const isNeeded =
    setup.topology === 'sentinel-proxy' ||
    plan.load.through === proxy.name ||
    setup.redisService?.overSentinels ||
    stepsOf(plan.faults).some(({ fault }) => findFault(fault).only === 'proxy');
  if (isNeeded) {
    throw new UsageError(
      `${text}; select the servers behind it with --selector, or run without the proxy (--topology sentinel)`,
    );
  }
  recorder.record({ kind: 'note', text: `${text}, so nothing is written through it` });
  return null;
}

/**
 * Sentinels that watch only masters outside the selected servers say nothing about these.
 * @throws UsageError naming the first of them
 */
export function refuseForeignSentinels({ plan, recorder: { world } }: TopologyContext): void {
  if (plan.setup.selector === null) return;
  const dials = [...world.announced.values()].flat();
  const isForeignMaster = ({ ip, port }: SentinelMaster) =>
    dials.some(
      ({ announced, answeredId }) =>
        announced === `${ip}:${port}` && isForeignServer(world, answeredId ?? undefined),
    );
  for (const { pod, sentinel } of world.sentinels.values()) {
    const masters = sentinel?.masters ?? [];
    const [first] = masters;
    if (!first || !masters.every(isForeignMaster)) continue;
    throw new UsageError(
      `the Sentinel in ${pod} watches ${first.ip}:${first.port}, a Redis that --selector ${plan.setup.selector} does not select; select by a label that all servers and Sentinels of one set-up share`,
    );
  }
}

/** Whether all run_ids of the servers under test are known, and this is none of them. */
function isForeignServer(world: WorldState, runId: string | undefined): boolean {
  const ours = livePods(world).map(({ uid }) => world.views.get(uid)?.server?.runId);
  return runId !== undefined && !ours.includes(undefined) && !ours.includes(runId);
}
