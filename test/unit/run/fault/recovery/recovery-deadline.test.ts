import { describe, expect, test } from 'vitest';
import { indexSoFar } from '../../../../../src/checker/questions.ts';
import {
  convergenceFindings,
  recoveryOf,
} from '../../../../../src/checker/structure/convergence.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import { awaitStable } from '../../../../../src/run/fault/recovery/after-handover.ts';
import { awaitRecovery } from '../../../../../src/run/fault/rollout/await-rollout.ts';
import type { InjectedFault } from '../../../../../src/run/injected-fault.ts';
import type { Awaited } from '../../../../../src/run/watch/progress.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { clusterTopology } from '../../../../../src/topology/cluster/cluster.ts';
import { type ScriptOptions, scriptRun } from '../../../checker/script.ts';
import type { ViewChange } from '../../../checker/script-cluster.ts';
import { ipOf } from '../../../checker/script-plan.ts';

/**
 * Goal: a failure uses up one deadline (60 s), and a recovery within it passes. Method: the run's waits
 * and then the checker, on a script that plays on a simulated clock. Times are seconds since the
 * release. The victim is back at 6.
 */
const releasedMs = 28_000;
type When = (seconds: number) => boolean;
const always = () => true;

const ofVictim =
  (change: (server: Parameters<ViewChange>[2]) => object) =>
  (when: When): ViewChange =>
  (pod, atMs, server) =>
    pod === 'redis-0' && atMs > releasedMs && when((atMs - releasedMs) / 1000)
      ? { ...server, ...change(server) }
      : server;
const linkDown = ofVictim(({ replication }) => ({
  replication: { ...replication, masterLink: 'down' },
}));
const oldAddress = ofVictim(({ nodes }) => ({
  nodes: nodes.map((node, index) => (index === 0 ? { ...node, ip: ipOf(0) } : node)),
}));
const busy: ScriptOptions = {
  events: (events) =>
    events.map((one) =>
      one.kind === 'host' && one.atUs > releasedMs * 1000 ? { ...one, runDelay: 0.6 } : one,
    ),
};

const repairing: RunEvent = {
  atUs: 0,
  kind: 'places',
  places: [],
  declared: { workloads: [], blockedLinks: [], mayRepair: true },
};

async function recover(options: ScriptOptions, waitsFromS = 0) {
  const { plan, events } = scriptRun({ endMs: 200_000, ...options });
  const pending = [...events];
  let nowUs = 0;
  const play = (ms: number) => {
    nowUs += ms * 1000;
    while (pending[0]?.atUs <= nowUs) recorder.record(pending[0], pending.shift()?.atUs);
  };
  const clock = { nowUs: () => nowUs, wallMs: () => 0, sleep: async () => play(1000) };
  const recorder = openRecorder(clock, 0, { write() {} } as unknown as NdjsonWriter);
  const now = (inMs = 0) => Math.floor((nowUs / 1000 + inMs - releasedMs) / 1000);
  const lines: string[] = [];
  const context = {
    ...{ plan, recorder, clock, topology: clusterTopology, setup: { topology: 'cluster' } },
    state: {},
    signal: new AbortController().signal,
    progress: {
      status() {},
      say: (text: string) => lines.push(`${now()}: ${text}`),
      waiting: ({ what, timeoutMs }: Awaited) =>
        void lines.push(`${now()} to ${now(timeoutMs)}: ${what}`),
    },
  } as unknown as TopologyContext;
  const soFar = () =>
    indexSoFar({ plan, topology: 'cluster', events: recorder.events, operations: [], nowUs });
  play(releasedMs + waitsFromS * 1000 + 20);
  const { timing, faults } = soFar();
  const injected = { id: 'f1', fault: {}, timing } as InjectedFault;
  const wait = [context, injected, faults[0].expectation, 60_000] as const;
  const recovered = (await awaitRecovery(...wait)) && (await awaitStable(...wait));
  const run = soFar();
  const findings = convergenceFindings(run, run.faults[0], recoveryOf(run, run.faults[0]));
  const red = findings.filter(({ verdict }) => verdict !== 'pass').map(({ verdict }) => verdict);
  const observed = findings.map((one) => one.observed).join('\n');
  return { recovered, endedAt: now(), red, observed, lines };
}

test('a relapse in the stability window gets no second deadline', async () => {
  const result = await recover({ view: linkDown((s) => s < 40 || s > 44) });
  expect(result).toMatchObject({ recovered: false, endedAt: 60, red: ['fail'] });
  expect(result.observed).toContain('not healthy within 1m0s');
  expect(result.lines).toContain('44 to 60: the set-up to be healthy');
});

test('a deadline that an earlier wait used up, as after a full disk, is not waited again', async () => {
  const result = await recover({ view: linkDown(always) }, 61);
  expect(result).toMatchObject({ endedAt: 61, red: ['fail'] });
});

test.each<[string, When]>([
  ['for the first time', (s) => s < 59],
  ['after a relapse', (s) => s < 40 || (s > 44 && s < 59)],
])('a set-up that heals %s just before the deadline gets its whole window', async (_, when) => {
  const result = await recover({ view: linkDown(when) });
  expect(result).toMatchObject({ recovered: true, endedAt: 69, red: [] });
});

test('a check that heals late gets its whole window although another has failed', async () => {
  const [link, address] = [
    linkDown((s) => s < 40 || s > 44),
    oldAddress((s) => s < 40 || (s > 44 && s < 58)),
  ];
  const view: ViewChange = (pod, atMs, server) =>
    link(pod, atMs, address(pod, atMs, server) ?? server);
  expect(await recover({ view })).toMatchObject({ endedAt: 68, red: ['fail'] });
});

describe('on a busy host', () => {
  test('a wrong address is named at once, and only the stalls before it move the deadline', async () => {
    const result = await recover({ ...busy, view: oldAddress(always) });
    expect(result).toMatchObject({ endedAt: 66, red: ['fail'] });
    expect(result.lines[1]).toMatch(/^8: ip-rewrite is at risk: redis-0 announces 10.0.0.1/);
  });

  test.each([
    [0.05, { recovered: false, endedAt: 62, red: ['fail'] }],
    [0.6, { recovered: true, red: [] }],
  ])(
    'beside our late loop, an observer that waits %d of its time says whether the set-up was delayed',
    async (runDelay, result) => {
      const withLooks = (one) =>
        one.kind === 'host' ? [{ atUs: one.atUs, kind: 'looks', looks: [], runDelay }, one] : one;
      const late = (one) => (one.runDelay === 0.6 ? { ...one, runDelay: 0, loopLagMs: 600 } : one);
      const events = (all) => busy.events(all).map(late).flatMap(withLooks);
      expect(await recover({ events, view: linkDown((s) => s < 100) })).toMatchObject(result);
    },
  );

  test('a slow recovery passes, and both the wait and the finding say that it had longer', async () => {
    const result = await recover({ ...busy, view: linkDown((s) => s < 100) });
    expect(result).toMatchObject({ recovered: true, red: [] });
    expect(result.observed).toContain('healthy after 1m40s (host stalls moved the deadline)');
    expect(result.lines.slice(0, 3)).toEqual([
      '0 to 60: the set-up to be healthy',
      expect.stringMatching(/^16 to 76: the set-up to be healthy: .*redis-0/),
      expect.stringMatching(/^77 to 120: the set-up to be healthy, with a later deadline: /),
    ]);
  });

  test.each<[string, ScriptOptions]>([
    [
      'a sidecar or a script that may repair it',
      { events: (events) => [repairing, ...(busy.events?.(events) ?? [])] },
    ],
    [
      'an existing set-up',
      { plan: (plan) => ({ ...plan, setup: { ...plan.setup, existing: true } }) },
    ],
    [
      '--green-within',
      { plan: (plan) => ({ ...plan, assert: { ...plan.assert, greenWithinMs: 60_000 } }) },
    ],
  ])('a wrong address may be corrected late with %s', async (_, options) => {
    const result = await recover({ ...busy, ...options, view: oldAddress((s) => s < 100) });
    expect(result).toMatchObject({ recovered: true, red: [] });
  });
});
