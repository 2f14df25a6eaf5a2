import { ofKind } from '../../checker/run-index.ts';
import { describeError } from '../../model/errors.ts';
import {
  minDataBytes,
  type ServerProfileEvent,
  type TimingEvent,
} from '../../model/event/profile.ts';
import { parseInfo } from '../../redis/info.ts';
import { type LoggedTiming, logTimings } from '../../redis/log-timings.ts';
import type { TopologyContext } from '../context.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';
import { type RedisServer, redisServers } from '../watch/world.ts';

const saveWait = { what: 'BGSAVE to finish', timeoutMs: 120_000, everyMs: 50 };

/**
 * For `--project-to`: records how long the servers took to load and to sync, from their logs, and
 * times one save. It is the last step that looks at the servers.
 */
export async function measureRates(context: TopologyContext): Promise<void> {
  const { plan, recorder, provider, progress, signal } = context;
  if (plan.assert.projectToBytes === undefined) return;
  recorder.record({ kind: 'measuring' });
  const profiles = ofKind(recorder.events, 'server-profile');
  const servers = redisServers(context).flatMap((server) => {
    const profile = profiles.findLast(({ pod }) => pod === server.pod);
    return profile ? [{ server, profile }] : [];
  });
  const note = (what: string) => (error: unknown) => {
    signal.throwIfAborted();
    recorder.record({ kind: 'note', text: `${what}: ${describeError(error)}` });
    return null;
  };
  for (const { server, profile } of servers) {
    const log = await provider
      .logs(server.pod, server.container, {}, signal)
      .catch(note(`no timings of ${server.pod}`));
    for (const timing of sizedTimings(logTimings(log ?? ''), profile, profiles)) {
      recorder.record(timing);
    }
  }
  if (plan.setup.existing) return;
  const [largest] = servers
    .filter(({ profile }) => profile.memory.dataBytes >= minDataBytes)
    .toSorted((a, b) => b.profile.memory.dataBytes - a.profile.memory.dataBytes);
  if (!largest) return;
  const { server, profile } = largest;
  progress.status(`timing a BGSAVE on ${server.pod}`);
  const durationMs = await timeSave(context, server).catch(note(`no save of ${server.pod}`));
  if (durationMs === null) return;
  const { dataBytes } = profile.memory;
  recorder.record({ kind: 'timing', pod: server.pod, activity: 'save', dataBytes, durationMs });
}

/**
 * The logged loads and syncs whose size is known. Without a size in the log that holds only for a
 * process that started during the run, when its shard's size was known.
 */
export function sizedTimings(
  logged: readonly LoggedTiming[],
  { pod, runId, memory }: ServerProfileEvent,
  profiles: readonly ServerProfileEvent[],
): readonly TimingEvent[] {
  const first = profiles.find((one) => one.pod === pod && one.runId === runId);
  const earlier = profiles.findLast(
    (one) => one.pod === pod && one.stage === 'before' && one.faultId === first?.faultId,
  );
  const restartBytes = first?.stage === 'after' ? earlier?.memory.dataBytes : undefined;
  return logged.flatMap(({ activity, durationMs, rdbBytes }) => {
    const bytes = rdbBytes ?? restartBytes;
    if (bytes === undefined) return [];
    // The size in an RDB file includes the buffers of the server that wrote it.
    const dataBytes = Math.min(bytes, memory.dataBytes);
    return { kind: 'timing', pod, activity, dataBytes, durationMs } as const;
  });
}

/** Waits for a fork that is already running, then times a BGSAVE, ms. */
async function timeSave(context: TopologyContext, { address }: RedisServer): Promise<number> {
  const { observer, clock } = context;
  const ask = async (...argv: string[]) => {
    const answer = await observer.ask(address, argv);
    if (!answer.ok) throw new Error(`${argv.join(' ')}: ${answer.error.message}`);
    return String(answer.reply);
  };
  const awaitNoFork = () =>
    waitExcludingStalls(context, saveWait, async () => {
      const fields = parseInfo(await ask('INFO', 'persistence')).get('persistence');
      const forks = ['rdb_bgsave_in_progress', 'aof_rewrite_in_progress'];
      return forks.some((name) => fields?.get(name) === '1')
        ? { done: false, seen: 'a fork is running' }
        : { done: true, value: fields?.get('rdb_last_bgsave_status') };
    });
  await awaitNoFork();
  const beginUs = clock.nowUs();
  await ask('BGSAVE');
  if ((await awaitNoFork()) !== 'ok') throw new Error('BGSAVE failed');
  return Math.round((clock.nowUs() - beginUs) / 1000);
}
