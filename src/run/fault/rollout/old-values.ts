import type { FirstStepEvent } from '../../../model/event/fault.ts';
import { asList } from '../../../model/json-value.ts';
import { workloadOf } from '../../../model/kube/pod.ts';
import { userWords } from '../../../source/login/credentials.ts';
import type { ServerValues, TopologyContext } from '../../context.ts';
import { type RedisServer, redisServers, sentinelServers } from '../../watch/world.ts';

/** These settings follow a pod's address or role, or hold the password, which is tried instead. */
const notCompared = /announce|^bind|^(replicaof|slaveof|requirepass|masterauth|primaryauth)$/;

/** The servers that reject the old or the new password, if the upgrade changes it. */
export async function rejectedPasswords(
  context: TopologyContext,
): Promise<FirstStepEvent['rejections']> {
  const { setup, observer } = context;
  const tryOn = (
    servers: readonly RedisServer[],
    field: 'password' | 'sentinelPassword',
    user: readonly string[],
  ) => {
    const passwords = { old: setup[field] ?? '', new: setup.upgrade?.[field] ?? '' };
    if (passwords.old === passwords.new) return [];
    return servers.flatMap(({ pod, address }) =>
      (['old', 'new'] as const).map(async (password) => {
        const argv = ['AUTH', ...user, passwords[password]];
        const reply = await observer.ask(address, argv, { auth: false });
        if (reply.ok || reply.error.class !== 'WRONGPASS') return [];
        return [{ pod, password, answer: reply.error.message.replace(/\.$/, '') }];
      }),
    );
  };
  const rejections = await Promise.all([
    ...tryOn(redisServers(context), 'password', userWords(setup.upgrade?.user)),
    ...tryOn(sentinelServers(context), 'sentinelPassword', userWords(setup.sentinelUser)),
  ]);
  return rejections.flat();
}

/** Reads what the servers run with before the second step restarts them. */
export async function rememberValues(context: TopologyContext): Promise<void> {
  context.state.valuesBeforeRestart = await readValues(context);
}

/** After the second step: records the names of the values that only the restart changed. */
export async function recordOldValues(context: TopologyContext, faultId: string): Promise<void> {
  const { recorder, state } = context;
  if (!recorder.events.some((one) => one.kind === 'first-step' && one.faultId === faultId)) return;
  const after = await readValues(context);
  for (const { pod, workload, values } of state.valuesBeforeRestart ?? []) {
    // The new pod of a Deployment has another name.
    const successor =
      after.find((one) => one.pod === pod) ?? after.find((one) => one.workload === workload);
    const names = [...values]
      .filter(([name, value]) => (successor?.values.get(name) ?? value) !== value)
      .map(([name]) => name);
    if (names.length > 0)
      recorder.record({ kind: 'old-values', faultId, pod, names: names.sort() });
  }
}

function readValues(context: TopologyContext): Promise<readonly ServerValues[]> {
  const { observer, recorder, setup, signal } = context;
  return Promise.all(
    redisServers(context).map(async ({ pod, uid, address }) => {
      const state = recorder.world.pods.get(uid)?.pod;
      const answer = await observer.ask(address, ['CONFIG', 'GET', '*']);
      const words = answer.ok ? asList(answer.reply).map(String) : [];
      const values = new Map<string, string>();
      for (const [index, name] of words.entries()) {
        if (index % 2 === 0 && !notCompared.test(name)) values.set(name, words[index + 1] ?? '');
      }
      // Only a warning depends on the answer, so its absence must not end the run.
      const greeting = setup.tls ? await observer.greet(address).catch(() => null) : null;
      signal.throwIfAborted();
      if (greeting?.fingerprint) values.set('certificate', greeting.fingerprint);
      return { pod, workload: (state && workloadOf(state)) ?? pod, values };
    }),
  );
}
