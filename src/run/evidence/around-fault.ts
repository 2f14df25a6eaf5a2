import type { TopologyContext } from '../context.ts';
import { probeUnauthenticated } from '../fault/recovery/auth-probe.ts';
import { appliedUpgrade } from '../fault/rollout/applied-upgrade.ts';
import { recordOldValues } from '../fault/rollout/old-values.ts';
import { probeNewPasswords } from '../fault/rollout/upgrade.ts';
import { dialServicesAfter, dialServicesBefore } from '../fault/rollout/upgrade-services.ts';
import { awaitOtherWorkloads, recordOtherWorkloads } from '../fault/rollout/upgrade-workloads.ts';
import { awaitFreshPolls } from '../watch/fresh-polls.ts';
import { askExporters } from './exporters.ts';
import { recordSettings } from './server-settings.ts';
import { takeSnapshots } from './snapshot.ts';
import { recordFailedHooks, recordStopHooks } from './stop-hooks.ts';

/**
 * Records right before or after a fault what every server has on disk, whether it refuses clients
 * without a password, what its exporter reports, its preStop hooks, and which Services reach it.
 */
export async function recordServers(
  context: TopologyContext,
  when: 'before' | 'after',
  faultId: string,
): Promise<void> {
  // The observer asks the servers, so a question during its silence would be lost.
  await awaitFreshPolls(context, []);
  await Promise.all([
    takeSnapshots(context, when, faultId),
    when === 'before' && faultId === 'f1' ? recordSettings(context, 'installed') : null,
    probeUnauthenticated(context, when, faultId),
    askExporters(context, when, faultId),
    when === 'after' ? probeNewPasswords(context, faultId) : null,
    when === 'after' ? recordOldValues(context, faultId) : null,
    recordUpgraded(context, when, faultId),
    when === 'after' ? recordFailedHooks(context, faultId) : recordStopHooks(context),
  ]);
}

/** The workloads come first, because a Service may lead to a proxy that is still rolling. */
async function recordUpgraded(
  context: TopologyContext,
  when: 'before' | 'after',
  faultId: string,
): Promise<void> {
  await (when === 'before' ? recordOtherWorkloads : awaitOtherWorkloads)(context, faultId);
  await (when === 'before' ? dialServicesBefore : dialServicesAfter)(context, faultId);
  if (appliedUpgrade(context)?.faultId === faultId) await recordSettings(context, 'upgraded');
}
