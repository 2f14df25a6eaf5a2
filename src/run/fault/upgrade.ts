import type { Fault, Hold, Injection } from '../../fault/fault.ts';
import { UpgradeRefused } from '../../fault/pods/upgrade.ts';
import { UsageError } from '../../model/errors.ts';
import type { LoginEvent, UpgradeEvent } from '../../model/event/fault.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import { resized } from '../../topology/resize.ts';
import type { Expectation } from '../../topology/topology.ts';
import { NoFaultTarget, SetupBroken, type TopologyContext } from '../context.ts';
import { nameOf } from '../setup/upgrade/rollout.ts';
import { type RedisServer, redisServers, sentinelServers } from '../watch/world.ts';

/**
 * Injects a fault. For an upgrade it also records what changes and what the API server answered.
 * @throws NoFaultTarget after a refusal, which ends the faults; the checker fails the run for it
 */
export async function injectAndRecordUpgrade(
  { setup, recorder, progress, installation }: TopologyContext,
  fault: Fault,
  injection: Injection,
): Promise<readonly Hold[]> {
  const { upgrade } = setup;
  if (fault.rollsTo !== 'to-setup' || !upgrade) return fault.inject(injection);
  const { changes, restarted, resize } = upgrade;
  const newPassword =
    upgrade.password !== setup.password || upgrade.sentinelPassword !== setup.sentinelPassword;
  const { faultId } = injection;
  const event = { kind: 'rollout', faultId, changes, restarted, resize, newPassword } as const;
  for (const change of changes) progress.say(change);
  try {
    const rollOut = installation?.upgrade;
    const holds = await fault.inject(
      rollOut ? { ...injection, rollout: { ...upgrade, rollOut } } : injection,
    );
    recorder.record({ ...event, refusal: null });
    if (restarted.length > 0) {
      progress.say(`no server's pod template changed: restarting ${restarted.join(', ')}`);
    }
    return holds;
  } catch (error) {
    if (error instanceof SetupBroken) {
      recorder.record({ ...event, refusal: error.message, hookFailed: true });
      throw new NoFaultTarget(`a Helm hook failed and stopped the upgrade: ${error.message}`);
    }
    if (!(error instanceof UpgradeRefused)) throw error;
    recorder.record({ ...event, refusal: error.message });
    throw new NoFaultTarget(
      `${installation?.upgrade ? 'Helm' : 'the API server'} refused the upgrade: ${error.message}`,
    );
  }
}

/** Waits for the end of this fault's `helm upgrade`, and records it if that fails after all. */
export async function awaitUpgradeEnd(
  context: Pick<TopologyContext, 'recorder' | 'installation'>,
  faultId: string,
): Promise<void> {
  const { installation, recorder } = context;
  const applied = appliedUpgrade(context);
  if (!installation?.upgrade || applied?.faultId !== faultId) return;
  await installation.finished().catch((error: unknown) => {
    if (!(error instanceof UsageError || error instanceof SetupBroken)) throw error;
    const { kind, changes, restarted, resize, newPassword } = applied;
    const refusal = error.message;
    recorder.record({ kind, faultId, changes, restarted, resize, newPassword, refusal });
  });
}

function appliedUpgrade({ recorder }: Pick<TopologyContext, 'recorder'>): UpgradeEvent | null {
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
  if (!upgrade || !appliedUpgrade(context)) return objects;
  const replaced = new Set([...upgrade.objects.map(nameOf), ...(upgrade.deleted ?? [])]);
  return [...objects.filter((object) => !replaced.has(nameOf(object))), ...upgrade.objects];
}

/** The servers' password, which is the new set-up's once that is applied. */
export function currentPassword(context: TopologyContext): string | null {
  const { password, upgrade } = context.setup;
  return upgrade && appliedUpgrade(context) ? upgrade.password : password;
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
  const user = setup.user === null ? [] : [setup.user];
  await Promise.all([
    ...(password === null || password === setup.password
      ? []
      : redisServers(context).map((server) => probe(server, server.pod, [...user, password]))),
    ...(sentinelPassword === null || sentinelPassword === setup.sentinelPassword
      ? []
      : sentinelServers(context).map((server) =>
          probe(server, `${server.pod}/${server.container}`, [sentinelPassword]),
        )),
  ]);
}

function loginResult(reply: AskReply): Pick<LoginEvent, 'accepted' | 'answer'> {
  if (reply.ok) return { accepted: true, answer: 'OK' };
  const { class: errorClass, message } = reply.error;
  return { accepted: errorClass === 'WRONGPASS' ? false : null, answer: message };
}
