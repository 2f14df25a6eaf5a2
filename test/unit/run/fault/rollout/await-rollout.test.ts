import { describe, expect, test } from 'vitest';
import { rollingRestart } from '../../../../../src/fault/pods/rolling-restart.ts';
import { InfrastructureError } from '../../../../../src/model/errors.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { PodState } from '../../../../../src/model/kube/pod.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import { confirmLanded } from '../../../../../src/run/fault/inject/landing.ts';
import {
  awaitFirstServers,
  awaitRecovery,
  stalledAtServer,
} from '../../../../../src/run/fault/rollout/await-rollout.ts';
import { watchFirstStep } from '../../../../../src/run/fault/rollout/two-steps.ts';
import type { InjectedFault } from '../../../../../src/run/injected-fault.ts';
import { podState } from '../../../checker/script-cluster.ts';
import { ipOf, plan, victim } from '../../../checker/script-plan.ts';
import { containerOf, endedWith, sampleViolations } from '../../../checker/structure/bare-index.ts';

/**
 * Goal: a rollout is followed for as long as it makes progress, and then for `--green-within` (20 s).
 * Method: scripted pods, and a clock that advances by a second in each wait. Times are seconds.
 */
interface Script {
  /** The state of store-1's successor; the controller replaces store-0 at `nextAt`. */
  readonly successor: (seconds: number) => Partial<PodState>;
  readonly nextAt?: number;
  readonly minReadySeconds?: number;
  readonly recorded?: (seconds: number) => object | false;
  readonly isPulling?: boolean;
}

const podOf = (name: string, uid: string, change: Partial<PodState> = {}): PodState => ({
  ...podState(0, ipOf(0)),
  name,
  uid,
  owner: { kind: 'StatefulSet', name: 'store' },
  containers: [containerOf()],
  ...change,
});
const unready = { ready: false, containers: [containerOf({ ready: false })] };
const creating = {
  ready: false,
  phase: 'Pending' as const,
  containers: [containerOf({ ready: false, state: 'waiting', reason: 'ContainerCreating' })],
};
const crashing = (seconds: number) => ({ ready: false, containers: [endedWith(1, seconds)] });
const until = (end: number, state: Partial<PodState>) => (seconds: number) =>
  seconds < end ? state : {};
const transfer = { kind: 'transfer', pod: 'store-1', stage: 'load', done: 1, fromUs: 0 };
const injected = {
  id: 'f1',
  fault: rollingRestart,
  step: { hold: 'none' },
  targets: ['store-0', 'store-1'].map((pod) => ({ ...victim, pod, uid: `old-${pod}` })),
  predicted: null,
} as unknown as InjectedFault;

function scripted({ successor, nextAt = Infinity, minReadySeconds, recorded, isPulling }: Script) {
  let seconds = 0;
  const events: RunEvent[] = [];
  const nowUs = () => seconds * 1e6;
  const record = (event: object) => events.push({ ...event, atUs: nowUs() } as RunEvent);
  const pods = () => [
    podOf('store-0', seconds < nextAt ? 'old-store-0' : 'new-store-0'),
    seconds === 0 ? podOf('store-1', 'old-store-1') : podOf('store-1', 'new', successor(seconds)),
  ];
  const involvedObject = { uid: 'new', fieldPath: 'spec.containers{redis}' };
  const context = {
    plan: { ...plan, assert: { ...plan.assert, greenWithinMs: 20_000 } },
    setup: {
      selector: null,
      objects: [
        {
          kind: 'StatefulSet',
          metadata: { name: 'store' },
          spec: { minReadySeconds, template: { metadata: {}, spec: { containers: [] } } },
        },
      ],
    },
    provider: { list: async () => (isPulling ? [{ involvedObject, reason: 'Pulling' }] : []) },
    topology: {
      expect: () => ({}),
      readSettings: () => ({}),
      timing: () => ({ stableMs: 6000 }),
      violations: () =>
        seconds > 0 && pods().every(({ ready }) => ready)
          ? []
          : [{ ...sampleViolations.unready, pod: 'store-1' }],
    },
    history: { soFar: () => ({ size: 0 }) },
    progress: { status() {}, say() {} },
    signal: new AbortController().signal,
    clock: {
      nowUs,
      async sleep() {
        seconds++;
        const event = recorded?.(seconds);
        if (event) record(event);
      },
    },
    recorder: {
      events,
      nowUs,
      record,
      subscribe: () => () => {},
      get world() {
        return { pods: new Map(pods().map((pod) => [pod.uid, { part: 'redis', pod }])) };
      },
    },
  } as unknown as TopologyContext;
  const recover = () => awaitRecovery(context, injected, {} as never, 20_000);
  return { context, events, recover, now: () => seconds };
}

async function rollOut(script: Script) {
  const { context, events, recover, now } = scripted(script);
  await confirmLanded(context, injected);
  const recovered = await recover();
  const missed = events.flatMap((event) =>
    event.kind === 'fault' && event.stage === 'missed' ? event.detail : [],
  );
  return { recovered, missed, endedAt: now() };
}

test('a crash loop ends the rollout and its recovery at one deadline, and names the pod', async () => {
  expect(await rollOut({ successor: crashing })).toEqual({
    recovered: false,
    missed: [
      expect.stringMatching(/^store-0: not replaced, because the rollout stopped at store-1/),
    ],
    endedAt: 21,
  });
});

test('a server that can never start ends the rollout before its deadline', async () => {
  const containers = [{ ...endedWith(1, 1), state: 'waiting' as const }];
  const refusal = { kind: 'refused-start', pod: 'store-1', uid: 'new', container: 'redis' };
  const recorded = (at: number) => at === 2 && { ...refusal, restarts: 1, reason: 'refuses' };
  const successor = () => ({ ready: false, containers });
  expect(await rollOut({ successor, recorded })).toEqual({
    recovered: false,
    missed: [expect.stringContaining('at store-1 (a server can never start)')],
    endedAt: 8,
  });
});

test.each<[string, Script, number]>([
  ['runs and is never ready', { successor: () => unready }, 21],
  ['is not created, and nothing is pulled', { successor: () => creating }, 21],
  [
    'is ready between its crashes',
    { successor: (at) => (at % 4 < 2 ? {} : crashing(at)), minReadySeconds: 30 },
    22,
  ],
  ['is created again and again', { successor: (at) => ({ ...unready, uid: `new-${at}` }) }, 23],
  ['outlasts its grace period', { successor: () => ({ terminating: true, graceSeconds: 30 }) }, 50],
  ['stops loading', { successor: () => unready, recorded: (at) => at <= 40 && transfer }, 60],
  ['is pulled for ever', { successor: () => creating, isPulling: true }, 620],
])('gives up on a pod that %s', async (_, script, endedAt) => {
  expect(await rollOut(script)).toMatchObject({ missed: [expect.any(String)], endedAt });
});

describe('follows a rollout that takes five times the deadline', () => {
  const stalledHost = { kind: 'host', loopLagMs: 900 };
  test.each<[string, Script]>([
    ['to pull', { successor: until(100, creating), isPulling: true }],
    ['to stop a pod', { successor: until(100, { terminating: true, graceSeconds: 120 }) }],
    ['for minReadySeconds', { successor: () => ({}), minReadySeconds: 99 }],
    [
      'for minReadySeconds after a few crashes',
      { successor: (at) => (at > 1 && at < 9 ? crashing(at) : {}), minReadySeconds: 90 },
    ],
    ['to load or sync', { successor: until(100, unready), recorded: () => transfer }],
    ['on a stalled host', { successor: until(100, unready), recorded: () => stalledHost }],
  ])('%s', async (_, script) => {
    expect(await rollOut({ ...script, nextAt: 100 })).toEqual({
      recovered: true,
      missed: [],
      endedAt: 100,
    });
  });
});

test('the last pod may load for longer than the deadline, and the checker is told', async () => {
  const recorded = (at: number) => at <= 90 && transfer;
  const { recover, events } = scripted({ successor: until(100, unready), recorded });
  expect(await recover()).toBe(true);
  expect(events.at(-1)).toMatchObject({ kind: 'rollout-progress', lastUs: 100e6, stalled: false });
});

test('a rollout that advances for ever is an error, not a failure', async () => {
  const endless = rollOut({ successor: () => unready, recorded: () => transfer });
  await expect(endless).rejects.toThrow(InfrastructureError);
});

test.each([
  ['a server crashes', crashing, true],
  ['every server is ready', () => ({}), false],
])("the wait for Helm's hooks, while %s", async (_, successor, isEnough) => {
  const { context } = scripted({ successor });
  const poll = stalledAtServer(context, injected);
  const answers: boolean[] = [];
  while (answers.length < 30) {
    answers.push(await poll());
    await context.clock.sleep(1000, context.signal);
  }
  expect([answers[20], answers.at(-1)]).toEqual([false, isEnough]);
});

describe("the watch after an upgrade's first step", () => {
  async function watch(script: Script) {
    const { context } = scripted(script);
    const stuck = await awaitFirstServers(context, injected, []);
    const watched = { expectation: {} as never, applications: { pending: () => [] } };
    const step = await watchFirstStep(context, injected, watched, 1000, stuck);
    return { seconds: (step.toUs - step.fromUs) / 1e6, violations: step.violations.length };
  }

  test('gives no second deadline to the server at which the rollout stalled', async () => {
    expect(await watch({ successor: crashing })).toEqual({ seconds: 1, violations: 1 });
  });
  test('waits for a server that has not had its deadline', async () => {
    expect(await watch({ successor: until(20, unready), nextAt: 2 })).toEqual({
      seconds: 18,
      violations: 0,
    });
  });
  test('goes on while host stalls would leave the failure undecided', async () => {
    const recorded = () => ({ kind: 'host', loopLagMs: 1000 });
    expect((await watch({ successor: crashing, recorded })).seconds).toBeGreaterThan(20);
  });
});
