/** The record of an upgrade, and the set-up as that upgrade has left it. */

import type { UpgradeEvent } from '../../../model/event/fault.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { markedPart } from '../../../source/parts/redis-service.ts';
import { operatorsIn, serverWorkloads } from '../../../source/parts/workloads.ts';
import type { ClientSource, PreparedUpgrade, Setup } from '../../../source/setup.ts';
import { nameOf, objectsAfter } from '../../../source/upgrade/rollout.ts';
import { resized } from '../../../topology/resize.ts';
import type { Expectation } from '../../../topology/topology.ts';
import type { TopologyContext } from '../../context.ts';
import { changesPassword } from '../../setup/upgrade/prepare-upgrade.ts';

/** What is known of an upgrade before it is applied. */
export function upgradeEvent(
  setup: Setup,
  upgrade: PreparedUpgrade,
  faultId: string,
): Omit<UpgradeEvent, 'refusal'> {
  const { changes, restarted, notRestarted = [], resize, hidden } = upgrade;
  const newPassword = changesPassword(setup, upgrade);
  return {
    kind: 'rollout',
    faultId,
    changes,
    restarted,
    notRestarted,
    resize,
    newPassword,
    ...(hidden && { hidden }),
  };
}

/** The last upgrade that was accepted; null before the first. */
export function appliedUpgrade({
  recorder,
}: Pick<TopologyContext, 'recorder'>): UpgradeEvent | null {
  const event = recorder.events.findLast((one) => one.kind === 'rollout' && one.refusal === null);
  return event?.kind === 'rollout' ? event : null;
}

/** What must hold now: the state before the first fault, with the new set-up's replica counts. */
export function currentExpectation(context: TopologyContext, initial: Expectation): Expectation {
  return resized(context.topology, initial, appliedUpgrade(context)?.resize);
}

/** The objects that are deployed now. Those that an upgrade dropped stay, unless Helm deleted them. */
export function currentObjects(context: TopologyContext): readonly KubeObject[] {
  const { objects, upgrade } = context.setup;
  const live = upgrade?.byOperator && context.state.upgradedObjects;
  if (live)
    return objectsAfter(objects, { objects: live.filter(({ kind }) => kind === 'Service') });
  return upgrade && appliedUpgrade(context) ? objectsAfter(objects, upgrade) : objects;
}

/** The servers' password, which is the new set-up's once that is applied. */
export function currentPassword(context: TopologyContext): string | null {
  const { password, upgrade } = context.setup;
  return upgrade && appliedUpgrade(context) ? upgrade.password : password;
}

/** The clients' settings after an upgrade; undefined before one. An operator's Services are the live ones. */
export function upgradedClientSource(context: TopologyContext): ClientSource | undefined {
  const { upgrade, clientSource: old } = context.setup;
  if (!appliedUpgrade(context)) return undefined;
  if (!upgrade?.byOperator || !old) return upgrade?.clientSource;
  const ours = new Set(context.setup.applied.map(nameOf));
  const objects = (context.state.upgradedObjects ?? []).filter(
    (one) => !ours.has(nameOf(one)) && !markedPart(one),
  );
  const { redis } = serverWorkloads(
    objects,
    context.plan.setup.selector,
    operatorsIn(objects),
    context.plan.setup,
  );
  return { ...old, objects, redis, leftOut: upgrade.byOperator.next.leftOut };
}
