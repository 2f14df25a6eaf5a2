import { KubeApiError } from '../../kube/client/errors.ts';
import { ForeignObjectError, InfrastructureError, UsageError } from '../../model/errors.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import type { Choice, Fault, Rollout } from '../fault.ts';
import { sentinelTargets } from '../sentinel-targets.ts';
import { everyServer } from '../targets.ts';
import { isRestartable, rollingRestart, withRestartAnnotation } from './rolling-restart.ts';

/** The API server refused the new set-up. This is a finding, and the message is the server's. */
export class UpgradeRefused extends Error {
  override readonly name = 'UpgradeRefused';
}

/**
 * Applies another set-up over the running one, as `kubectl apply` or Helm does. It is not undone, because
 * the old release may not be able to read what the new one wrote; so it runs only on a set-up that
 * the run created.
 */
export const upgrade: Fault = {
  ...rollingRestart,
  name: 'upgrade',
  irreversible: true,
  rollsTo: 'to-setup',
  victimWas: 'upgraded',
  summary:
    'Rolls out another set-up (--to-manifests, --to-chart, --to-values, --to-set) over the running one',
  unmetRequirement: () => null, // what rolls is checked when both set-ups are compared
  choose: replacedServers,
  async inject({ provider, rollout, workloads, companions = [], faultId, signal }) {
    const running = [...workloads, ...companions.filter(isRestartable)];
    const objects = rolledOut(required(rollout), running, faultId);
    await (rollout?.rollOut?.(objects) ?? provider.apply(objects, signal)).catch(throwAsRefusal);
    return [];
  },
};

/**
 * The objects to apply. `running` are the servers' workloads as earlier faults left them: one that
 * must not roll keeps its pod template, which may have their restart annotation.
 */
export function rolledOut(
  { objects, rolled, rolledOthers }: Rollout,
  running: readonly KubeObject[],
  faultId: string,
): readonly KubeObject[] {
  return objects.map((object) => {
    const isIt = ({ kind, metadata }: KubeObject) =>
      kind === object.kind && metadata.name === object.metadata.name;
    if (rolled.some(isIt) || rolledOthers.some(isIt)) return withRestartAnnotation(object, faultId);
    const template = asMap(running.find(isIt)?.spec).template;
    return template ? { ...object, spec: { ...asMap(object.spec), template } } : object;
  });
}

/** The servers and Sentinels whose pods the rollout replaces or removes. */
function replacedServers(choice: Choice): readonly FaultTarget[] {
  const { rolled, resize, byOperator } = required(choice.rollout);
  const servers = everyServer(choice, 'upgrade');
  const sentinels = sentinelTargets(choice.world).filter(
    ({ uid }) => !servers.some((server) => server.uid === uid),
  );
  return [...servers, ...sentinels].filter(({ uid, pod: name }) => {
    const pod = choice.world.pods.get(uid)?.pod;
    const isRolled = pod && rolled.some(({ metadata }) => metadata.name === workloadOf(pod));
    return byOperator || isRolled || resize.removed.includes(name);
  });
}

/** Throws the error of a rollout again, as an UpgradeRefused if it is one. */
export function throwAsRefusal(error: unknown): never {
  throw isRefusal(error) ? new UpgradeRefused(error.message, { cause: error }) : error;
}

/** Whether the error blames the objects (validation, admission, quota) and not us or the cluster. */
function isRefusal(error: unknown): error is Error {
  if (error instanceof UsageError) return !(error instanceof ForeignObjectError);
  const byAdmission = /denied (the )?request|exceeded quota|failed quota|violates PodSecurity/;
  return error instanceof KubeApiError && byAdmission.test(error.detail);
}

function required(rollout: Rollout | undefined): Rollout {
  if (rollout) return rollout;
  throw new InfrastructureError('upgrade: no set-up to roll out was prepared');
}
