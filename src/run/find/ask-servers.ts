import { containersIn } from '../../kube/resolved/containers.ts';
import { describeError, UsageError } from '../../model/errors.ts';
import { type PodState, workloadOf } from '../../model/kube/pod.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import { authorityOf } from '../../redis/address.ts';
import { serversIn } from '../../source/parts/redis-service.ts';
import { declaredPorts, sentinelPort } from '../../source/server/signs.ts';
import { podUidOf } from '../../topology/state.ts';
import type { ObservedContext } from '../context.ts';
import { listeningPorts } from '../setup/start/listening.ts';
import {
  type RedisServer,
  redisServers,
  sentinelOf,
  sentinelServers,
  serverOf,
} from '../watch/world.ts';

/**
 * A starting server refuses connections for a moment. If it still does after this time, it may
 * listen on another port, µs.
 */
const refusalGraceUs = 3_000_000;
/** At most this many ports of a pod are tried; a pod with more is not a Redis server. */
const maxPorts = 8;

/**
 * Searches for servers and Sentinels that refuse connections on the port from the manifests. It tries
 * every port that their container declares or on which their pod listens, and uses the one that
 * answers like that kind of server. Call the returned function repeatedly; it searches every 3 s.
 */
export function probeOtherPorts(context: ObservedContext): () => Promise<void> {
  const { recorder, setup, clock } = context;
  const refusedSince = new Map<string, number>();
  async function search(server: RedisServer, kind: Kind): Promise<void> {
    const { world } = recorder;
    const [views, ports] =
      kind === 'data' ? [world.views, setup.redisPorts] : [world.sentinels, setup.sentinelPorts];
    const [view, pod] = [views.get(server.uid), world.pods.get(podUidOf(server.uid))?.pod];
    const refuses = view?.status === 'unreachable' && view.error === 'ECONNREFUSED';
    if (!pod || !refuses || view.address !== server.address) {
      refusedSince.delete(server.uid);
      return;
    }
    const sinceUs = refusedSince.get(server.uid) ?? clock.nowUs();
    refusedSince.set(server.uid, sinceUs);
    if (clock.nowUs() - sinceUs < refusalGraceUs) return;
    refusedSince.set(server.uid, clock.nowUs());
    const port = await answeringPort(context, pod, server, kind);
    if (port === null) return;
    // If another server answers where this one was expected, each has its own port.
    const worksElsewhere = [...views.values()].some(
      ({ uid, status, address }) =>
        uid !== server.uid && status === 'ok' && address.endsWith(`:${server.port}`),
    );
    ports.set(`${worksElsewhere ? pod.name : workloadOf(pod)}/${server.container}`, port);
    const text = `${pod.name} answers as a ${kind === 'data' ? 'Redis server' : 'Sentinel'} on port ${port}; nothing listens on ${server.port}, where it was expected`;
    recorder.record({ kind: 'note', text });
    context.progress.say(text);
  }
  return async () => {
    for (const server of redisServers(context)) await search(server, 'data');
    for (const server of sentinelServers(context)) await search(server, 'sentinel');
  };
}

type Kind = 'data' | 'sentinel';

/**
 * The port of the pod, other than the one already tried, that answers like this kind of server; null
 * when there is none or more than one.
 */
async function answeringPort(
  context: ObservedContext,
  pod: PodState,
  server: RedisServer,
  kind: Kind,
): Promise<number | null> {
  const { setup, observer } = context;
  const open = (await listeningPorts(context, server))?.open ?? [];
  if (open.includes(server.port)) return null;
  const declared = setup.objects
    .filter(({ metadata }) => metadata.name === workloadOf(pod))
    .flatMap(containersIn)
    .flatMap(({ name, spec }) => (name === server.container ? declaredPorts(spec) : []));
  // Both kinds ask for a login in the same words.
  const other = kind === 'data' ? sentinelOf(pod, setup) : serverOf(pod, setup.redisPorts);
  const ports = [...new Set([...declared, ...open])]
    .filter((port) => port !== other?.port && port !== server.port)
    .slice(0, maxPorts);
  const answers = await Promise.all(
    ports.map((port) => observer.ask(authorityOf({ host: server.ip, port }), ['INFO', 'server'])),
  );
  const [only, ...others] = ports.filter((_, at) => answersAs(kind, answers[at]));
  return only !== undefined && others.length === 0 ? only : null;
}

/** Recognises the INFO of Redis, Valkey and KeyDB, or a server that first requires a login. */
export function answersAs(kind: Kind, answer: AskReply | undefined): boolean {
  if (!answer?.ok) return answer?.error.class === 'NOAUTH';
  const info = String(answer.reply);
  const isSentinel = /^(redis|server)_mode:sentinel/m.test(info);
  return kind === 'data' ? /^redis_version:/m.test(info) && !isSentinel : isSentinel;
}

/** A network policy may drop the packets to a port that the manifests do not name. */
const sentinelProbeMs = 1000;

/**
 * Finds Sentinels that the manifests do not show, as when an image's own script starts one beside
 * the server. Asks the Sentinels' usual port of each server's pod once, without a password.
 * @returns whether it found any; the observer then polls them
 */
export async function findHiddenSentinels(context: ObservedContext): Promise<boolean> {
  const { recorder, setup, observer } = context;
  // On the node's network, the port may be another pod's.
  const usesHostNetwork = serversIn(setup.objects)
    .flatMap(containersIn)
    .some(({ pod }) => pod.hostNetwork);
  if (setup.shipped || setup.sentinelPorts.size > 0 || usesHostNetwork) return false;
  const asked = redisServers(context).filter(
    ({ uid, port }) =>
      port !== sentinelPort && recorder.world.views.get(uid)?.server?.clusterEnabled === false,
  );
  const options = { auth: false, timeoutMs: sentinelProbeMs };
  const answers = await Promise.all(
    asked.map(({ ip }) =>
      observer.ask(authorityOf({ host: ip, port: sentinelPort }), ['INFO', 'server'], options),
    ),
  );
  const found = asked.filter((_, at) => answersAs('sentinel', answers[at]));
  if (found.length === 0) return false;
  for (const { pod, uid, container } of found) {
    const state = recorder.world.pods.get(uid)?.pod;
    setup.sentinelPorts.set(`${state ? workloadOf(state) : pod}/${container}`, sentinelPort);
  }
  const text = `a Sentinel that the manifests do not show answers on port ${sentinelPort} of ${found.map(({ pod }) => pod).join(', ')}`;
  recorder.record({ kind: 'note', text });
  context.progress.say(text);
  return true;
}

/**
 * Refuses pods that were taken for servers but only forward connections. A fault there would hit no
 * server, and one server would count twice. CLIENT INFO `laddr` (Redis 6.2) shows where a
 * connection was accepted; for older servers, two pods report the same run_id.
 * @throws UsageError naming the pods and the flag for the selector
 */
export async function refuseProxies(context: ObservedContext): Promise<void> {
  const { recorder, setup, observer } = context;
  if (setup.shipped) return;
  const servers = await Promise.all(
    redisServers(context).map(async ({ pod, uid, address }) => {
      const answer = await observer.ask(address, ['CLIENT', 'INFO']).catch((error: unknown) => {
        context.signal.throwIfAborted();
        recorder.record({ kind: 'note', text: `CLIENT INFO of ${pod}: ${describeError(error)}` });
        return null;
      });
      const ips = recorder.world.pods.get(uid)?.pod.ips ?? [];
      const runId = recorder.world.views.get(uid)?.server?.runId ?? null;
      return { pod, ips, runId, localAddress: answer?.ok ? localAddressOf(answer.reply) : null };
    }),
  );
  const found = forwardingPods(servers);
  if (found.length === 0) return;
  throw new UsageError(
    `these looked like Redis servers, but are not: ${found.join('; ')}. Name the servers' pods with --selector KEY=VALUE`,
  );
}

/** What is known of the server that answers at a pod's address. */
interface ServerIdentity {
  readonly pod: string;
  readonly ips: readonly string[];
  readonly runId: string | null;
  /** The address at which the server itself took the connection; null when it does not say. */
  readonly localAddress: string | null;
}

/** Reads `laddr=10.0.0.1:6379`; IPv6 addresses come with or without brackets. */
export function localAddressOf(reply: unknown): string | null {
  const text = typeof reply === 'string' ? (/\bladdr=(\S+):\d+/.exec(reply)?.[1] ?? null) : null;
  return text === null ? null : text.replace(/^\[(.*)\]$/, '$1').replace(/^::ffff:/, '');
}

/**
 * One line for each pod that only forwards to another. A sidecar in the same pod forwards through
 * loopback; that is fine.
 */
export function forwardingPods(servers: readonly ServerIdentity[]): readonly string[] {
  const isOwn = ({ ips, localAddress: at }: ServerIdentity) =>
    at === null || ips.includes(at) || /^127\.|^::1$/.test(at);
  const forwarding = servers.filter((server) => !isOwn(server));
  const withoutAddress = servers.filter(
    (server) => server.localAddress === null && server.runId !== null,
  );
  const duplicates = withoutAddress.filter(({ runId, pod }) =>
    withoutAddress.some((other) => other.runId === runId && other.pod !== pod),
  );
  return [
    ...forwarding.map(
      ({ pod, ips, localAddress: at }) =>
        `${pod} (${ips[0]}) forwards connections to ${servers.find((other) => at !== null && other.ips.includes(at))?.pod ?? at}`,
    ),
    ...(duplicates.length > 0
      ? [`${duplicates.map(({ pod }) => pod).join(' and ')} answer as one server (run_id)`]
      : []),
  ];
}
