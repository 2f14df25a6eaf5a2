import { isExisting, ofKind } from '../../checker/run-index.ts';
import { readProfile, type ServerAnswers } from '../../live/read/read-profile.ts';
import { describeError } from '../../model/errors.ts';
import type { ContainerLimits, ServerProfileEvent } from '../../model/event/profile.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { mountedFiles } from '../../source/server/texts.ts';
import type { TopologyContext } from '../context.ts';
import { type RedisServer, redisServers } from '../watch/world.ts';
import { claimBytes, containerLimits } from './container-limits.ts';
import { privateBytesOf } from './private-memory.ts';
import { isUnloaded } from './unloaded-snapshot.ts';

/** The fault is due, so a slow API server is not waited for. */
const listTimeoutMs = 5000;

/** Records the profile of every data server that answers. It changes nothing. */
export async function recordProfiles(
  context: TopologyContext,
  stage: ServerProfileEvent['stage'],
  faultId: string | null,
): Promise<void> {
  const { topology, recorder, provider, redact, signal } = context;
  const shards = topology.shards(recorder.world);
  const members = redisServers(context).flatMap((server) => {
    const view = recorder.world.views.get(server.uid);
    const id = view ? topology.identityOf(view) : null;
    const shard = shards.find((one) => id !== null && one.members.includes(id));
    return shard ? [{ server, shard: shard.name, master: shard.masterId === id }] : [];
  });
  const unread = (what: string) => (error: unknown) => {
    signal.throwIfAborted();
    recorder.record({ kind: 'note', text: `${what}: ${describeError(error)}` });
    return null;
  };
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(listTimeoutMs)]);
  const needsClaims =
    context.plan.assert.projectToBytes !== undefined ||
    ofKind(recorder.events, 'data-filled').some(({ requested }) => requested);
  const [pods, claims, answers] = await Promise.all([
    provider.list('Pod', null, deadline).catch(unread('limits of the pods')),
    needsClaims
      ? provider.list('PersistentVolumeClaim', null, deadline).catch(unread('sizes of the claims'))
      : null,
    Promise.all(
      members.map(({ server, master }) =>
        readServer(context, server, master).catch(unread(`profile of ${server.pod}`)),
      ),
    ),
  ]);
  const knownUsers = new Set(
    [...ofKind(recorder.events, 'server-profile'), ...answers].flatMap((one) =>
      (one?.users ?? []).map(({ name }) => redact(name)),
    ),
  );
  const ownIps = [...recorder.world.pods.values()].flatMap(({ part, pod }) =>
    part === 'observer' ? pod.ips : [],
  );
  for (const [index, { server, shard, master }] of members.entries()) {
    const read = answers[index];
    if (!read) continue;
    const { aclLog, ...answer } = read;
    const denials = denialsIn(aclLog, ownIps, (name) => knownUsers.has(redact(name)));
    const container = limitsOf(context, pods ?? [], claims ?? [], server, answer.settings.dir);
    const privateBytes =
      container?.simulated && answer.memory.residentBytes > (container.memoryLimitBytes || Infinity)
        ? await privateBytesOf(context, server).catch(unread(`memory of ${server.pod}`))
        : null;
    recorder.record({
      kind: 'server-profile',
      stage,
      faultId,
      shard,
      pod: server.pod,
      master,
      ...answer,
      users: answer.users?.map((user) => ({ ...user, name: redact(user.name) })) ?? null,
      rejectedUsers: answer.rejectedUsers.map(redact).filter((name) => knownUsers.has(name)),
      ...(denials.length > 0 && { denials }),
      memory: { ...answer.memory, ...(privateBytes !== null && { privateBytes }) },
      container,
    });
  }
}

/** Names no key or channel, which may be a user's data, and no unknown user, which may be a password. */
export function denialsIn(
  aclLog: ServerAnswers['aclLog'],
  ownIps: readonly string[],
  isKnown: (user: string) => boolean,
): NonNullable<ServerProfileEvent['denials']> {
  return aclLog.flatMap((entry) => {
    const field = (name: string) => String(entry.get(name));
    const from = /\baddr=\[?(\S+?)\]?:\d+ /.exec(field('client-info'))?.[1] ?? '';
    if (ownIps.includes(from)) return [];
    const [reason, user] = [field('reason'), field('username')];
    const what =
      reason === 'command'
        ? `the command ${field('object')}`
        : `a ${reason === 'auth' ? 'login' : reason}`;
    const text = `${what} to ${isKnown(user) ? `the user ${user}` : 'an unknown user'}`;
    return { text, count: Number(entry.get('count')) || 1 };
  });
}

/** A master's snapshot is read once for each start. A run that only looks starts nothing in a pod. */
async function readServer(
  context: TopologyContext,
  server: RedisServer,
  master: boolean,
): Promise<Omit<ServerAnswers, 'suspectPath'> | null> {
  const { observer, provider, recorder, signal } = context;
  const read = await readProfile(observer, server.address);
  if (read === null) return null;
  const { suspectPath, ...answers } = read;
  const isKnown = ofKind(recorder.events, 'server-profile').some(
    ({ runId }) => runId === read.runId,
  );
  if (suspectPath === null || !master || isKnown || isExisting(context)) return answers;
  const isFound = await isUnloaded(provider, server, suspectPath, signal);
  return isFound ? { ...answers, unloadedSnapshot: suspectPath } : answers;
}

function limitsOf(
  { setup, provider }: TopologyContext,
  pods: readonly KubeObject[],
  claims: readonly KubeObject[],
  { uid, container }: RedisServer,
  dataFolder: string | undefined,
): ContainerLimits | null {
  const pod = pods.find(({ metadata }) => metadata.uid === uid);
  if (!pod) return null;
  const limits = containerLimits(pod, container, dataFolder, mountedFiles(setup.objects, pod));
  const claim = claims.find(({ metadata }) => metadata.name === limits.dataClaim);
  // A stand-in's size says nothing of production's.
  const isMadeUp = setup.standIns?.some(
    ({ kind, name }) => kind === 'claim' && name === limits.dataClaim,
  );
  const dataClaimBytes = claim && !isMadeUp ? claimBytes(claim) : null;
  return {
    simulated: !provider.traits.enforcesLimits,
    ...limits,
    ...(dataClaimBytes !== null && { dataClaimBytes }),
  };
}
