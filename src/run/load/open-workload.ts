import { loadCheckerFor } from '../../checker/loads/catalogue.ts';
import { isMasterServiceName } from '../../expectations/master-service.ts';
import { UsageError } from '../../model/errors.ts';
import type { Setup } from '../../source/setup.ts';
import { serversBehind } from '../../topology/behind-service.ts';
import type { WorldState } from '../../topology/state.ts';
import type { Session } from '../../workload/driver.ts';
import { drivers } from '../../workload/drivers.ts';
import type { TopologyContext } from '../context.ts';
import { readServices } from '../evidence/audit.ts';
import { awaitOtherPods } from '../setup/start/ready.ts';
import { readyAfterForming, restartApps } from './apps-after-forming.ts';
import { recordErrorCounts, withRefusals } from './error-counts.ts';
import { type Generators, loadRoute } from './load-route.ts';
import { throwIfWritesRefused } from './refused-writes.ts';
import { recordDeadServices, throwIfClientsRefused } from './refusing-services.ts';
import { untriedApps } from './untried-apps.ts';

/** A session, and who sends its load. */
export interface OpenWorkload extends Session {
  /** Null when this process sends it. */
  readonly generators: Generators | null;
}

/**
 * Waits for the app, lets the workload's driver find it, and records what it found.
 * @param formedByUs whether the servers were no cluster yet when the app started
 */
export async function openWorkload(
  context: TopologyContext,
  formedByUs: boolean,
): Promise<OpenWorkload> {
  // Before the wait for the app, which such a Service would keep unready.
  await throwIfClientsRefused(context);
  await (formedByUs ? readyAfterForming(context) : awaitOtherPods(context));
  await recordDeadServices(context);
  if (!context.topology.names.includes('cluster'))
    refuseReplicaService(context.setup, context.recorder.world);
  const { app, objects, shipped, existing } = context.setup;
  const { own, service } = app;
  const restartApp = formedByUs ? () => restartApps(context, 'answered with errors') : null;
  const open = drivers[loadCheckerFor(app, context.plan).name];
  const route = loadRoute(context);
  const routed = { ...context, provider: route };
  await recordErrorCounts(context);
  const sinceUs = context.recorder.nowUs();
  const session = await open(routed, { ...readServices(context), restartApp }).catch(
    async (error: unknown) => {
      if (!own) await throwIfWritesRefused(context);
      throw await withRefusals(context, error, sinceUs);
    },
  );
  const untried =
    own && !shipped && existing === null ? untriedApps(objects, context.plan.probes) : [];
  const beside = untried.length > 0 ? { untried } : {};
  context.recorder.record({ kind: 'app', own, service, ...session.discovered, ...beside });
  return { ...session, generators: await route.generators(session.origin) };
}

/**
 * The Service was chosen by the manifests, and only the running servers show their roles.
 * @throws UsageError when that choice was wrong, which is no failure of the set-up
 */
export function refuseReplicaService(
  { redisService }: Pick<Setup, 'redisService'>,
  world: WorldState,
): void {
  const { name = '', others = [] } = redisService ?? {};
  const { masters, replicas } = serversBehind(world, name);
  // A Service that is named after the master must lead to it.
  if (masters.length > 0 || replicas.length === 0 || isMasterServiceName(name)) return;
  const leading = others.filter((other) => serversBehind(world, other).masters.length > 0);
  if (leading.length === 0) return;
  throw new UsageError(
    `the manifests do not show which Service leads to the master, and ${name} leads only to replicas (${replicas.join(', ')}); name the clients' Service: ${leading.map((other) => `--through ${other}`).join(' or ')}`,
  );
}
