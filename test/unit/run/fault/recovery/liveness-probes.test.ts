import { describe, expect, test } from 'vitest';
import { diskFull } from '../../../../../src/fault/node/disk-full.ts';
import { dns } from '../../../../../src/fault/node/dns.ts';
import type { EventBody } from '../../../../../src/model/event.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import {
  awaitLivenessProbes,
  beginProbeCounting,
  outlastLivenessProbes,
} from '../../../../../src/run/fault/recovery/liveness-probes.ts';

/** Faults wait for delayed liveness probes to start; a delay that is too long is recorded. */
async function waited(livenessProbe: object | null, failsAt?: string, victims: string[] = []) {
  let nowMs = Date.parse('2026-01-01T00:00:20Z');
  const fromMs = nowMs;
  const told: EventBody[] = [];
  const pod: KubeObject = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'redis-0', uid: 'a' },
    spec: { containers: [{ name: 'redis', ...(livenessProbe ? { livenessProbe } : {}) }] },
    status: {
      containerStatuses: [
        { name: 'redis', state: { running: { startedAt: '2026-01-01T00:00:00Z' } } },
      ],
    },
  };
  const failure = {
    reason: 'Unhealthy',
    message: 'Liveness probe failed: timeout',
    involvedObject: { uid: 'a' },
    lastTimestamp: failsAt,
  };
  const clock = {
    wallMs: () => nowMs,
    sleep: async (ms: number) => {
      nowMs += ms;
    },
  };
  await awaitLivenessProbes(
    {
      clock,
      provider: {
        list: async (kind: string) => (kind === 'Pod' ? [pod] : failsAt ? [failure] : []),
      },
      recorder: { events: [], nowUs: () => 0, record: (event: EventBody) => told.push(event) },
      progress: { status: () => {} },
      signal: new AbortController().signal,
    } as unknown as Parameters<typeof awaitLivenessProbes>[0],
    'f1',
    victims,
  );
  return { seconds: (nowMs - fromMs) / 1000, told };
}

test.each([null, {}, { periodSeconds: 60 }, { initialDelaySeconds: 5 }])(
  'nothing to wait for: %j',
  async (probe) => {
    expect(await waited(probe)).toEqual({ seconds: 0, told: [] });
  },
);

test('a probe that begins 30 s after the start is waited for', async () => {
  const probe = { initialDelaySeconds: 30, periodSeconds: 5 };
  expect(await waited(probe)).toEqual({ seconds: 15, told: [] });
});

test('records a probe that starts after minutes instead of waiting for it', async () => {
  expect(await waited({ initialDelaySeconds: 300 })).toEqual({
    seconds: 0,
    told: [
      {
        kind: 'unprobed',
        faultId: 'f1',
        probes: [{ pod: 'redis-0', container: 'redis', state: 'delayed', inMs: 290_000 }],
      },
    ],
  });
});

test('waits for the next attempt of a failing probe, except on the fault’s victim', async () => {
  const failed = '2026-01-01T00:00:18Z';
  expect(await waited({}, failed)).toEqual({ seconds: 11, told: [] });
  expect(await waited({}, failed, ['a'])).toEqual({ seconds: 0, told: [] });
});

describe('a probe that fails without an Event', () => {
  interface Script {
    /** The pod's only Event. Null: listing is forbidden. */
    readonly event: object | null;
    readonly probe?: object;
    readonly killedAtS?: number;
    /** The kubelet's counters at a second. Left out: it refuses to tell. */
    readonly counts?: (seconds: number) => { passed: number; other: number };
  }

  /** The fault lands, or Redis recovers, at second 0. The probe gives up after six times 10 s. */
  function cluster({ event, probe, killedAtS = Infinity, counts }: Script, hasRecovered = true) {
    const seen = { seconds: 0, states: [] as string[] };
    const asked: number[] = [];
    const pod = () => {
      const startedAt = new Date(
        1000 * (seen.seconds < killedAtS ? -600 : killedAtS),
      ).toISOString();
      return {
        metadata: { name: 'redis-0', uid: 'a' },
        spec: {
          nodeName: 'n',
          containers: [{ name: 'redis', livenessProbe: { failureThreshold: 6, ...probe } }],
        },
        status: { containerStatuses: [{ name: 'redis', state: { running: { startedAt } } }] },
      };
    };
    const list = async (kind: string) => {
      if (kind === 'Pod') return [pod()];
      if (event === null) throw new Error('forbidden');
      return [{ involvedObject: { uid: 'a' }, ...event }];
    };
    const context = {
      clock: {
        wallMs: () => seen.seconds * 1000,
        sleep: async (ms: number) => {
          seen.seconds += ms / 1000;
        },
      },
      provider: {
        list,
        async probeCounts() {
          asked.push(seen.seconds);
          if (!counts) throw new Error('forbidden');
          const count = { uid: 'a', container: 'redis', probe: 'Liveness' };
          const ofReadiness = { ...count, probe: 'Readiness', passed: seen.seconds, other: 0 };
          return [{ ...count, ...counts(seen.seconds) }, ofReadiness];
        },
      },
      state: {},
      recorder: {
        events: hasRecovered ? [{ kind: 'phase', name: 'window', edge: 'begin', atUs: 0 }] : [],
        nowUs: () => seen.seconds * 1e6,
        record: (one: EventBody) =>
          one.kind === 'unprobed' && seen.states.push(...one.probes.map(({ state }) => state)),
      },
      progress: { status() {} },
      signal: new AbortController().signal,
    } as never;
    return { context, seen, asked };
  }
  const event = { count: 25 };

  test.each<[string, Script, number, string[]]>([
    ['for one attempt while Events arrive', { event: { count: 24 } }, 13, []],
    [
      'for one attempt on embedded',
      { event: { ...event, source: { component: 'embedded' } } },
      13,
      [],
    ],
    ['until the kill', { event, killedAtS: 89 }, 89, []],
    ['until no kill can come', { event }, 93, []],
    ['as long without the right to list Events', { event: null }, 93, []],
    [
      'as long with merged Events',
      { event: { message: '(combined from similar events): a' } },
      93,
      [],
    ],
    [
      'until the deadline',
      { event, probe: { terminationGracePeriodSeconds: 600 } },
      313.5,
      ['unreported'],
    ],
  ])('keeps the disk full %s', async (_, script, seconds, states) => {
    const { context, seen } = cluster(script);
    await outlastLivenessProbes(
      context,
      { id: 'f1', targets: [{ uid: 'a' }], fault: diskFull } as never,
      0,
    );
    expect(seen).toEqual({ seconds, states });
  });

  test.each<[string, Script, number, string[]]>([
    ['for one attempt if it passes', { event: { count: 1 } }, 13, []],
    ['until the kill', { event, killedAtS: 31 }, 31, []],
    ['for 30 s more at most', { event }, 43.5, ['unreported']],
  ])('keeps DNS silent %s', async (_, script, seconds, states) => {
    const { context, seen } = cluster(script);
    await outlastLivenessProbes(
      context,
      { id: 'f1', targets: [{ uid: 'a' }], fault: dns } as never,
      0,
    );
    expect(seen).toEqual({ seconds, states });
  });

  test.each<[string, Script, boolean, number, string[]]>([
    ['is outlasted after a recovery', { event }, true, 63, []],
    ['is ruled out by an old container before the first fault', { event }, false, 0, []],
    [
      'is recorded if it takes minutes',
      { event, probe: { periodSeconds: 60 } },
      true,
      0,
      ['unreported'],
    ],
  ])('%s', async (_, script, hasRecovered, seconds, states) => {
    const { context, seen } = cluster(script, hasRecovered);
    await awaitLivenessProbes(context, 'f1');
    expect(seen).toEqual({ seconds, states });
  });

  /** An attempt ends at seconds 4, 14, 24 and so on. */
  const attempts = (seconds: number) => Math.floor((seconds + 6) / 10);
  const passing = (seconds: number) => ({ passed: 50 + attempts(seconds), other: 7 });

  test.each<[string, Omit<Script, 'event'>, number]>([
    ['has passed with its next attempt', { counts: passing }, 4],
    [
      'is watched until the kill while it fails',
      { counts: (seconds) => ({ passed: 50, other: attempts(seconds) }), killedAtS: 54 },
      54,
    ],
    [
      'is watched until it passes again',
      {
        counts: (seconds) => ({
          passed: seconds < 24 ? 0 : 1,
          other: Math.min(2, attempts(seconds)),
        }),
      },
      24,
    ],
    [
      'has not passed when one reading shows a pass and a failure',
      { counts: (seconds) => ({ passed: attempts(seconds), other: attempts(seconds) }) },
      63,
    ],
    ['is outlasted while the counters stand still', { counts: () => passing(0) }, 63],
  ])('by the kubelet’s counters, %s', async (_, script, seconds) => {
    const { context, seen } = cluster({ event, ...script });
    await awaitLivenessProbes(context, 'f1');
    expect(seen).toEqual({ seconds, states: [] });
  });

  test.each([
    ['needs no wait if it has passed during the stability window', passing, 10],
    [
      'needs another attempt if it has also failed in that window',
      (s) => ({ passed: attempts(s), other: +(s > 9) }),
      14,
    ],
  ])('%s', async (_, counts, seconds) => {
    const { context, seen } = cluster({ event, counts });
    await beginProbeCounting(context);
    seen.seconds = 10;
    await awaitLivenessProbes(context, 'f1');
    expect(seen.seconds).toBe(seconds);
  });

  test('takes no pass from before the recovery', async () => {
    const { context, seen } = cluster({ event, counts: (s) => ({ passed: +(s >= -5), other: 0 }) });
    seen.seconds = -10;
    await beginProbeCounting(context);
    seen.seconds = 0;
    await awaitLivenessProbes(context, 'f1');
    expect(seen.seconds).toBe(63);
  });

  test('stops asking a kubelet that refuses, and asks none while Events arrive', async () => {
    const [refusing, calm] = [cluster({ event }), cluster({ event: { count: 1 } })];
    for (const { context } of [refusing, calm]) await awaitLivenessProbes(context, 'f1');
    expect([refusing.asked, calm.asked]).toEqual([[0, 0.5, 1], []]);
  });
});
