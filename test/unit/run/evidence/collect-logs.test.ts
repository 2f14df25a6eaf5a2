import { describe, expect, test } from 'vitest';
import { WriteError } from '../../../../src/model/errors.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import type { PodState } from '../../../../src/model/kube/pod.ts';
import {
  afterInterruptionMs,
  beforeFaultMs,
  collectLogs,
  keepLogsBeforeFault,
  type LogContext,
} from '../../../../src/run/evidence/collect-logs.ts';
import { advance, emptyWorld } from '../../../../src/topology/state.ts';

function pod(name: string, { uid = name, restarts = 0, terminating = false } = {}): PodState {
  const container = {
    name: 'redis',
    image: 'redis:8.0',
    state: 'running' as const,
    restarts,
    ready: true,
    reason: null,
    message: null,
    exitCode: null,
    lastExit: null,
  };
  return {
    name,
    uid,
    terminating,
    labels: {},
    owner: null,
    nodeName: null,
    reason: null,
    phase: 'Running',
    ips: [],
    ready: true,
    finalizers: [],
    containers: [container],
  };
}

/** Pods whose logs name their uid. The API never answers for `silent`; timers fire on demand. */
function cluster(...pods: PodState[]) {
  const files: Record<string, string> = {};
  const notes: string[] = [];
  const timers = new Map<number, () => void>();
  const interruption = new AbortController();
  let world = emptyWorld;
  const record = (body: EventBody) => {
    if (body.kind === 'note') notes.push(body.text);
    world = advance(world, { seq: 1, atUs: 0, ...body });
  };
  const see = (state: PodState) => record({ kind: 'pod', part: 'redis', pod: state });
  const remove = (name: string) => record({ kind: 'pod-gone', name, uid: name });
  pods.forEach(see);
  const context: LogContext = {
    signal: interruption.signal,
    redact: (text) => text.replaceAll('hunter2', '***'),
    clock: { sleep: (ms) => new Promise((resolve) => timers.set(ms, resolve)) },
    folder: {
      write(name, content) {
        files[name] = String(content);
      },
    },
    setup: { objects: [], selector: null, redisPorts: new Map() },
    recorder: {
      record,
      events: [],
      get world() {
        return world;
      },
    },
    provider: {
      list: async () => [],
      async logs(name, _container, { previous }, signal) {
        signal.throwIfAborted();
        if (name === 'forbidden') throw new Error('403');
        if (name === 'silent') {
          await new Promise((_, reject) => signal.addEventListener('abort', reject));
        }
        const found = [...world.pods.values()].find((entry) => entry.pod.name === name);
        return `${previous ? 'previous ' : ''}${found?.pod.uid} hunter2`;
      },
    },
  };
  return {
    stage: context,
    files,
    notes,
    timers,
    see,
    remove,
    interrupt: () => interruption.abort(),
  };
}

describe('at the end of a run', () => {
  test('saves the redacted log of each container, and of the one before a restart', async () => {
    const {
      stage: context,
      files,
      notes,
      timers,
    } = cluster(pod('a', { restarts: 1 }), pod('forbidden'));
    await collectLogs(context);
    expect(files).toEqual({
      'logs/a.redis.log': 'a ***',
      'logs/a.redis.previous.log': 'previous a ***',
    });
    expect(notes).toEqual(['no log of forbidden/redis: 403']);
    expect(timers.size).toBe(0);
  });

  test.each(['before', 'during'])(
    'an interruption %s the collection keeps the logs that arrive by the deadline',
    async (when) => {
      const { stage: context, files, notes, timers, interrupt } = cluster(pod('a'), pod('silent'));
      if (when === 'before') interrupt();
      const collecting = collectLogs(context);
      interrupt();
      timers.get(afterInterruptionMs)?.();
      await collecting;
      expect(files).toEqual({ 'logs/a.redis.log': 'a ***' });
      expect(notes).toEqual(['no log of silent/redis: no answer within 2000 ms']);
    },
  );

  test('a log that cannot be written is an error and not a note', async () => {
    const write = () => {
      throw new WriteError('logs', new Error('ENOSPC'));
    };
    const { stage: context } = cluster(pod('a'));
    await expect(collectLogs({ ...context, folder: { write } })).rejects.toThrow(WriteError);
  });
});

describe('around a fault', () => {
  test('keeps the earlier logs of deleted and restarted pods, and of no others', async () => {
    const names = ['replaced', 'held', 'restarted', 'untouched'];
    const { stage: context, files, see, remove } = cluster(...names.map((name) => pod(name)));
    {
      using _logs = await keepLogsBeforeFault(context, 'f2');
      remove('replaced');
      see(pod('replaced', { uid: 'successor' }));
      see(pod('held', { terminating: true }));
      see(pod('restarted', { restarts: 1 }));
    }
    expect(files, 'nothing is redacted under load').toEqual({});
    await collectLogs(context);
    expect(Object.entries(files).filter(([name]) => name.includes('before'))).toEqual([
      ['logs/f2-before/replaced.redis.log', 'replaced ***'],
      ['logs/f2-before/held.redis.log', 'held ***'],
      ['logs/f2-before/restarted.redis.log', 'restarted ***'],
    ]);
    expect(files['logs/replaced.redis.log']).toBe('successor ***');
  });

  test.each([
    [false, [['Unable to AUTH to MASTER: ***']]],
    [true, []],
  ])(
    'with recovered %s, records of the failed syncs since then: %j',
    async (recovered, expected) => {
      const { stage } = cluster({ ...pod('a'), ips: ['10.0.0.1'] });
      let log = 'Error condition on socket for SYNC: before the fault\n';
      const lines: (readonly string[])[] = [];
      using logs = await keepLogsBeforeFault(
        {
          ...stage,
          setup: { ...stage.setup, redisPorts: new Map([['redis', 6379]]) },
          provider: { ...stage.provider, logs: async () => log },
          recorder: {
            ...stage.recorder,
            record: (event) => event.kind === 'log-excerpt' && lines.push(event.lines),
          },
        },
        'f1',
      );
      log += 'Unable to AUTH to MASTER: hunter2\n';
      await logs.recordTrouble(recovered);
      expect(lines).toEqual(expected);
    },
  );

  test('keeps every log when the run is interrupted before it saw a deletion', async () => {
    const { stage: context, files, interrupt } = cluster(pod('a'));
    {
      using _logs = await keepLogsBeforeFault(context, 'f1');
      interrupt();
    }
    await collectLogs(context);
    expect(files).toEqual({ 'logs/f1-before/a.redis.log': 'a ***', 'logs/a.redis.log': 'a ***' });
  });

  test('skips a slow log, and notes that if its pod is deleted', async () => {
    const { stage: context, notes, timers, remove } = cluster(pod('silent'), pod('forbidden'));
    const reading = keepLogsBeforeFault(context, 'f1');
    timers.get(beforeFaultMs)?.();
    {
      using _logs = await reading;
      remove('silent');
    }
    expect(notes).toEqual(['no log of silent/redis before f1: no answer within 5000 ms']);
  });

  test('an interruption ends the reading, so that no fault follows', async () => {
    const { stage: context, interrupt } = cluster(pod('silent'));
    const reading = keepLogsBeforeFault(context, 'f1');
    interrupt();
    await expect(reading).rejects.toThrow(/aborted/);
  });
});
