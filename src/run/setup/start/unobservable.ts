import { InfrastructureError } from '../../../model/errors.ts';
import type { PodState } from '../../../model/pod.ts';
import { gotSentinel } from '../../../pod/observer/server-view.ts';
import { tlsTrouble } from '../../../redis/tls.ts';
import { unseenViolation } from '../../../topology/presence.ts';
import { livePods } from '../../../topology/state.ts';
import { type ObservedContext, type RunContext, SetupBroken } from '../../context.ts';
import { type RedisServer, serverOf } from '../../watch/world.ts';
import { leadsToServers, serversIn } from '../servers/redis-service.ts';
import { sentinelPort } from '../servers/server-container.ts';
import { listeningPorts } from './listening.ts';

/** Answers of a server that wants another login, or none. */
const loginWords = /^(NOAUTH|WRONGPASS|NOPERM)\b/;

/**
 * What the servers answer when all of them refuse our login; null when one accepts it. If only some
 * refuse, the set-up is inconsistent, which is for the checks.
 */
function loginRefused({ recorder }: Pick<RunContext, 'recorder'>): string | null {
  const views = livePods(recorder.world).map((pod) => recorder.world.views.get(pod.uid));
  const [first] = views;
  const all = views.every(
    (view) => view?.status === 'refused' && loginWords.test(view.error ?? ''),
  );
  return views.length > 0 && all ? `${first?.pod} answers ${first?.error}` : null;
}

/** The same for the Sentinels, which may have a password of their own. */
function sentinelsRefuse({ recorder }: Pick<RunContext, 'recorder'>): string | null {
  const views = [...recorder.world.sentinels.values()];
  const all = views.every(
    ({ status, error }) => status === 'refused' && loginWords.test(error ?? ''),
  );
  const [first] = views;
  return first && all ? `the one in ${first.pod} answers ${first.error}` : null;
}

/** The error when no server can agree with us on TLS; waiting would not change any certificate. */
function tlsRefused({ recorder, setup }: RunContext): InfrastructureError | null {
  if (!setup.tls) return null;
  const views = livePods(recorder.world).map((pod) => recorder.world.views.get(pod.uid));
  const said = views.map((view) => (view?.status === 'unreachable' ? (view.error ?? '') : ''));
  const [first = ''] = said;
  const trouble = tlsTrouble(first);
  if (trouble === null || said.some((one) => tlsTrouble(one) === null)) return null;
  return new InfrastructureError(`${trouble} (${views[0]?.pod}: ${first})`);
}

function sentinelLoginError(context: RunContext, refusal: string): InfrastructureError {
  return new InfrastructureError(
    `the Sentinels refuse ${context.setup.sentinelPassword === null ? 'the password of the servers' : 'the password of --sentinel-auth'} (${refusal}); say where theirs is: --sentinel-auth env:VARIABLE or --sentinel-auth secret:NAME/KEY`,
  );
}

/** The error that tells the user which password to give, or that it is wrong. */
function loginError(context: RunContext, refusal: string): InfrastructureError {
  const where = '--auth env:VARIABLE or --auth secret:NAME/KEY';
  if (context.setup.password === null && refusal.includes('NOPERM')) {
    return new InfrastructureError(
      `the default user may not do what the run needs (${refusal}); name one that may: --auth-user NAME, and its password with ${where}`,
    );
  }
  if (context.setup.password === null) {
    return new InfrastructureError(
      `the Redis servers ask for a password, and the run has none (${refusal}); say where it is: ${where}`,
    );
  }
  return new InfrastructureError(
    `the Redis servers refuse the login of --auth (${refusal}) as the ${context.setup.user === null ? 'default user' : `user ${context.setup.user}`}: check the password, and that the ACL enables this user with all commands and keys (--auth-user NAME logs in as another)`,
  );
}

/**
 * The error that names the missing login when all servers or all Sentinels refuse ours; null
 * otherwise.
 */
export function refusedLogin(context: RunContext): InfrastructureError | null {
  const byTls = tlsRefused(context);
  if (byTls !== null) return byTls;
  const refusal = loginRefused(context);
  if (refusal !== null) return loginError(context, refusal);
  const bySentinels = sentinelsRefuse(context);
  return bySentinels === null ? null : sentinelLoginError(context, bySentinels);
}

/**
 * Why the observer cannot see a server, and who is to blame. A protocol that this version does not
 * speak, a wrongly guessed port and a network that keeps us out are not the set-up's fault.
 */
export async function whyUnobservable(context: ObservedContext, waited: Error): Promise<Error> {
  const refused = refusedLogin(context);
  if (refused !== null) return refused;
  const { world } = context.recorder;
  const sentinel = livePods(world).find(({ uid }) =>
    world.views.get(uid)?.error?.includes(gotSentinel),
  );
  if (sentinel !== undefined) {
    return new InfrastructureError(
      `${sentinel.name} answers as a Sentinel, and its manifest looked like a data server's; declare ${sentinelPort} as its only containerPort`,
    );
  }
  const unreachable = livePods(world).filter(
    (pod) => pod.ready && world.views.get(pod.uid)?.status === 'unreachable',
  );
  for (const pod of unreachable) {
    const server = serverOf(pod, context.setup.redisPorts);
    const reason = server === null ? null : await reasonOf(context, pod, server);
    if (reason !== null) return reason;
  }
  const wrong = livePods(world).flatMap(({ name, uid, ready }) => {
    const view = world.views.get(uid);
    const isSilent = view?.status === 'unreachable' || view?.status === 'refused';
    return isSilent ? [unseenViolation(name, view, ready).wrong] : [];
  });
  return new SetupBroken(waited.message, { cause: waited, violations: wrong });
}

async function reasonOf(
  context: ObservedContext,
  pod: PodState,
  server: RedisServer,
): Promise<Error | null> {
  const said = context.recorder.world.views.get(pod.uid)?.error ?? 'no answer';
  const { address, port } = server;
  const trouble = context.setup.tls ? tlsTrouble(said) : null;
  if (trouble !== null) return new InfrastructureError(`${trouble} (${pod.name}: ${said})`);
  const { tls } = await context.observer.greet(address);
  if (tls && !context.setup.tls) {
    return new InfrastructureError(
      `${pod.name} speaks TLS at ${address}; say where the CA of its certificate is: --tls secret:NAME/KEY or --tls file:PATH`,
    );
  }
  if (!tls && context.setup.tls && /^(closed|timeout|ECONNRESET)$/.test(said)) {
    return noTls(pod, address, said);
  }
  // A server that accepts the connection and then says nothing can be reached.
  if (/^(closed|timeout|ECONNRESET)$/.test(said)) return null;
  const listening = await listeningPorts(context, server);
  if (listening === null) return keptOut(pod, address, said);
  if (listening.loopback.includes(port)) {
    if (!isOffered(context.setup)) return onlyInside(pod, port);
    return new SetupBroken(
      `${pod.name} listens on port ${port} of 127.0.0.1 only, so nobody outside the pod can reach it; check the bind setting of its configuration`,
    );
  }
  if (context.setup.tls && said === 'connect-timeout' && listening.open.includes(port)) {
    return noTls(pod, address, said);
  }
  // Without any server there is no other port to name: it was never started.
  if (listening.open.length === 0) return null;
  if (!listening.open.includes(port)) {
    const others = listening.open.join(', ');
    return new InfrastructureError(
      `nothing listens on port ${port} of ${pod.name}, where its Redis server was looked for (ports that listen: ${others}); declare the server's port as a containerPort named redis`,
    );
  }
  return keptOut(pod, address, said);
}

/** Whether a Service leads to the servers, so that others than their own pods are to reach them. */
function isOffered({ objects }: Pick<RunContext['setup'], 'objects'>): boolean {
  const redis = serversIn(objects);
  return objects.some((service) => leadsToServers(service, redis, objects));
}

function onlyInside(pod: PodState, port: number): InfrastructureError {
  return new InfrastructureError(
    `${pod.name} listens on port ${port} of 127.0.0.1 only, and no Service leads there: it serves the other containers of its pod. A run asks it from outside, so let it listen on all addresses for the run (bind 0.0.0.0, protected-mode no)`,
  );
}

function noTls(pod: PodState, address: string, said: string): InfrastructureError {
  return new InfrastructureError(
    `${pod.name} does not speak TLS at ${address} (${said}); leave --tls out, or declare the port that its tls-port names`,
  );
}

function keptOut(pod: PodState, address: string, said: string): InfrastructureError {
  return new InfrastructureError(
    `the observer cannot reach ${pod.name} at ${address} (${said}), although Kubernetes says that it is ready; something blocks the connection, such as a NetworkPolicy: admit the pods with the label redis-k8s-chaos/part`,
  );
}

/** If all servers refuse us for this long, they are not just still being configured, ms. */
const refusedMs = 5000;

/**
 * Returns a function that tells whether all servers refuse our login now, with the error that names
 * what is missing.
 * @throws that error once they have refused for a while, because a starting server may refuse until
 * its users exist
 */
export function watchRefusals(context: ObservedContext): () => Error | null {
  const { clock } = context;
  let sinceUs: number | null = null;
  return () => {
    const refused = refusedLogin(context);
    sinceUs = refused === null ? null : (sinceUs ?? clock.nowUs());
    if (refused !== null && sinceUs !== null && clock.nowUs() - sinceUs > refusedMs * 1000)
      throw refused;
    return refused;
  };
}
