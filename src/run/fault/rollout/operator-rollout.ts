/** The fault `upgrade` where an operator creates the servers: applies the change, and records its effect. */

import { isDeepStrictEqual } from 'node:util';
import { operatorCycleMs } from '../../../expectations/green-within.ts';
import { rolledOut } from '../../../fault/pods/upgrade.ts';
import {
  isAtRest,
  type OwnedWorkload,
  operatorOwner,
  outdatedPods,
} from '../../../kube/owned-workloads.ts';
import { podState } from '../../../kube/pod-state.ts';
import { isCustomResource } from '../../../kube/scope.ts';
import { formatMs } from '../../../model/duration.ts';
import { UnsuitableFaultError } from '../../../model/errors.ts';
import type { OperatorRollout } from '../../../model/event/fault.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { isPodOf } from '../../../model/kube/pod.ts';
import { serversIn } from '../../../source/parts/redis-service.ts';
import { serverWorkloads } from '../../../source/parts/workloads.ts';
import { placesOf } from '../../../source/places.ts';
import type { Setup } from '../../../source/setup.ts';
import type { OperatorChange } from '../../../source/step.ts';
import { nameOf, readsAny, unreadSettings } from '../../../source/upgrade/rollout.ts';
import { podUidOf } from '../../../topology/state.ts';
import type { TopologyContext } from '../../context.ts';
import { readAllSettings } from '../../evidence/server-settings.ts';
import { listOwnedWorkloads } from '../../evidence/workload-digests.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import { among } from '../../setup/chart/release-steps.ts';
import { listCreatedObjects } from '../../setup/steps/created-objects.ts';
import { operatorError } from '../../setup/steps/operator-logs.ts';
import { applyChangedStep } from '../../setup/steps/upgrade-steps.ts';
import { changedObjects, rolloutOfStep } from '../../setup/upgrade/operator-change.ts';
import { refuseChangedPorts } from '../../setup/upgrade/prepare-upgrade.ts';
import { recoveryTimeoutMs } from '../../watch/fault-timing.ts';
import { upgradeEvent } from './applied-upgrade.ts';
import { recordGonePods, recordOutcome, stallText } from './await-rollout.ts';
import { followOperator } from './follow-operator.ts';
import { awaitReplacedWorkloads } from './upgrade-workloads.ts';

/** A starting server may refuse every login until the operator has given it its users. */
const maxRefusalMs = operatorCycleMs;

/** Upgrades the steps in their order, so that a new operator runs before it gets a new resource. */
export async function applyOperatorChange(
  context: TopologyContext,
  { steps }: OperatorChange,
  faultId: string,
): Promise<void> {
  const [workloads, settings] = await Promise.all([
    listOwnedWorkloads(context),
    readAllSettings(context),
  ]);
  context.state.beforeOperator = { workloads, settings };
  for (const step of steps) {
    const rollout = rolloutOfStep(step);
    await applyChangedStep(context, step, rolledOut(rollout, [], faultId));
    await awaitReplacedWorkloads(context, faultId, rollout.rolledOthers);
  }
}

/** Waits for the operator. The upgrade is recorded only then, because only then is its effect known. */
export async function awaitOperatorRollout(
  context: TopologyContext,
  injected: InjectedFault,
): Promise<void> {
  const { setup, recorder, topology, state } = context;
  const { upgrade } = setup;
  if (!upgrade?.byOperator || !state.beforeOperator) throw new Error('no change was applied');
  const before = { ...state.beforeOperator, expectation: topology.expect(injected.before) };
  const refuseLostAccess = watchAccess(context, upgrade.byOperator, before.workloads);
  let spared = injected.targets;
  const { workloads, resize, lastUs, ...followed } = await followOperator(
    context,
    before,
    recoveryTimeoutMs(context, injected),
    (now) => {
      spared = recordGonePods(context, injected, spared);
      refuseLostAccess(now);
    },
  );
  state.upgradedObjects = await listCreatedObjects(context);
  const operator: OperatorRollout = {
    ...followed,
    spared: spared.map(({ uid }) => uid),
    outdated: workloads.flatMap(outdatedPods).map(({ metadata }) => metadata.name),
    unready: workloads
      .filter((one) => !isAtRest(one))
      .map(({ name, pods }) => ({
        workload: name,
        pods: pods.map(podState).filter(({ ready }) => !ready),
      })),
    removed: changesResource(upgrade.byOperator)
      ? removedServices(setup, state.upgradedObjects)
      : [],
    undecided: unloadedFiles(context, spared, state.upgradedObjects),
    error: await operatorError(context),
  };
  recorder.record({
    ...upgradeEvent(setup, upgrade, injected.id),
    refusal: null,
    resize,
    operator,
  });
  const places = placesOf({ ...setup, before: upgrade.byOperator.next.objects });
  recorder.record({
    kind: 'places',
    upgraded: true,
    places,
    servers: [],
    declared: upgrade.declared,
  });
  if (followed.end === 'stalled') {
    recordOutcome(context, injected.id, {
      lastUs,
      stall: stallText(context, `no progress for ${formatMs(followed.idleMs)}`),
    });
  }
}

function changesResource({ steps }: OperatorChange): boolean {
  return steps.some(({ old, next }) => changedObjects(old, next.objects).some(isCustomResource));
}

function removedServices({ objects }: Setup, live: readonly KubeObject[]): readonly string[] {
  return objects
    .filter(
      (one) => one.kind === 'Service' && operatorOwner(one) && among(live, [one]).length === 0,
    )
    .map(({ metadata }) => metadata.name);
}

/** A server that keeps running has not read its changed files. Only a fresh install starts with them. */
function unloadedFiles(
  { setup, recorder }: TopologyContext,
  spared: InjectedFault['targets'],
  live: readonly KubeObject[],
): readonly string[] {
  const pods = spared.flatMap(({ uid }) => recorder.world.pods.get(uid)?.pod ?? []);
  const running = serversIn(setup.objects).filter((one) => pods.some((pod) => isPodOf(one, pod)));
  if (running.length === 0) return [];
  const hasFreshInstall = recorder.events.some(({ kind }) => kind === 'fresh-install');
  const untried = (hasFreshInstall ? [] : setup.objects)
    .filter((one) => one.kind === 'ConfigMap' && !operatorOwner(one))
    .filter((one) => !isDeepStrictEqual(one.data, among(live, [one])[0]?.data))
    .map(nameOf)
    .filter((name) => running.some((workload) => readsAny(workload, [name])))
    .map(
      (name) =>
        `whether the servers start with the changed ${name}, because the operator did not restart them`,
    );
  return [...untried, ...unreadSettings(live, setup.objects)];
}

/**
 * Returns a poll that ends the run when a changed resource takes the servers out of our pods' reach.
 * Only the operator knows which field is a port or a password, and the checks would blame the set-up.
 */
function watchAccess(
  { recorder }: TopologyContext,
  change: OperatorChange,
  before: readonly OwnedWorkload[],
): (now: readonly OwnedWorkload[]) => void {
  if (!changesResource(change)) return () => {};
  const portsOf = (workloads: readonly OwnedWorkload[]) =>
    serverWorkloads(
      workloads.flatMap(({ object }) => object ?? []),
      null,
    );
  const oldPorts = portsOf(before);
  let acceptedUs = recorder.nowUs();
  return (now) => {
    refuseChangedPorts(oldPorts, portsOf(now));
    const { views, pods } = recorder.world;
    const refusing = [...views.values()].find(
      ({ uid, status }) => status === 'refused' && pods.get(podUidOf(uid))?.pod.ready,
    );
    if (!refusing) acceptedUs = recorder.nowUs();
    else if (recorder.nowUs() - acceptedUs >= maxRefusalMs * 1000) {
      throw new UnsuitableFaultError(
        `fault upgrade follows a new password only in the same Secret, and after the change ${refusing.pod} refuses the old login`,
      );
    }
  };
}
