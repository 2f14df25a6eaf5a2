import { workloadFor } from '../../workload/catalogue.ts';
import type { Session } from '../../workload/driver.ts';
import { drivers } from '../../workload/drivers.ts';
import type { TopologyContext } from '../context.ts';
import { readServices } from '../evidence/audit.ts';
import { awaitOtherPods } from '../setup/start/ready.ts';
import { readyAfterForming, restartApps } from './apps-after-forming.ts';
import { throwIfWritesRefused } from './refused-writes.ts';
import { untriedApps } from './untried-apps.ts';

/**
 * Waits for the app, lets the workload's driver find it, and records what it found.
 * @param formedByUs whether the servers were no cluster yet when the app started
 */
export async function openWorkload(
  context: TopologyContext,
  formedByUs: boolean,
): Promise<Session> {
  await (formedByUs ? readyAfterForming(context) : awaitOtherPods(context));
  const { app, objects, shipped, existing } = context.setup;
  const { own, service } = app;
  const restartApp = formedByUs ? () => restartApps(context, 'answered with errors') : null;
  const open = drivers[workloadFor(app, context.plan).name];
  const session = await open(context, { ...readServices(context), restartApp }).catch(
    async (error: unknown) => {
      if (!own) await throwIfWritesRefused(context);
      throw error;
    },
  );
  const untried = own && !shipped && existing === null ? untriedApps(objects) : [];
  const beside = untried.length > 0 ? { untried } : {};
  context.recorder.record({ kind: 'app', own, service, ...session.discovered, ...beside });
  return session;
}
