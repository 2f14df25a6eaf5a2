/** The fault `upgrade` where an operator creates the servers: applies the change, and records its effect. */

import { operatorCycleMs } from '../../../expectations/green-within.ts';
import { rolledOut } from '../../../fault/pods/upgrade.ts';
import { isAtRest, type OwnedWorkload, outdatedPods } from '../../../kube/owned-workloads.ts';
import { podState } from '../../../kube/pod-state.ts';
import { isCustomResource } from '../../../kube/scope.ts';
import { formatMs } from '../../../model/duration.ts';
import { UnsuitableFaultError } from '../../../model/errors.ts';
import type { OperatorRollout } from '../../../model/event/fault.ts';
import { serverWorkloads } from '../../../source/parts/workloads.ts';
import { placesOf } from '../../../source/places.ts';
import type { OperatorChange } from '../../../source/step.ts';
import { changedObjects, rolloutOfStep } from '../../../source/upgrade/operator-rollout.ts';
import { podUidOf } from '../../../topology/state.ts';
import type { TopologyContext } from '../../context.ts';
import { readAllSettings } from '../../evidence/server-settings.ts';
import { listOwnedWorkloads } from '../../evidence/workload-digests.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import { listCreatedObjects } from '../../setup/steps/created-objects.ts';
import { operatorError } from '../../setup/steps/operator-logs.ts';
import { applyChangedStep } from '../../setup/steps/upgrade-steps.ts';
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
  const { end, actions, idleMs, workloads, resize, lastUs } = await followOperator(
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
    end,
    actions,
    idleMs,
    spared: spared.map(({ uid }) => uid),
    outdated: workloads.flatMap(outdatedPods).map(({ metadata }) => metadata.name),
    unready: workloads
      .filter((one) => !isAtRest(one))
      .map(({ name, pods }) => ({
        workload: name,
        pods: pods.map(podState).filter(({ ready }) => !ready),
      })),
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
  if (end === 'stalled') {
    recordOutcome(context, injected.id, {
      lastUs,
      stall: stallText(context, `no progress for ${formatMs(idleMs)}`),
    });
  }
}

/**
 * Returns a poll that ends the run when a changed resource takes the servers out of our pods' reach.
 * Only the operator knows which field is a port or a password, and the checks would blame the set-up.
 */
function watchAccess(
  { recorder }: TopologyContext,
  { steps }: OperatorChange,
  before: readonly OwnedWorkload[],
): (now: readonly OwnedWorkload[]) => void {
  if (!steps.some(({ old, next }) => changedObjects(old, next.objects).some(isCustomResource))) {
    return () => {};
  }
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
