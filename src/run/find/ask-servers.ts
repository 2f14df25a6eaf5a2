import { containersIn } from '../../kube/resolved/containers.ts';
import { describeError, UsageError } from '../../model/errors.ts';
import { type PodState, workloadOf } from '../../model/kube/pod.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import { authorityOf } from '../../redis/address.ts';
import { serversIn } from '../../source/parts/redis-service.ts';
import { sentinelPort } from '../../source/parts/server-container.ts';
import { livePods, type WorldState } from '../../topology/state.ts';
import type { ObservedContext } from '../context.ts';
import { listeningPorts } from '../setup/start/listening.ts';
import { type RedisServer, redisServers, sentinelOf, serverOf } from '../watch/world.ts';

/**
 * A starting server refuses connections for a moment. If it still does after this time, it may
 * listen on another port, µs.
 */
const refusalGraceUs = 3_000_000;
/** At most this many ports of a pod are tried; a pod with more is not a Redis server. */
const maxPorts = 8;

/**
 * Searches for servers that refuse connections on the port from the manifests. It tries every port
 * on which their pod listens and uses the one that answers like a Redis server. Call the returned
 * function repeatedly; it searches every 3 s.
 */
export function probeOtherPorts(context: ObservedContext): () => Promise<void> {
  const { recorder, setup, clock } = context;
  const refusedSince = new Map<string, number>();
  return async () => {
    for (const pod of livePods(recorder.world)) {
      const view = recorder.world.views.get(pod.uid);
      const server = serverOf(pod, setup.redisPorts);
      const refuses = view?.status === 'unreachable' && view.error === 'ECONNREFUSED';
      if (!refuses || server === null || view.address !== server.address) {
        refusedSince.delete(pod.uid);
        continue;
      }
      const sinceUs = refusedSince.get(pod.uid) ?? clock.nowUs();
      refusedSince.set(pod.uid, sinceUs);
      if (clock.nowUs() - sinceUs < refusalGraceUs) continue;
      refusedSince.set(pod.uid, clock.nowUs());
      const port = await answeringPort(context, pod, server);
      if (port === null) continue;
      const owner = portWorksElsewhere(recorder.world, server) ? pod.name : workloadOf(pod);
      setup.redisPorts.set(`${owner}/${server.container}`, port);
      const text = `${pod.name} answers as a Redis server on port ${port}; nothing listens on ${server.port}, where it was expected`;
      recorder.record({ kind: 'note', text });
      context.progress.say(text);
    }
  };
}

/**
 * Whether another server answers where this one was expected. Each server then has its own port,
 * such as 7000 plus its ordinal.
 */
function portWorksElsewhere({ views }: WorldState, { uid, port }: RedisServer): boolean {
  return [...views.values()].some(
    (view) => view.uid !== uid && view.status === 'ok' && view.address.endsWith(`:${port}`),
  );
}

/**
 * The port of the pod, other than the one already tried, that answers like a data server; null when
 * there is none or more than one.
 */
async function answeringPort(
  context: ObservedContext,
  pod: PodState,
  server: RedisServer,
): Promise<number | null> {
  const listening = await listeningPorts(context, server);
  if (listening === null || listening.open.includes(server.port)) return null;
  const sentinel = sentinelOf(pod, context.setup)?.port;
  const ports = listening.open.filter((port) => port !== sentinel).slice(0, maxPorts);
  const answers = await Promise.all(
    ports.map(async (port) => ({
      port,
      answer: await context.observer.ask(authorityOf({ host: server.ip, port }), [
        'INFO',
        'server',
      ]),
    })),
  );
  const [only, ...others] = answers.filter(({ answer }) => isDataServer(answer));
  return only !== undefined && others.length === 0 ? only.port : null;
}

/** Recognises the INFO of Redis, Valkey and KeyDB, or a server that first requires a login. */
export function isDataServer(answer: AskReply): boolean {
  if (!answer.ok) return answer.error.class === 'NOAUTH';
  const { reply } = answer;
  return (
    typeof reply === 'string' &&
    /^redis_version:/m.test(reply) &&
    !/^redis_mode:sentinel/m.test(reply)
  );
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
  const found = asked.filter((_, index) => {
    const answer = answers[index];
    return answer?.ok
      ? /^redis_mode:sentinel|^server_mode:sentinel/m.test(String(answer.reply))
      : answer?.error.class === 'NOAUTH';
  });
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
