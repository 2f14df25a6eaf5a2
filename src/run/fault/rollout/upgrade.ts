import type { Fault, Hold, Injection } from '../../../fault/fault.ts';
import { rolledOut, throwAsRefusal, UpgradeRefused } from '../../../fault/pods/upgrade.ts';
import { ForeignObjectError, UsageError } from '../../../model/errors.ts';
import { changesReplicaCount, type LoginEvent } from '../../../model/event/fault.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { AskReply } from '../../../pod/observer/observer-protocol.ts';
import { userWords } from '../../../source/login/credentials.ts';
import { firstStepOf, nameOf } from '../../../source/upgrade/rollout.ts';
import { NoFaultTarget, SetupBroken, type TopologyContext } from '../../context.ts';
import { allowingAll, loadPolicySelector } from '../../setup/harness/network-policies.ts';
import { removeObject } from '../../setup/upgrade/recreate.ts';
import { finishSync, startSync } from '../../setup/upgrade/sync.ts';
import { type RedisServer, redisServers, sentinelServers } from '../../watch/world.ts';
import { appliedUpgrade, upgradeEvent } from './applied-upgrade.ts';
import { awaitWave } from './await-wave.ts';
import { applyOperatorChange } from './operator-rollout.ts';

/**
 * Injects a fault. For an upgrade it also records what changes and what the API server answered.
 * @throws NoFaultTarget after a refusal, which ends the faults; the checker fails the run for it
 */
export async function injectAndRecordUpgrade(
  context: TopologyContext,
  fault: Fault,
  injection: Injection,
): Promise<readonly Hold[]> {
  const { setup, recorder, progress, installation } = context;
  const { upgrade } = setup;
  if (fault.rollsTo !== 'to-setup' || !upgrade) return fault.inject(injection);
  const { changes, restarted, resize } = upgrade;
  const event = upgradeEvent(setup, upgrade, injection.faultId);
  for (const change of changes) progress.say(change);
  // After an earlier upgrade every pod has the new values already.
  const inTwoSteps = (upgrade.deferred ?? []).length > 0 && appliedUpgrade(context) === null;
  const rollout = inTwoSteps ? firstStepOf(upgrade) : upgrade;
  await openLoadPolicies(context);
  try {
    if (upgrade.byOperator) {
      await applyOperatorChange(context, upgrade.byOperator, event.faultId).catch(throwAsRefusal);
      return [];
    }
    const rollOut = async (objects: readonly KubeObject[]) => {
      // Delete the removed objects first, so that no new pod can start with an object that is about
      // to disappear.
      const deleted = installation?.upgrade ? [] : (upgrade.deleted ?? []);
      for (const object of setup.objects.filter((one) => deleted.includes(nameOf(one))))
        await removeObject(context, object);
      await startSync(context, objects, (wave) => awaitWave(context, wave), installation?.upgrade);
    };
    const holds = await fault.inject({
      ...injection,
      rollout: { ...rollout, rollOut },
    });
    // Where no workload changes, only Helm's end shows that it has applied the release.
    const rolls = rollout.rolled.length + rollout.rolledOthers.length > 0;
    if (installation?.upgrade && inTwoSteps && !rolls && !changesReplicaCount(resize)) {
      await installation.finished().catch(throwAsRefusal);
    }
    recorder.record({ ...event, refusal: null, ...(inTwoSteps && { inTwoSteps }) });
    recorder.record({
      kind: 'places',
      upgraded: true,
      places: upgrade.places,
      servers: upgrade.servers,
      declared: upgrade.declared,
    });
    if (inTwoSteps) {
      progress.say(`step 1 of 2: as in production, nothing restarts ${restarted.join(', ')}`);
    } else if (restarted.length > 0) {
      progress.say(`restarting ${restarted.join(', ')}, whose pod template did not change`);
    }
    return holds;
  } catch (error) {
    if (error instanceof SetupBroken || error instanceof UpgradeRefused) {
      await closeLoadPolicies(context, false);
    }
    if (error instanceof SetupBroken) {
      recorder.record({ ...event, refusal: error.message, hookFailed: true });
      throw new NoFaultTarget(`a hook failed and stopped the upgrade: ${error.message}`);
    }
    if (!(error instanceof UpgradeRefused)) throw error;
    const byHelm = error.cause instanceof UsageError && error.cause.kind === 'refused-by-helm';
    recorder.record({ ...event, refusal: error.message, ...(byHelm && { byHelm }) });
    throw new NoFaultTarget(
      `${installation?.upgrade ? 'Helm' : 'the API server'} refused the upgrade: ${error.message}`,
    );
  }
}

/** Waits for the end of this fault's upgrade or for `isEnough`, and records it if Helm fails. */
export async function awaitUpgradeEnd(
  context: TopologyContext,
  faultId: string,
  isEnough?: () => Promise<boolean>,
): Promise<void> {
  const { installation, recorder } = context;
  const { upgrade } = context.setup;
  const applied = appliedUpgrade(context);
  if (!upgrade || upgrade.byOperator || applied?.faultId !== faultId) return;
  try {
    if (installation?.upgrade) await installation.finished(isEnough);
    const objects = rolledOut(applied.inTwoSteps ? firstStepOf(upgrade) : upgrade, [], faultId);
    await finishSync(context, objects, (wave) => awaitWave(context, wave), isEnough).catch(
      throwAsRefusal,
    );
  } catch (error) {
    const isFinding =
      error instanceof UsageError ||
      error instanceof UpgradeRefused ||
      error instanceof SetupBroken;
    if (!isFinding || error instanceof ForeignObjectError) throw error;
    const { kind, changes, restarted, resize, newPassword } = applied;
    const failure = {
      refusal: error.message,
      ...(error instanceof SetupBroken && { hookFailed: true as const }),
    };
    recorder.record({ kind, faultId, changes, restarted, resize, newPassword, ...failure });
    return closeLoadPolicies(context, false);
  }
  await closeLoadPolicies(context, true);
}

/**
 * Our policies for the load cannot change at the same moment as the user's. Those that come or go
 * allow everything meanwhile, so that they neither isolate a pod nor keep the load out.
 */
async function openLoadPolicies({ setup, provider, signal }: TopologyContext): Promise<void> {
  const { added = [], removed = [] } = setup.upgrade?.loadPolicies ?? {};
  const changing = [...added, ...removed];
  if (changing.length > 0) await provider.apply(changing.map(allowingAll), signal);
}

/**
 * Updates the load's NetworkPolicies after an upgrade. A failed apply leaves the user's policies
 * unknown, so both the added and the removed load policies are deleted.
 */
async function closeLoadPolicies(
  { setup, provider, signal }: TopologyContext,
  isApplied: boolean,
): Promise<void> {
  const { added = [], removed = [] } = setup.upgrade?.loadPolicies ?? {};
  const unwanted = isApplied ? removed : [...added, ...removed];
  if (isApplied && added.length > 0) await provider.apply(added, signal);
  if (unwanted.length > 0) await provider.remove(loadPolicySelector(unwanted), signal);
}

const maxLoginAttempts = 5;
const loginRetryMs = 200;

/**
 * Logs in to every server with the password that this fault introduced. Our pods try both
 * passwords, so nothing else would show a server that kept the old one.
 */
export async function probeNewPasswords(context: TopologyContext, faultId: string): Promise<void> {
  const { setup, observer, recorder, clock, signal } = context;
  const { upgrade } = setup;
  if (!upgrade || appliedUpgrade(context)?.faultId !== faultId) return;
  const probe = async ({ address }: RedisServer, pod: string, login: readonly string[]) => {
    for (let attempt = 1; ; attempt++) {
      const result = loginResult(await observer.ask(address, ['AUTH', ...login], { auth: false }));
      if (result.accepted !== null || attempt === maxLoginAttempts) {
        return recorder.record({ kind: 'login', faultId, pod, ...result });
      }
      await clock.sleep(loginRetryMs, signal);
    }
  };
  const { password, sentinelPassword } = upgrade;
  const [user, sentinelUser] = [userWords(upgrade.user), userWords(setup.sentinelUser)];
  await Promise.all([
    ...(password === null || password === setup.password
      ? []
      : redisServers(context).map((server) => probe(server, server.pod, [...user, password]))),
    ...(sentinelPassword === null || sentinelPassword === setup.sentinelPassword
      ? []
      : sentinelServers(context).map((server) =>
          probe(server, `${server.pod}/${server.container}`, [...sentinelUser, sentinelPassword]),
        )),
  ]);
}

function loginResult(reply: AskReply): Pick<LoginEvent, 'accepted' | 'answer'> {
  if (reply.ok) return { accepted: true, answer: 'OK' };
  const { class: errorClass, message } = reply.error;
  return { accepted: errorClass === 'WRONGPASS' ? false : null, answer: message };
}
