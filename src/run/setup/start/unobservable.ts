import { replySymptoms } from '../../../expectations/start-symptoms.ts';
import { placeOf } from '../../../kube/place.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { gotSentinel } from '../../../pod/observer/server-view.ts';
import { tlsProblemOf } from '../../../redis/tls.ts';
import { placeText } from '../../../report/text/fix-text.ts';
import { secretReferences } from '../../../source/login/secret-references.ts';
import { leadsToServers, serversIn } from '../../../source/parts/redis-service.ts';
import { authFlag } from '../../../source/parts/server-access.ts';
import { serversUnderTest } from '../../../source/places.ts';
import { unexpandedDirectives } from '../../../source/server/mistakes.ts';
import type { Server } from '../../../source/server/server.ts';
import { sentinelPort } from '../../../source/server/signs.ts';
import { unseenViolation } from '../../../topology/presence.ts';
import { livePods } from '../../../topology/state.ts';
import { type ObservedContext, type RunContext, SetupBroken } from '../../context.ts';
import { type RedisServer, serverOf } from '../../watch/world.ts';
import { listeningPorts } from './listening.ts';
import { membership, meshError, sidecarMembership } from './mesh.ts';

/** Errors with which a server rejects a login. */
const loginErrors = /^(NOAUTH|WRONGPASS|NOPERM)\b/;

/** How a connection ends that a mesh's proxy has accepted and then refused. */
const resetErrors = /^(closed|ECONNRESET|EPIPE)$/;

/**
 * What the servers answer when all of them refuse our login; null when one accepts it. If only some
 * refuse, the set-up is inconsistent, which is for the checks.
 */
function loginRefused({ recorder }: Pick<RunContext, 'recorder'>): string | null {
  const views = livePods(recorder.world).map((pod) => recorder.world.views.get(pod.uid));
  const [first] = views;
  const all = views.every(
    (view) => view?.status === 'refused' && loginErrors.test(view.error ?? ''),
  );
  return views.length > 0 && all ? `${first?.pod} answers ${first?.error}` : null;
}

/** The same for the Sentinels, which may have a password of their own. */
function sentinelsRefuse({ recorder }: Pick<RunContext, 'recorder'>): string | null {
  const views = [...recorder.world.sentinels.values()];
  const all = views.every(
    ({ status, error }) => status === 'refused' && loginErrors.test(error ?? ''),
  );
  const [first] = views;
  return first && all ? `the one in ${first.pod} answers ${first.error}` : null;
}

/** The error when the TLS handshake fails with every server, which waiting would not fix. */
function tlsRefused(context: RunContext): InfrastructureError | null {
  const { recorder, setup } = context;
  if (!setup.tls) return null;
  const views = livePods(recorder.world).map((pod) => recorder.world.views.get(pod.uid));
  const lastError = views.map((view) => (view?.status === 'unreachable' ? (view.error ?? '') : ''));
  const [first = ''] = lastError;
  const tlsProblem = tlsProblemOf(first);
  if (tlsProblem === null || lastError.some((one) => tlsProblemOf(one) === null)) return null;
  // The certificate may be that of the mesh's proxy.
  for (const pod of livePods(recorder.world)) {
    const member = sidecarMembership(context, pod);
    if (member?.joined === false) return meshError(member, pod, first);
  }
  return new InfrastructureError(`${tlsProblem} (${views[0]?.pod}: ${first})`);
}

/** Lint's finding about a password that is a variable's name. No flag would mend that. */
function literalPasswordError(
  { setup }: RunContext,
  kind: Server['kind'],
  refusal: string,
): InfrastructureError | null {
  const found = serversUnderTest(setup)
    .filter((server) => server.kind === kind)
    .flatMap(unexpandedDirectives)
    .find(({ name }) => name === 'requirepass');
  if (!found) return null;
  const { object, path, line } = found.origin;
  return new InfrastructureError(
    `the run cannot log in (${refusal}), and lint finds variable-not-expanded at ${placeText(placeOf(object, path, line))}: the server takes the variable's name for its password, because Redis expands none; pass it in the container's args as $(NAME), with NAME defined in env`,
  );
}

function sentinelLoginError(context: RunContext, refusal: string): InfrastructureError {
  return new InfrastructureError(
    `the Sentinels refuse ${context.setup.sentinelPassword === null ? 'the password of the servers' : 'the password of --sentinel-auth'} (${refusal}); pass theirs with --sentinel-auth env:VARIABLE or --sentinel-auth secret:NAME/KEY`,
  );
}

/** The error that tells the user which password to give, or that it is wrong. */
function loginError(context: RunContext, refusal: string): InfrastructureError {
  const where = '--auth env:VARIABLE or --auth secret:NAME/KEY';
  if (context.setup.password === null && refusal.includes('NOPERM')) {
    return new InfrastructureError(
      `the default user lacks permissions that the run needs (${refusal}); pass another user with --auth-user NAME, and its password with ${where}`,
    );
  }
  if (context.setup.password === null) {
    return new InfrastructureError(
      `the Redis servers ask for a password, and the run has none (${refusal}); ${flagText(context.setup, where)}`,
    );
  }
  return new InfrastructureError(
    `the Redis servers refuse the login of --auth (${refusal}) as the ${context.setup.user === null ? 'default user' : `user ${context.setup.user}`}: check the password, and that the ACL enables this user with all commands and keys (--auth-user NAME logs in as another)`,
  );
}

/** Says what was tried or, for an existing set-up, whose Secrets are not read, what could be. */
function flagText({ objects, liveSecrets }: RunContext['setup'], flags: string): string {
  const [server] = serversIn(objects);
  if (server === undefined) return `pass it with ${flags}`;
  if (liveSecrets === undefined) return `pass it with ${authFlag(server)}`;
  const names = [...new Set(secretReferences(server).map(({ name }) => name))].join(', ');
  const tried =
    names === ''
      ? 'that the manifests of their pods spell out'
      : `that could be read from the Secrets of their pods (${names})`;
  return `they accept no value ${tried}; pass it with ${flags}, and an ACL user with --auth-user NAME`;
}

/**
 * The error that names the missing login when all servers or all Sentinels refuse ours; null
 * otherwise.
 */
export function refusedLogin(context: RunContext): InfrastructureError | null {
  const byTls = tlsRefused(context);
  if (byTls !== null) return byTls;
  const refusal = loginRefused(context);
  if (refusal !== null)
    return literalPasswordError(context, 'data', refusal) ?? loginError(context, refusal);
  const bySentinels = sentinelsRefuse(context);
  if (bySentinels === null) return null;
  return (
    literalPasswordError(context, 'sentinel', bySentinels) ??
    sentinelLoginError(context, bySentinels)
  );
}

/**
 * Explains why the observer cannot reach a server. An unsupported protocol, a wrongly guessed port
 * and a blocked network are infrastructure errors, not findings about the set-up.
 */
export async function whyUnobservable(context: ObservedContext, timeout: Error): Promise<Error> {
  const refused = refusedLogin(context) ?? (await refusedByMesh(context));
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
    const reason = server === null ? null : await diagnose(context, pod, server);
    if (reason !== null) return reason;
  }
  const violations = livePods(world).flatMap(({ name, uid, ready }) => {
    const view = world.views.get(uid);
    const isSilent = view?.status === 'unreachable' || view?.status === 'refused';
    return isSilent ? [unseenViolation(name, view, ready).violation] : [];
  });
  const errors = [...world.views.values(), ...world.sentinels.values()].flatMap(
    ({ error }) => error ?? [],
  );
  const symptoms = replySymptoms(errors);
  return new SetupBroken(timeout.message, { cause: timeout, violations, symptoms });
}

/** The error when a mesh keeps the observer from a ready server that listens; null otherwise. */
export async function refusedByMesh(context: ObservedContext): Promise<InfrastructureError | null> {
  const { world } = context.recorder;
  for (const pod of livePods(world)) {
    const view = world.views.get(pod.uid);
    const server = serverOf(pod, context.setup.redisPorts);
    if (!pod.ready || view?.status !== 'unreachable' || server === null) continue;
    const lastError = view.error ?? '';
    const isOfTls = context.setup.tls && tlsProblemOf(lastError) !== null;
    if (!isOfTls && !resetErrors.test(lastError)) continue;
    const member = await membership(context, pod);
    if (member === null) continue;
    // From inside the mesh, the TLS that the observer meets is the server's own.
    if (
      member.joined &&
      (isOfTls || (await context.observer.greet(server.address)).tls !== context.setup.tls)
    )
      continue;
    // A proxy also closes the connection when nothing listens behind it.
    const listening = await listeningPorts(context, server);
    if (listening?.open.includes(server.port) ?? !member.joined)
      return meshError(member, pod, lastError);
  }
  return null;
}

async function diagnose(
  context: ObservedContext,
  pod: PodState,
  server: RedisServer,
): Promise<Error | null> {
  const lastError = context.recorder.world.views.get(pod.uid)?.error ?? 'no answer';
  const { address, port } = server;
  const tlsProblem = context.setup.tls ? tlsProblemOf(lastError) : null;
  if (tlsProblem !== null)
    return new InfrastructureError(`${tlsProblem} (${pod.name}: ${lastError})`);
  const wasAccepted = /^(closed|timeout|ECONNRESET)$/.test(lastError);
  // From outside a mesh, a greeting would only reach the pod's proxy.
  const meetsProxy =
    resetErrors.test(lastError) && (await membership(context, pod))?.joined === false;
  if (!meetsProxy) {
    const { tls } = await context.observer.greet(address);
    if (tls && !context.setup.tls) {
      return new InfrastructureError(
        `${pod.name} requires TLS at ${address}; pass its CA certificate with --tls secret:NAME/KEY or --tls file:PATH`,
      );
    }
    if (!tls && context.setup.tls && wasAccepted) return noTlsError(pod, address, lastError);
    // A server that accepts the connection and then stays silent is reachable.
    if (wasAccepted) return null;
  }
  const listening = await listeningPorts(context, server);
  if (listening === null) return blockedError(pod, address, lastError);
  if (listening.loopback.includes(port)) {
    if (!hasService(context.setup)) return loopbackOnlyError(pod, port);
    return new SetupBroken(
      `${pod.name} listens on port ${port} of 127.0.0.1 only, so it is unreachable from outside the pod; check the bind setting of its configuration`,
    );
  }
  if (context.setup.tls && lastError === 'connect-timeout' && listening.open.includes(port)) {
    return noTlsError(pod, address, lastError);
  }
  // Without any server there is no other port to name: it was never started.
  if (listening.open.length === 0) return null;
  if (!listening.open.includes(port)) {
    const others = listening.open.join(', ');
    return new InfrastructureError(
      `nothing listens on port ${port} of ${pod.name}, where its Redis server was expected (listening ports: ${others}); declare the server's port as a containerPort named redis`,
    );
  }
  return blockedError(pod, address, lastError);
}

/** Whether a Service selects the servers, which shows that other pods are meant to reach them. */
function hasService({ objects }: Pick<RunContext['setup'], 'objects'>): boolean {
  const redis = serversIn(objects);
  return objects.some((service) => leadsToServers(service, redis, objects));
}

function loopbackOnlyError(pod: PodState, port: number): InfrastructureError {
  return new InfrastructureError(
    `${pod.name} listens on port ${port} of 127.0.0.1 only, and no Service selects it, so it serves only its own pod. The run connects from another pod: make it listen on all addresses for the run (bind 0.0.0.0, protected-mode no)`,
  );
}

function noTlsError(pod: PodState, address: string, lastError: string): InfrastructureError {
  return new InfrastructureError(
    `${pod.name} does not use TLS at ${address} (${lastError}); leave --tls out, or declare the port that its tls-port names`,
  );
}

function blockedError(pod: PodState, address: string, lastError: string): InfrastructureError {
  return new InfrastructureError(
    `the observer cannot reach ${pod.name} at ${address} (${lastError}), although Kubernetes says that it is ready; something blocks the connection, such as a NetworkPolicy: admit the pods with the label redis-k8s-chaos/part`,
  );
}

/** A refusal by all servers that lasts this long is not just a start-up phase. */
const refusalGraceMs = 5000;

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
    if (refused !== null && sinceUs !== null && clock.nowUs() - sinceUs > refusalGraceMs * 1000)
      throw refused;
    return refused;
  };
}
