import { describe, expect, test } from 'vitest';
import type { PodState } from '../../../../src/model/kube/pod.ts';
import { check, failedChecks, judge } from '../judging.ts';
import type { ScriptOptions } from '../script.ts';
import { podState } from '../script-cluster.ts';
import { ipOf, newIp } from '../script-plan.ts';

/** Goal: a server which the fault did not target neither crashes nor stays unready without a word. */
const podAt = (ms: number, change: Partial<PodState>): ScriptOptions => ({
  events: (events) => [
    ...events,
    { atUs: ms * 1000, kind: 'pod', part: 'redis', pod: { ...podState(2, ipOf(0)), ...change } },
  ],
});
const restarted = (reason: string, exitCode: number): Partial<PodState> => ({
  containers: podState(2, ipOf(0)).containers.map((container) => ({
    ...container,
    restarts: 1,
    lastExit: { reason, exitCode },
  })),
});
const converged = (options: ScriptOptions) => {
  const evaluation = judge(options);
  return { ...check(evaluation, 'topology-converged'), failed: failedChecks(evaluation) };
};

describe('a server which the fault did not target', () => {
  test.each([25_000, 30_000, 60_000])('crashes at %d ms, and heals', (ms) => {
    expect(converged(podAt(ms, restarted('OOMKilled', 137)))).toMatchObject({
      failed: ['topology-converged'],
      observed:
        'redis-2, which the fault did not target, restarted: redis OOMKilled, exit code 137',
    });
  });
  test.each([
    ['maxmemory', ['topology-converged']], // its own probe may write, and kills it then
    ['process-pause', []],
  ] as const)(
    'a victim that restarts while %s lasts fails only if it was to keep running',
    (name, failed) => {
      const victim: PodState = { ...podState(0, ipOf(0)), ...restarted('Error', 1) };
      const events: ScriptOptions['events'] = (all) => [
        ...all,
        { atUs: 20.1e6, kind: 'pod', part: 'redis', pod: victim },
      ];
      expect(converged({ name, hold: 'none', events }).failed).toEqual(failed);
    },
  );
  test.each([
    ['delayed', 'redis-2 was to begin only 4m50s later'],
    ['unreported', 'redis-2 was not shown to pass'],
  ] as const)('a liveness probe that is %s gives a note', (state, words) => {
    const probes = [{ pod: 'redis-2', container: 'redis', state, inMs: 290_000 }] as const;
    const events: ScriptOptions['events'] = (all) => {
      const faultId = all.find((event) => event.kind === 'fault')?.faultId ?? '';
      return [{ atUs: 19e6, kind: 'unprobed', faultId, probes }, ...all];
    };
    expect(converged({ events })).toMatchObject({
      verdict: 'pass',
      note: expect.stringContaining(words),
    });
  });
  test('that restarted before the fault is another matter', () => {
    expect(converged(podAt(5000, restarted('Error', 1))).verdict).toBe('pass');
  });
  test.each([30, 90])('is killed from outside at %d s: fails, but after a host stall', (atS) => {
    const kill = podAt(atS * 1000, restarted('Error', 137));
    expect(converged(kill)).toMatchObject({
      failed: ['topology-converged'],
      cause: { id: 'healthy-servers-stopped' },
    });
    const still: ScriptOptions = {
      events: (events) =>
        (kill.events?.(events) ?? events).map((e) =>
          e.kind === 'host' && e.atUs > (atS - 9) * 1e6 && e.atUs < (atS - 1) * 1e6
            ? { ...e, loopLagMs: 900, cpuPressure: 0.99 }
            : e,
        ),
    };
    expect(converged(still)).toMatchObject({
      failed: [],
      verdict: 'inconclusive',
      observed: expect.stringContaining('stalled'),
    });
  });
  test('is killed from outside and stays unready: the kill is the cause', () => {
    const killed = podAt(30_000, { ...restarted('Completed', 0), ready: false });
    expect(converged(killed)).toMatchObject({
      verdict: 'fail',
      observed: expect.stringContaining('not ready'),
      cause: { id: 'healthy-servers-stopped' },
    });
  });
  test('goes on while a container beside it restarts: a warning', () => {
    const [redis] = podState(2, ipOf(0)).containers;
    if (!redis) throw new Error('a pod without a container');
    const lastExit = { reason: 'Error', exitCode: 1 };
    const beside = podAt(40_000, {
      containers: [redis, { ...redis, name: 'exporter', restarts: 1, lastExit }],
    });
    expect(converged(beside)).toMatchObject({
      verdict: 'pass',
      failed: [],
    });
    expect(judge(beside).warnings).toMatchObject([
      {
        id: 'unrelated-disruption',
        message: 'redis-2, which the fault did not target, restarted: exporter Error, exit code 1',
      },
    ]);
    // whose process it was, only a server that was seen since can tell
    const anew: ScriptOptions = {
      ...beside,
      view: (pod, ms, server) =>
        pod === 'redis-2' && ms > 40_000 ? { ...server, runId: 's'.repeat(40) } : server,
    };
    expect(converged(anew).failed).toEqual(['topology-converged']);
    const unseen: ScriptOptions = {
      events: (events) => [
        ...(beside.events?.(events) ?? events),
        { atUs: 50e6, kind: 'target-gone', pod: 'redis-2', uid: 'uid-2' },
      ],
    };
    expect(converged(unseen)).toMatchObject({ verdict: 'inconclusive', failed: [] });
  });
  test('restarts within its container', () => {
    const evaluation = converged({
      view: (pod, ms, server) =>
        pod === 'redis-2' && ms > 40_000 ? { ...server, runId: 's'.repeat(40) } : server,
    });
    expect(evaluation).toMatchObject({
      failed: ['topology-converged'],
      observed: expect.stringContaining('the server of redis-2, which the fault did not target'),
    });
  });
  test('whose pod is removed: inconclusive', () => {
    const removed = converged({
      events: (events) => [
        ...events,
        { atUs: 99.9e6, kind: 'pod-gone', name: 'redis-2', uid: 'uid-2' },
      ],
    });
    expect(removed).toMatchObject({ verdict: 'inconclusive' });
    expect(removed.observed).toContain('redis-2, which the fault did not target, was removed');
  });
  test('stays unready after the first recovery', () => {
    expect(converged(podAt(60_000, { ready: false }))).toMatchObject({
      failed: ['topology-converged'],
      observed: expect.stringContaining('then not ready for the last'),
    });
    expect(converged(podAt(97_000, { ready: false })).verdict).toBe('pass');
  });
});

describe('a server that had come back', () => {
  /** The successor of the victim, from this moment (ms) on; all is healthy from 34 s on. */
  const anew = (fromMs: number, kind?: ScriptOptions): ScriptOptions => ({
    ...kind,
    view: (pod, ms, server) =>
      pod === 'redis-0' && ms > fromMs ? { ...server, runId: 's'.repeat(40) } : server,
  });
  const counted = (ms: number, exitCode: number): ScriptOptions => ({
    events: (events) => [
      ...events,
      {
        atUs: ms * 1000,
        kind: 'pod',
        part: 'redis',
        pod: {
          ...podState(0, newIp),
          uid: 'uid-0b',
          ...restarted(exitCode === 137 ? 'Killed' : 'Error', exitCode),
        },
      },
    ],
  });
  test('crashes after recovery: fails, even when it restarts at once', () => {
    expect(converged(anew(60_000))).toMatchObject({
      failed: ['topology-converged'],
      observed: 'the server of redis-0, which had come back, was restarted (its run_id changed)',
    });
    expect(converged(counted(60_000, 139))).toMatchObject({
      failed: ['topology-converged'],
      observed: 'redis-0, which had come back, restarted: redis Error, exit code 139',
    });
    expect(converged(counted(60_000, 137)).failed).toEqual(['topology-converged']);
  });
  test('may need several tries until then, and the kubelet may count late', () => {
    expect(converged(counted(33_500, 1)).verdict).toBe('pass');
    expect(converged(counted(36_000, 1)).verdict).toBe('pass');
    expect(converged(anew(20_000)).verdict).toBe('pass');
  });
  test('may be killed for its wait for DNS, until a grace period after the healing', () => {
    const verdictOf = (ms, exitCode) =>
      converged({ ...counted(ms, exitCode), name: 'start-without-dns' }).verdict;
    expect(verdictOf(60_000, 137)).toBe('pass');
    expect(verdictOf(60_000, 139)).toBe('fail');
    expect(verdictOf(74_000, 137)).toBe('fail');
  });
  test('killed from outside on a stalled host: inconclusive', () => {
    const kill = counted(60_000, 137);
    const still: ScriptOptions = {
      events: (events) =>
        (kill.events?.(events) ?? events).map((e) =>
          e.kind === 'host' && e.atUs > 40e6 && e.atUs < 58e6 ? { ...e, loopLagMs: 900 } : e,
        ),
    };
    expect(converged(still)).toMatchObject({ failed: [], verdict: 'inconclusive' });
  });
});
