import { describe, expect, test } from 'vitest';
import { buildHistory } from '../../../../src/checker/history.ts';
import type { EventBody, RunEvent } from '../../../../src/model/event.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import type { FaultPlan } from '../../../../src/model/fault-step.ts';
import { NoFaultTarget } from '../../../../src/run/context.ts';
import { type CampaignContext, campaign, jitterMs } from '../../../../src/run/fault/campaign.ts';
import { clusterTopology } from '../../../../src/topology/cluster/cluster.ts';
import { type ViewChange, viewEvent } from '../../checker/script-cluster.ts';
import { ipOf, plan } from '../../checker/script-plan.ts';

/** A campaign on a simulated clock; each fault takes 10 s. */
async function run(
  faults: Partial<FaultPlan>,
  deeds: {
    readonly contradictionAfter?: number;
    readonly failedAfter?: number;
    readonly mustFail?: ['promotion'];
    readonly nothingLeftAt?: number;
    readonly ownApp?: boolean;
    readonly loss?: 'any';
    /** A cluster whose servers may not have their data after a plain delete. */
    readonly forgetful?: boolean;
    /** The length of a host stall, in seconds. */
    readonly stillSeconds?: number;
    /** When a master that no fault hit turned into a replica, ms. */
    readonly replacedAtMs?: number;
  } = {},
) {
  let nowUs = 0;
  const done: { number: number; atMs: number }[] = [];
  const notes: string[] = [];
  const events: RunEvent[] = Array.from({ length: deeds.stillSeconds ?? 0 }, (_, second) => ({
    atUs: (second + 1) * 1e6,
    kind: 'host',
    loopLagMs: 900,
    steal: 0,
    cpuPressure: 1,
  })) as RunEvent[];
  if (deeds.replacedAtMs !== undefined) {
    const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
    const demoted: ViewChange = (_pod, _ms, server) => ({
      ...server,
      replication: { ...server.replication, role: 'slave' },
    });
    events.push(
      { ...viewEvent(1, 0, now, undefined), atUs: 0 } as RunEvent,
      { ...viewEvent(1, 0, now, demoted), atUs: deeds.replacedAtMs * 1000 } as RunEvent,
    );
  }
  const context: CampaignContext = {
    plan: {
      ...plan,
      seed: 7,
      assert: { ...plan.assert, loss: deeds.loss ?? 'window', mustFail: deeds.mustFail ?? [] },
      faults: { ...plan.faults, failovers: null, jitterMs: 1000, ...faults },
    },
    clock: {
      nowUs: () => nowUs,
      wallMs: () => nowUs / 1000,
      sleep: async (ms) => {
        nowUs += ms * 1000;
      },
    },
    recorder: {
      events,
      nowUs: () => nowUs,
      record: (body: EventBody) => {
        if (body.kind === 'note') notes.push(body.text);
      },
    } as unknown as CampaignContext['recorder'],
    progress: { say: () => {}, status: () => {}, phase: () => {}, end: () => {} },
    state: {},
    history: buildHistory(0),
    signal: new AbortController().signal,
    topology: {
      failovers: deeds.forgetful ? 1 : 3,
      timing: clusterTopology.timing,
      defaults: { silenceMs: 5000, known: true },
    },
    setup: { topology: 'cluster', app: { own: deeds.ownApp ?? true } },
  };
  await campaign(context, {
    failover: async (number) => {
      if (number === deeds.nothingLeftAt) throw new NoFaultTarget('no majority');
      done.push({ number, atMs: nowUs / 1000 });
      const seen = { kind: 'snapshot', stage: 'before', faultId: 'f1', mayForget: true };
      if (deeds.forgetful) events.push(seen as RunEvent);
      nowUs += 10e6;
    },
    hasFailed: async () => done.length >= (deeds.failedAfter ?? 99),
    contradiction: () =>
      done.length >= (deeds.contradictionAfter ?? 99) ? 'hits gave 7 twice' : null,
  });
  return { done, notes, plan: context.plan };
}
const step = (fault: FaultName, pauseMs = 0) => ({
  fault,
  target: null,
  awayMs: null,
  graceSeconds: null,
  pauseMs,
  mustFail: [],
  hold: 'auto' as const,
});

describe('how many faults', () => {
  test('injects as many as the plan or the topology asks for', async () => {
    expect((await run({ failovers: 5 })).done).toHaveLength(5);
    expect((await run({})).done).toHaveLength(3);
  });
  test('adds a plain delete when only that shows whether data persists', async () => {
    expect((await run({}, { forgetful: true })).done).toHaveLength(2);
    expect((await run({ failovers: 1 }, { forgetful: true })).done).toHaveLength(1);
  });
  test('runs the steps in order, with their repeats', async () => {
    const { done } = await run({ steps: [step('master-delete'), step('noop')], repetitions: 2 });
    expect(done).toHaveLength(4);
  });
  test('injects overlapping faults together with the first', async () => {
    const steps = [step('loss'), { ...step('replica-delete'), overlap: true }, step('noop')];
    const { done } = await run({ steps, repetitions: 2 });
    expect(done.map(({ number }) => number)).toEqual([1, 3, 4, 6]);
  });
  test('injects at least one, and none after --minutes', async () => {
    const { done } = await run({ minutes: 1, jitterMs: 0 });
    expect(done.map(({ atMs }) => atMs)).toEqual([0, 10_000, 20_000, 30_000, 40_000, 50_000]);
    expect((await run({ minutes: 0.001 })).done).toHaveLength(1);
  });
});

describe('the time of each fault', () => {
  test('follows its pause plus a jitter that the seed fixes', async () => {
    const steps = [step('master-delete'), step('master-delete', 5000)];
    const first = await run({ steps });
    expect((await run({ steps })).done).toEqual(first.done);
    expect(first.done[0]?.atMs).toBe(0);
    const added = jitterMs(first.plan, 2);
    expect(added).toBeGreaterThan(0);
    expect(added).toBeLessThanOrEqual(1000);
    expect(first.done[1]?.atMs).toBe(10_000 + 5000 + added);
  });
});

describe('when it ends early', () => {
  test.each([
    [1, 2],
    [3, 3],
    [99, 5],
  ])(
    'a repeat that may end from fault 2 on, and fails after %d, meets %d',
    async (failedAfter, count) => {
      const { done } = await run({ failovers: 5, endsAtFailureFrom: 2 }, { failedAfter });
      expect(done).toHaveLength(count);
    },
  );
  test('stops at the first consistency violation and reports it', async () => {
    const { done, notes } = await run({ failovers: 5 }, { contradictionAfter: 2 });
    expect(done).toHaveLength(2);
    expect(notes).toEqual(['no more faults after 2: hits gave 7 twice']);
  });
  test('continues with --keep-going, or when a value may legitimately repeat', async () => {
    const after = { contradictionAfter: 1 };
    expect((await run({ failovers: 3, keepGoing: true }, after)).done).toHaveLength(3);
    expect((await run({ failovers: 3, name: 'process-kill' }, after)).done).toHaveLength(3);
    expect((await run({ failovers: 3 }, { ...after, ownApp: false })).done).toHaveLength(3);
    expect((await run({ failovers: 3 }, { ...after, loss: 'any' })).done).toHaveLength(3);
  });
  test('continues when a host stall made the cluster replace a healthy master', async () => {
    const deeds = { contradictionAfter: 1, stillSeconds: 6, replacedAtMs: 7000 };
    expect((await run({ failovers: 3 }, deeds)).done).toHaveLength(3);
  });
  test.each([
    ['a stall that replaced no master', { stillSeconds: 6 }],
    ['a master that was replaced without a stall', { replacedAtMs: 7000 }],
    ['a master that was replaced long after a stall', { stillSeconds: 6, replacedAtMs: 60_000 }],
  ])('stops despite %s', async (_, deeds) => {
    const { done } = await run({ failovers: 3 }, { contradictionAfter: 1, ...deeds });
    expect(done).toHaveLength(1);
  });
  test('stops without an error when no target is left', async () => {
    const { done, notes } = await run({ failovers: 5 }, { nothingLeftAt: 3 });
    expect(done).toHaveLength(2);
    expect(notes).toEqual(['no more faults after 2: no majority']);
  });
});

test.for([{ failedAfter: 2 }, { contradictionAfter: 2 }])(
  'the default faults with a crash stop at %j, unless the plan wants them all',
  async (failure) => {
    expect((await run({ crash: true })).done).toHaveLength(4);
    expect((await run({ crash: true }, failure)).done).toHaveLength(2);
    expect((await run({ crash: true, keepGoing: true }, failure)).done).toHaveLength(4);
    expect((await run({ crash: true }, { ...failure, mustFail: ['promotion'] })).done).toHaveLength(
      4,
    );
  },
);

test('without a crash, a failed check stops no fault', async () => {
  expect((await run({}, { failedAfter: 1 })).done).toHaveLength(3);
});
