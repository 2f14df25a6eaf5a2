import { dirname } from 'node:path';
import { directiveValue, persistenceWith } from '../../model/directives.ts';
import { describeError, WriteError } from '../../model/errors.ts';
import type { SnapshotEvent } from '../../model/event/fault.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import { redactByPattern } from '../../model/text/secret-patterns.ts';
import { dataEndsWithPod, mayLoseDataOnRestart } from '../../source/parts/restart-data-loss.ts';
import { workloadsOf } from '../../source/parts/wanted-pods.ts';
import { diskFacts, nothingOnDisk } from '../../stored/disk-facts.ts';
import type { TopologyContext } from '../context.ts';
import { recordProfiles } from '../profile/record-profiles.ts';
import { type RedisServer, redisServers } from '../watch/world.ts';
import { recordKeyspaces } from './keyspace.ts';
import { nodeTimeoutElsewhere } from './node-timeout.ts';

/** Saves every pod's nodes.conf, INFO and settings as files, and as events for the checker. */
export async function takeSnapshots(
  context: TopologyContext,
  when: 'before' | 'after',
  faultId: string,
): Promise<void> {
  await Promise.all([
    ...redisServers(context).map((server) => takeSnapshot(context, server, when, faultId)),
    recordKeyspaces(context, when, faultId),
    recordProfiles(context, when, faultId),
  ]);
}

async function takeSnapshot(
  context: TopologyContext,
  server: RedisServer,
  when: 'before' | 'after',
  faultId: string,
): Promise<void> {
  const { pod, uid } = server;
  const event = { kind: 'snapshot', stage: when, faultId, pod, uid } as const;
  const isBase = context.plan.faults.fromBase === true && when === 'before' && faultId === 'f1';
  // Redacted only by pattern, because the rest is evidence that the checker judges.
  const saveFile = (name: string, text: string) =>
    context.folder.write(`nodes/${faultId}-${when}/${pod}.${name}`, redactByPattern(text));
  try {
    context.recorder.record({ ...event, ...(await readServer(context, server, isBase, saveFile)) });
  } catch (error) {
    context.signal.throwIfAborted();
    if (error instanceof WriteError) throw error;
    context.recorder.record({
      ...event,
      ...nothingOnDisk,
      announceIp: null,
      nodeTimeoutMs: null,
      persists: null,
      error: describeError(error),
    });
  }
}

/** Queries the server and reads its state file; `saveFile` stores the raw texts in the report. */
async function readServer(
  context: TopologyContext,
  server: RedisServer,
  isBase: boolean,
  saveFile: (name: string, text: string) => void,
): Promise<Omit<SnapshotEvent, 'kind' | 'stage' | 'faultId' | 'pod' | 'uid'>> {
  const ask = async (...argv: string[]) => {
    const answer = await context.observer.ask(server.address, argv);
    return answer.ok ? answer.reply : null;
  };
  const config = async (name: string) => {
    const reply = await ask('CONFIG', 'GET', name);
    return Array.isArray(reply) && typeof reply[1] === 'string' ? reply[1] : null;
  };
  const { asks, disk } = context.topology.snapshot;
  const [
    info,
    replies,
    dir,
    file,
    announceIp,
    nodeTimeout,
    aof,
    aofFile,
    aofFolder,
    save,
    ...fence
  ] = await Promise.all([
    ask('INFO'),
    Promise.all(asks.map(({ argv }) => ask(...argv))),
    config('dir'),
    disk === null ? null : config(disk.setting),
    config('cluster-announce-ip'),
    config('cluster-node-timeout'),
    config('appendonly'),
    config('appendfilename'),
    config('appenddirname'),
    config('save'),
    config('min-replicas-to-write'),
    config('min-replicas-max-lag'),
  ]);
  if (typeof info === 'string') saveFile('info.txt', info);
  for (const [index, { file: name }] of asks.entries()) {
    const text = replies[index];
    if (typeof text === 'string') saveFile(name, text);
  }
  const { text, error } =
    disk === null
      ? { text: null, error: null }
      : await readDisk(context, server, pathOf(dir, file ?? disk.name));
  if (text !== null && disk !== null) saveFile(disk.name, text);
  const workload = workloadOfServer(context, server);
  const saves = persists(aof, save, typeof info === 'string' ? info : '');
  const endsWithPod =
    isBase && dataEndsWithPod({ saves, dataFolder: dir }, context.setup.objects, workload);
  return {
    ...(text === null ? nothingOnDisk : diskFacts(text)),
    announceIp,
    nodeTimeoutMs:
      nodeTimeout === null
        ? nodeTimeoutElsewhere(context.setup, await configFile(context, server, info))
        : Number(nodeTimeout),
    persists: saves,
    ...(endsWithPod && { endsWithPod }),
    mayForget: mayLoseDataOnRestart(
      {
        aof: hasAof(aof, info),
        dataFolder: dir,
        aofFile,
        aofFolder,
        stateFolder: disk && dirname(pathOf(dir, file ?? disk.name)),
      },
      context.setup.objects,
      workload,
      server.container,
    ),
    ...fenced(...fence),
    ...(isWritableReplica(info) ? { writableReplica: true } : {}),
    error,
  };
}

/** The object that describes a server's pod; undefined when it is not known (an operator's). */
function workloadOfServer({ setup, recorder }: TopologyContext, { uid }: RedisServer) {
  const pod = recorder.world.pods.get(uid)?.pod;
  const name = pod && workloadOf(pod);
  return workloadsOf(setup).find(({ metadata }) => metadata.name === name);
}

function pathOf(dir: string | null, file: string): string {
  return file.startsWith('/') ? file : `${dir ?? '/data'}/${file}`;
}

/**
 * Whether `min-replicas-to-write` and `min-replicas-max-lag` stop an isolated master from taking
 * writes; a 0 in either switches that off (redis.conf).
 */
function fenced(
  replicas: string | null,
  lagSeconds: string | null,
): Pick<SnapshotEvent, 'fencedAfterMs'> {
  if (replicas === null || lagSeconds === null) return {};
  const isSet = Number(replicas) > 0 && Number(lagSeconds) > 0;
  return { fencedAfterMs: isSet ? Number(lagSeconds) * 1000 : null };
}

/**
 * Whether the server persists its data, from `appendonly` and `save`. Where CONFIG is refused, INFO
 * still tells about the append-only file.
 */
export function persists(aof: string | null, save: string | null, info: string): boolean | null {
  return persistenceWith(hasAof(aof, info), directiveValue('save', save?.trim())).acrossCrash;
}

/**
 * Whether INFO is that of a replica with `replica-read-only no`. In a cluster such a replica sends
 * writes to its master all the same.
 */
export function isWritableReplica(info: unknown): boolean {
  if (typeof info !== 'string') return false;
  return /^(slave|replica)_read_only:0\r?$/m.test(info) && !/^cluster_enabled:1\r?$/m.test(info);
}

function hasAof(aof: string | null, info: unknown): boolean | null {
  const fromInfo =
    typeof info === 'string' ? /^aof_enabled:([01])\r?$/m.exec(info)?.[1] : undefined;
  if (aof === 'yes' || fromInfo === '1') return true;
  return aof === null && fromInfo === undefined ? null : false;
}

/** The contents of INFO's `config_file`; null when there is none or it cannot be read. */
async function configFile(
  context: TopologyContext,
  server: RedisServer,
  info: unknown,
): Promise<string | null> {
  const path = typeof info === 'string' ? /^config_file:(\/\S+)/m.exec(info)?.[1] : undefined;
  return path === undefined ? null : (await readDisk(context, server, path)).text;
}

async function readDisk(
  context: TopologyContext,
  server: RedisServer,
  path: string,
): Promise<{ text: string | null; error: string | null }> {
  const result = await catFile(context, server, path);
  return result.exitCode === 0
    ? { text: result.stdout.toString('utf8'), error: null }
    : {
        text: null,
        error: `cat ${path} exited ${result.exitCode}: ${result.stderr.toString('utf8').trim()}`,
      };
}

/**
 * On a busy machine an exec may fail to get through, so it is repeated. What the program itself
 * answers is accepted, even an error.
 */
const catAttempts = 3;

async function catFile(context: TopologyContext, { pod, container }: RedisServer, path: string) {
  const { provider, signal } = context;
  for (let attempt = 1; ; attempt++) {
    try {
      return await provider.exec(pod, container, ['cat', path], { timeoutMs: 5000 }, signal);
    } catch (error) {
      signal.throwIfAborted();
      if (attempt === catAttempts) throw error;
    }
  }
}
