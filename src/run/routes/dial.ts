/** Tries one address as a client would. Only a pod or a Service of this Redis is ever dialled. */

import type { RouteTry } from '../../model/application/routes.ts';
import { workloadNameOf } from '../../model/application/workload.ts';
import type { PodState } from '../../model/kube/pod.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import { authorityOf } from '../../redis/address.ts';
import {
  loginCommands,
  masterQuestion,
  roleQuestion,
  routeKeyOf,
  testCommand,
} from '../../redis/client-commands.ts';
import { roleInHello } from '../../redis/info.ts';
import { needlessPassword } from '../../redis/open-connection.ts';
import { isServerWord } from '../../redis/outcome.ts';
import { isUnavailable } from '../../redis/run-keys.ts';
import { livePods, liveServerPods, type WorldState } from '../../topology/state.ts';
import type { ObserverQuestions } from '../watch/observer-questions.ts';

export interface DialLogin {
  /** The arguments of AUTH; empty for none. */
  readonly words: readonly string[];
  /** The run's own login stands in for the client's. */
  readonly isAssumed: boolean;
}

/** All that decides a try, so that equal ones are made once. It holds passwords. */
export interface Dial {
  readonly service: string;
  readonly pod: string | null;
  readonly port: number;
  /** The client may mean the Sentinel at the same host, so only the host is judged. */
  readonly isPortGuessed?: true;
  /** `KIND/NAME` of the proxy behind the Service. */
  readonly proxy: string | null;
  /** Null when no server is known to listen on the port. */
  readonly listener: 'data' | 'sentinel' | null;
  readonly login: DialLogin;
  /** Null for a plain client. */
  readonly sentinel: {
    readonly master: string | null;
    readonly login: DialLogin;
  } | null;
  /** The servers' namespace, if the client looks short names up in another. */
  readonly remoteNamespace: string | null;
  readonly database: number;
  /** True: as the observer connects. False: without TLS. Null: whichever the port speaks. */
  readonly tls: boolean | null;
}

export interface DialContext {
  readonly observer: Pick<ObserverQuestions, 'askAll'>;
  readonly world: WorldState;
  readonly runId: string;
  readonly isCluster: boolean;
}

/** A proxy may take its servers in turn, so one write shows too little. */
const proxyConnections = 5;
const timeoutMs = 2000;
/** Redis checks the command before the key, so a denied key shows that the user may write. */
const deniedCommand = /^NOPERM .* to run the /;

/** @throws InfrastructureError when the observer does not answer */
export async function tryDial(context: DialContext, dial: Dial): Promise<RouteTry> {
  const { service, pod, port } = dial;
  const pods = podsBehind(context.world, dial);
  if (pods === null)
    return { outcome: 'unread', text: `Service ${service} also leads to other pods` };
  const ip = pods[0]?.ips[0];
  if (ip === undefined) {
    const what = pod === null ? 'has no ready endpoint' : 'does not list that pod';
    return { outcome: 'unreachable', text: `Service ${service} ${what}` };
  }
  if (dial.isPortGuessed) {
    const text = `its settings name a master but no port, and Service ${service} leads to both a server and a Sentinel; a port in the address would decide`;
    return { outcome: 'unread', text };
  }
  const address = authorityOf({ host: pod === null ? service : ip, port });
  const attempt = (tls: boolean) => tryAddress(context, { ...dial, tls }, address, pods);
  const first = await attempt(dial.tls ?? true);
  if (dial.tls !== null) return first;
  if (first.outcome !== 'unreachable') return { ...first, isTlsAssumed: true };
  // A password goes without TLS only to a port that has answered without it.
  const [ping] = await context.observer.askAll(address, [['PING']], { tls: false, timeoutMs });
  const isPlain = ping && (ping.ok || isServerWord(ping.error.class));
  return isPlain ? attempt(false) : first;
}

/** The ready pods at an address; null if the Service also leads to pods that are not of this Redis. */
export function podsBehind(world: WorldState, dial: Dial): readonly PodState[] | null {
  const { service, pod, proxy } = dial;
  const own = proxy
    ? [...world.pods.values()].map((one) => one.pod).filter((one) => workloadNameOf(one) === proxy)
    : liveServerPods(world);
  const listed = (world.endpoints.get(service) ?? [])
    .map((ip) => own.find(({ ips }) => ips.includes(ip)))
    .filter((one) => pod === null || one?.name === pod);
  return listed.every((one) => one !== undefined) ? listed : null;
}

export function monitoredMaster({ sentinels }: WorldState): string {
  return [...sentinels.values()].flatMap((one) => one.sentinel?.masters ?? [])[0]?.name ?? '';
}

/** SERVICE.NAMESPACE resolves everywhere, and SERVICE or POD.SERVICE only in its own namespace. */
function isUnresolvable(
  { endpoints }: WorldState,
  { remoteNamespace }: Dial,
  host: string,
): boolean {
  const [, second, third] = host.split('.');
  if (remoteNamespace === null || second === remoteNamespace) return false;
  return !third && endpoints.has(second ?? host);
}

function unresolved(announcement: string): RouteTry {
  const text = `${announcement}, which does not resolve in the client's namespace`;
  return { outcome: 'unreachable', text };
}

async function tryAddress(
  context: DialContext,
  dial: Dial,
  address: string,
  pods: readonly PodState[],
): Promise<RouteTry> {
  if (dial.sentinel) return trySentinel(context, dial, dial.sentinel, address);
  if (dial.listener === 'data') return tryServers(context, dial, address, pods);
  for (let count = 1; ; count++) {
    const tried = await tryServers(context, dial, address, []);
    if (tried.outcome !== 'master' || count === proxyConnections) return tried;
  }
}

async function trySentinel(
  context: DialContext,
  dial: Dial,
  { master, login }: NonNullable<Dial['sentinel']>,
  address: string,
): Promise<RouteTry> {
  const { world } = context;
  const question = masterQuestion(master ?? monitoredMaster(world));
  const sent = await send(context, { ...dial, login, database: 0 }, address, question);
  if ('outcome' in sent) return sent;
  const { reply } = sent;
  if (!reply.ok) return { outcome: 'refused', text: answerText({ ...dial, login }, reply) };
  if (!Array.isArray(reply.reply))
    return { outcome: 'refused', text: 'the Sentinels monitor no master of that name' };
  // An announced address may lie outside the run, so the login goes to the pod itself.
  const host = String(reply.reply[0]);
  if (isUnresolvable(world, dial, host)) return unresolved(`the Sentinels announce ${host}`);
  const masters = livePods(world).filter((one) => roleOf(world, one) === 'master');
  const pod =
    livePods(world).find(({ name, ips }) => ips.includes(host) || host.split('.')[0] === name) ??
    (masters.length === 1 ? masters[0] : undefined);
  const view = pod && world.views.get(pod.uid);
  if (!view) return { outcome: 'unread', text: 'the Sentinels name no pod of this run' };
  // The observer's port of that pod has TLS if the set-up has.
  const direct = { ...dial, listener: 'data', tls: true } as const;
  const tried = await tryServers(context, direct, view.address, [pod]);
  return {
    ...(login.isAssumed && { login: 'assumed' }),
    ...(master === null && { isMasterAssumed: true }),
    ...tried,
  };
}

/** @param pods the servers behind the address; without any, the reply alone decides */
async function tryServers(
  context: DialContext,
  dial: Dial,
  address: string,
  pods: readonly PodState[],
): Promise<RouteTry> {
  const { world, runId, isCluster } = context;
  const servers = isCluster ? [] : pods.filter(({ uid }) => world.views.has(uid));
  const replicas = servers.filter((one) => roleOf(world, one) === 'slave').map(({ name }) => name);
  const command = testCommand(routeKeyOf(runId), replicas.length === 0);
  const sent = await send(context, dial, address, command);
  if ('outcome' in sent) return sent;
  const { reply, ...note } = sent;
  if (!reply.ok) {
    const { class: word, message } = reply.error;
    const text = answerText(dial, reply);
    if (dial.listener === 'sentinel')
      return { outcome: 'refused', text: `the port leads to Sentinels, and ${text}` };
    if (word === 'READONLY') return { ...note, outcome: 'replica', text };
    if (!isUnavailable(message) && word !== 'MOVED' && word !== 'ASK')
      return { outcome: 'server-error', text };
    if (!isCluster && servers.length === 0) {
      // The user may not write the run's key, so the server behind the proxy is asked for its role.
      const hello = word === 'NOPERM' && (await send(context, dial, address, roleQuestion));
      const role = hello && 'reply' in hello && hello.reply.ok && roleInHello(hello.reply.reply);
      if (role === 'replica')
        return { ...note, outcome: 'replica', text: `Service ${dial.service} leads to a replica` };
      if (role !== 'master') return { outcome: 'unread', text };
    }
  }
  if (isCluster && dial.listener === 'data' && (await isDeniedSlots(context, dial, address)))
    return { outcome: 'refused', text: 'its ACL user may not ask the cluster for its slots' };
  const announced = pods
    .flatMap(({ uid }) => world.views.get(uid)?.server?.slots ?? [])
    .flatMap(({ nodes }) => nodes[0]?.ip ?? [])
    .find((host) => isUnresolvable(world, dial, host));
  if (announced) return unresolved(`the cluster announces ${announced}`);
  const leads = `Service ${dial.service} leads to`;
  if (replicas.length > 0) {
    const isMixed = replicas.length < servers.length;
    const text = `${leads} ${isMixed ? 'the master and to ' : ''}${replicas.length > 1 ? 'replicas' : 'replica'} ${replicas.toSorted().join(', ')}, where a write gets READONLY`;
    return { ...note, outcome: isMixed ? 'mixed' : 'replica', text };
  }
  const silent = servers.find((one) => roleOf(world, one) === undefined);
  const isRedirected = !reply.ok && ['MOVED', 'ASK'].includes(reply.error.class);
  const needsClusterClient = isRedirected || (isCluster && dial.listener === 'data');
  return silent
    ? { outcome: 'unobserved', text: `${silent.name} did not tell its role` }
    : {
        ...note,
        ...(needsClusterClient && { needsClusterClient }),
        outcome: 'master',
        text: `${leads} ${isCluster ? 'the cluster' : 'the master'}`,
      };
}

/** Libraries differ in how they ask for the slots, but none works without an answer. */
async function isDeniedSlots(context: DialContext, dial: Dial, address: string): Promise<boolean> {
  if (dial.login.isAssumed || dial.login.words.length < 2) return false;
  for (const question of ['SLOTS', 'NODES', 'SHARDS']) {
    const sent = await send(context, dial, address, ['CLUSTER', question]);
    if ('outcome' in sent || sent.reply.ok || !deniedCommand.test(sent.reply.error.message))
      return false;
  }
  return true;
}

/** Gives Redis's reply to the command, or else what ended the try before it. */
async function send(
  { observer }: DialContext,
  dial: Dial,
  address: string,
  command: readonly string[],
): Promise<RouteTry | ({ readonly reply: AskReply } & Pick<RouteTry, 'login'>)> {
  const { words, isAssumed } = dial.login;
  const argvs = [...loginCommands(words, dial.database), command];
  // Libraries differ in which login they send to a Sentinel that has none in the settings.
  const auth = command[0] === 'SENTINEL' && words.length === 0;
  const options = { auth, kind: 'sentinel', tls: dial.tls !== false, timeoutMs } as const;
  const replies = await observer.askAll(address, argvs, options);
  let login: RouteTry['login'] = isAssumed ? 'assumed' : undefined;
  for (const [at, reply] of replies.entries()) {
    if (reply.ok) continue;
    const { class: word, message } = reply.error;
    const [name] = argvs[at] ?? [];
    const text = answerText(dial, reply);
    if (!isServerWord(word))
      return { outcome: 'unreachable', text: `Service ${dial.service} gives no answer (${word})` };
    if (needlessPassword.test(message)) login ??= 'needless';
    else if (name === 'DEL' && deniedCommand.test(message)) login ??= 'limited';
    else if (message.startsWith('ERR max number')) return { outcome: 'server-error', text };
    else if (name === 'AUTH' || word === 'NOAUTH')
      return {
        outcome: isAssumed || words.length === 0 ? 'unread' : 'refused',
        text,
        login: 'refused',
      };
    else if (name === 'SELECT' && word === 'ERR') return { outcome: 'refused', text };
  }
  const reply = replies.at(-1);
  return reply
    ? { reply, ...(login && { login }) }
    : { outcome: 'unobserved', text: 'the observer gave no reply' };
}

/** Redis repeats the arguments of a command that it does not know, and a proxy may repeat anything. */
function answerText({ service, login }: Dial, { error }: AskReply & { ok: false }): string {
  const message = error.message.replace(/, with args.*|\.$/s, '');
  const password = login.words.at(-1);
  return `Service ${service} answers ${password && message.includes(password) ? error.class : message}`;
}

function roleOf({ views }: WorldState, { uid }: PodState): string | undefined {
  return views.get(uid)?.server?.replication.role;
}
