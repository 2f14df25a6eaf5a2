import { startAllowance } from '../../../expectations/start-allowance.ts';
import { DeadlineError } from '../../../model/errors.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { AskReply } from '../../../pod/observer/observer-protocol.ts';
import { isServerWord } from '../../../redis/outcome.ts';
import { tlsProblemOf } from '../../../redis/tls.ts';
import type { Candidates } from '../../../source/login/candidates.ts';
import {
  type Credentials,
  credentialsOf,
  mountedCa,
  nextLoginVariables,
  type OpenQuestions,
  type Passwords,
  tlsFilesOf,
  withMountedCa,
} from '../../../source/login/credentials.ts';
import { secretReferences } from '../../../source/login/secret-references.ts';
import { markedPart, serversIn } from '../../../source/parts/redis-service.ts';
import { workloadsOf } from '../../../source/parts/wanted-pods.ts';
import type { Setup } from '../../../source/setup.ts';
import type { ObservedContext, RunContext } from '../../context.ts';
import { probeOtherPorts } from '../../find/ask-servers.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { type RedisServer, redisServers, sentinelServers } from '../../watch/world.ts';
import { withPrintedTls } from '../printed-secrets.ts';
import { watchStarts } from '../start/ready.ts';
import { loginCandidates, placesOfLogin } from './added-login.ts';
import {
  type Ask,
  acceptedLogin,
  chooseLogin,
  firstLogin,
  isDenied,
  neededCommands,
} from './try-logins.ts';

/** How long a running server may take to listen. */
const answerTimeoutMs = 30_000;
/** A starting server may refuse every login until its users exist. */
const usersTimeoutMs = 5000;

/** Our app reads its login when it starts, so it is applied only once that is known. */
export function awaitsLogin(object: KubeObject): boolean {
  return markedPart(object) === 'app';
}

/**
 * Reads the set-up's Secrets as they are in the cluster, and has their values redacted from now on.
 * Without the right to list Secrets, only those of the manifests are known.
 */
export async function withLiveSecrets<T extends RunContext>(context: T): Promise<T> {
  const { plan, setup, provider, signal } = context;
  const given = setup.objects.flatMap(({ kind, metadata }) =>
    kind === 'Secret' ? metadata.name : [],
  );
  const names = new Set([
    ...setup.objects.flatMap(secretReferences).map(({ name }) => name),
    ...given,
  ]);
  // A step or an operator may create a Secret, and a pod may log its values.
  const lacksOne = !plan.setup.existing && names.size > new Set(given).size;
  if (setup.login === undefined && !lacksOne) return context;
  const all = await provider.list('Secret', null, signal).catch(() => []);
  const liveSecrets = all.filter(({ metadata }) => names.has(metadata.name));
  context.onSetupChange?.({ plan, setup: { ...setup, liveSecrets } });
  return { ...context, setup: { ...setup, liveSecrets } };
}

/**
 * Completes the credentials from what the servers' pods are given and the servers accept, passes
 * them to the observer, and starts our app. What stays unknown is left to the wait for the first
 * polls, which names the flag.
 * @throws UsageError when several users would do
 */
export async function logIn(given: ObservedContext): Promise<ObservedContext> {
  const { login } = given.setup;
  const context = await withLiveSecrets(given);
  if (login === undefined) return context;
  const { observer, provider, signal } = context;
  const objects = currentObjects(context.setup);
  const servers = serversIn(objects);
  const candidates = loginCandidates(objects);
  const remarks: string[] = [];
  let plan = { ...context.plan, setup: withPrintedTls(context.plan.setup, objects) };
  let credentials = await credentialsOf(withMountedCa(plan.setup, objects, servers), objects);
  await observer.setLogin(variablesOf(credentials));

  const [ca] = login.open.ca ? servers.flatMap((server) => mountedCa(objects, server) ?? []) : [];
  if (ca && (await speaksTls(context))) {
    plan = { ...plan, setup: { ...plan.setup, tls: { kind: 'secret', ...ca } } };
    credentials = { ...credentials, tls: await tlsFilesOf(plan.setup, objects) };
    await observer.setLogin(variablesOf(credentials));
    remarks.push(`the servers use TLS; their CA is from Secret ${ca.name}, key ${ca.key}`);
  }
  const found = await findPasswords(context, login.open, credentials, candidates);
  const discoveries = remarksOn(credentials, found, candidates);
  remarks.push(...discoveries);
  if (discoveries.length > 0) {
    plan = { ...plan, setup: { ...plan.setup, foundLogin: placesOfLogin(found, candidates) } };
  }

  const { objects: all, applied, upgrade, ...completed } = await login.complete(found);
  const { password, user, sentinelPassword, sentinelUser, tls, clientAccess } = completed;
  const { login: _, ...before } = context.setup;
  const setup: Setup = {
    ...before,
    objects: all,
    applied,
    password,
    user,
    sentinelPassword,
    ...(sentinelUser && { sentinelUser }),
    tls,
    ...(upgrade && { upgrade }),
    ...(clientAccess && { clientAccess }),
    remarks: [...before.remarks, ...remarks],
  };
  context.onSetupChange?.({ plan, setup });
  for (const remark of remarks) context.progress.say(remark);
  await observer.setLogin(variablesOf(found, upgrade));
  const isOurSecret = ({ kind, metadata }: KubeObject) =>
    kind === 'Secret' && metadata.name.startsWith('rkc-redis-');
  await provider.apply([...applied.filter(isOurSecret), ...applied.filter(awaitsLogin)], signal);
  return { ...context, plan, setup };
}

/** The set-up's objects, with the live Secrets in place of the rendered ones. */
function currentObjects({ objects, liveSecrets = [] }: Setup): readonly KubeObject[] {
  const live = new Set(liveSecrets.map(({ metadata }) => metadata.name));
  const others = objects.filter(
    ({ kind, metadata }) => kind !== 'Secret' || !live.has(metadata.name),
  );
  return [...liveSecrets, ...others];
}

/** The credentials as our pods read them from their environment (pod/logins.ts). */
function variablesOf(
  { user, password, sentinelPassword, sentinelUser, tls }: Credentials,
  upgrade?: Passwords,
): Readonly<Record<string, string>> {
  const variables = {
    REDIS_USERNAME: user,
    REDIS_PASSWORD: password,
    SENTINEL_USERNAME: sentinelUser,
    SENTINEL_PASSWORD: sentinelPassword,
    ...(upgrade && nextLoginVariables({ user, password, sentinelPassword }, upgrade)),
    REDIS_TLS_CA: tls?.ca,
    REDIS_TLS_CERT: tls?.client?.certificate,
    REDIS_TLS_KEY: tls?.client?.key,
  };
  return Object.fromEntries(
    Object.entries(variables).flatMap(([name, value]) => (value ? [[name, value]] : [])),
  );
}

async function findPasswords(
  context: ObservedContext,
  open: OpenQuestions,
  known: Credentials,
  candidates: Candidates,
): Promise<Credentials> {
  if (!open.password && !open.user) return known;
  const values = candidates.passwords.map(({ value }) => value);
  const passwords = known.password === null ? values : [known.password];
  if (passwords.length === 0) return known;
  const users = known.user === null ? [null, ...candidates.users] : [known.user];
  const server = await closedServer(context, () => redisServers(context), neededCommands);
  const login =
    server &&
    (await poll(context, 'a login to be accepted', usersTimeoutMs, async () => {
      return (await chooseLogin(askOf(context, server), users, passwords)) ?? undefined;
    }));
  const found = { ...known, ...login };
  return { ...found, ...(await findSentinelLogin(context, found, candidates)) };
}

/** The Sentinels' own login; null where they are open, or take that of the servers. */
async function findSentinelLogin(
  context: ObservedContext,
  { user, password, sentinelPassword }: Credentials,
  candidates: Candidates,
): Promise<Pick<Credentials, 'sentinelPassword' | 'sentinelUser'> | null> {
  const values = candidates.passwords.map(({ value }) => value);
  const mayDiffer =
    candidates.users.length > 0 || user !== null || values.some((value) => value !== password);
  if (context.setup.sentinelPorts.size === 0 || !mayDiffer) return null;
  const question = [['SENTINEL', 'MASTERS']];
  const sentinel = await closedServer(context, () => sentinelServers(context), question);
  if (sentinel === null) return null;
  const ask = askOf(context, sentinel);
  const isShared = sentinelPassword === null && password !== null;
  if (isShared && (await acceptedLogin(ask, user, [password]))) return null;
  const passwords = sentinelPassword === null ? values : [sentinelPassword];
  const login = await firstLogin(ask, [null, ...candidates.users], passwords, question);
  return (
    login && { sentinelPassword: login.password, ...(login.user && { sentinelUser: login.user }) }
  );
}

function remarksOn(known: Credentials, found: Credentials, { passwords }: Candidates): string[] {
  const from = (password: string | null) =>
    passwords.find(({ value }) => value === password)?.place;
  const isNew = (field: keyof Credentials) => found[field] !== known[field];
  return [
    isNew('password') ? `the servers accept the password from ${from(found.password)}` : [],
    isNew('user') ? `the run logs in as ACL user ${found.user}, which the set-up names` : [],
    isNew('sentinelPassword')
      ? `the Sentinels accept the password from ${from(found.sentinelPassword)}`
      : [],
    isNew('sentinelUser') ? `the run asks the Sentinels as ACL user ${found.sentinelUser}` : [],
  ].flat();
}

function askOf({ observer }: ObservedContext, { address }: RedisServer): Ask {
  return (argvs) => observer.askAll(address, argvs, { auth: false });
}

/** A server that denies these commands without a login; null when all allow them or stay silent. */
async function closedServer(
  context: ObservedContext,
  serversNow: () => readonly RedisServer[],
  argvs: Parameters<Ask>[0],
): Promise<RedisServer | null> {
  const isFinal = (reply: AskReply) =>
    reply.ok || isServerWord(reply.error.class) || tlsProblemOf(reply.error.class) !== null;
  return untilListening(context, async () => {
    const servers = serversNow();
    const replies = await Promise.all(servers.map((one) => repliesOf(context, one, argvs)));
    const closed = servers[replies.findIndex((list) => list.some(isDenied))];
    const isOpen = servers.length > 0 && replies.every((list) => list.some(isFinal));
    return closed ?? (isOpen ? null : undefined);
  });
}

/** Empty while the observer has not been told of the server's pod. */
function repliesOf(context: ObservedContext, server: RedisServer, argvs: Parameters<Ask>[0]) {
  return askOf(context, server)(argvs).catch((): readonly AskReply[] => []);
}

/** Whether the port that the run uses takes TLS. A mounted CA may be for another port. */
async function speaksTls(context: ObservedContext): Promise<boolean> {
  const answer = await untilListening(context, async () => {
    for (const server of redisServers(context)) {
      const [plain] = await repliesOf(context, server, [['PING']]);
      if (plain === undefined) continue;
      if (plain.ok || isServerWord(plain.error.class)) return false;
      if ((await context.observer.greet(server.address)).tls) return true;
    }
    return undefined;
  });
  return answer === true;
}

function untilListening<T>(context: ObservedContext, look: () => Promise<T | undefined>) {
  const starting = watchStarts(context, 'redis');
  const tryOtherPorts = probeOtherPorts(context);
  const timeoutMs = answerTimeoutMs + startAllowance(workloadsOf(context.setup)).podMs;
  return poll(context, 'the servers to say which login they need', timeoutMs, async () => {
    await starting.throwIfFailed();
    await tryOtherPorts();
    return look();
  });
}

/** The first value that `look` gives; null at the deadline. */
function poll<T>(
  context: ObservedContext,
  what: string,
  timeoutMs: number,
  look: () => Promise<T | undefined>,
): Promise<T | null> {
  return waitExcludingStalls<T>(context, { what, timeoutMs, everyMs: 300 }, async () => {
    const value = await look();
    return value === undefined ? { done: false, seen: 'not yet' } : { done: true, value };
  }).catch((error: unknown) => {
    if (error instanceof DeadlineError) return null;
    throw error;
  });
}
