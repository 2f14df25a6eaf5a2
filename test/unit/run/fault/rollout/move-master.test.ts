import { expect, test } from 'vitest';
import { landedFinding } from '../../../../../src/checker/guards/landed.ts';
import { faultId, isMove, moveStep, numberOf } from '../../../../../src/model/fault-step.ts';
import { stepForTargets } from '../../../../../src/run/fault/inject/timed-return.ts';
import {
  moveMasterFirst,
  preferringFirstPod,
} from '../../../../../src/run/fault/rollout/move-master.ts';
import { podState } from '../../../checker/script-cluster.ts';
import { ipOf, plan } from '../../../checker/script-plan.ts';
import { at, indexedFault, runIndexOf } from '../../../checker/small-index.ts';

/**
 * Goal: a rollout begins with the master, or the run says why not. Method: three servers whose
 * Sentinels promote the lowest priority, and otherwise never the last pod.
 */
function setUp({ master = 0, priorities = ['100', '100', '100'], spec = {}, ...more } = {}) {
  const pods = [0, 1, 2].map((index) => podState(index, ipOf(0)));
  const state = { master, priorities: [...priorities], deletions: [], rewritten: [], events: [] };
  const replication = (index) => ({
    role: index === state.master ? 'master' : 'slave',
    barred: state.priorities[index] === '0',
  });
  const masters = (more.masters ?? ['main']).map((name) => ({ name }));
  const template = { metadata: { labels: { app: 'redis' } } };
  const context = {
    plan: {
      ...plan,
      setup: { ...plan.setup, ...more.setup },
      faults: { ...plan.faults, name: 'rolling-restart', steps: [], ...more.faults },
    },
    setup: {
      selector: [['app', 'redis']],
      objects: [
        {
          kind: 'StatefulSet',
          metadata: { name: 'redis' },
          spec: { podManagementPolicy: 'Parallel', template, ...spec },
        },
      ],
      redisPorts: new Map([['redis', 6379]]),
      sentinelPorts: new Map([['redis', 26379]]),
    },
    recorder: {
      events: state.events,
      record: (event) => void state.events.push(event),
      nowUs: () => 0,
      get world() {
        return {
          pods: new Map(pods.map((pod) => [pod.uid, { pod, part: 'redis' }])),
          views: new Map(
            pods.map(({ uid }, at) => [uid, { server: { replication: replication(at) } }]),
          ),
          sentinels: new Map([['s', { sentinel: { masters } }]]),
        };
      },
    },
    clock: { nowUs: () => 0, sleep: async () => {} },
    signal: new AbortController().signal,
    observer: {
      async ask(address, [command, verb, name, value]) {
        const index = pods.findIndex(({ ips }) => address.startsWith(`${ips[0]}:`));
        if (command === 'SENTINEL')
          return { ok: true, reply: state.priorities.map((one) => ['slave-priority', one, 'x']) };
        if (more.refusesConfig) return { ok: false };
        if (verb === 'SET') state.priorities[index] = value;
        if (verb === 'REWRITE') state.rewritten.push(state.priorities[index]);
        return { ok: true, reply: verb === 'GET' ? [name, state.priorities[index]] : 'OK' };
      },
    },
  };
  const deleteMaster = (number) =>
    preferringFirstPod(context, number, async () => {
      state.deletions.push(faultId(number));
      state.events.push({ kind: 'fault', faultId: faultId(number) });
      [state.master] = [0, 1, 2]
        .filter((index) => index !== state.master && state.priorities[index] !== '0')
        .toSorted((a, b) => state.priorities[a] - state.priorities[b]);
    });
  const isHealthy = async () => more.isHealthy ?? true;
  const move = (number = 1) => moveMasterFirst(context, number, { deleteMaster, isHealthy });
  const reason = () => state.events.find(({ kind }) => kind === 'master-elsewhere')?.reason;
  return { state, move, deleteMaster, reason };
}

test('one deletion makes the last pod the master, and leaves its priority as it was', async () => {
  const { state, move, reason } = setUp();
  await move();
  expect(state).toMatchObject({ master: 2, deletions: ['m1'], rewritten: ['100'] });
  expect(state.priorities).toEqual(['100', '100', '100']);
  expect(reason()).toBeUndefined();
});

test('the master goes to the highest pod that may be promoted', async () => {
  const { state, move } = setUp({ priorities: ['100', '100', '0'] });
  await move();
  expect(state).toMatchObject({ master: 1, deletions: ['m1'] });
});

test.each([
  ['the servers refuse CONFIG', { refusesConfig: true }],
  ['the user prefers other replicas', { priorities: ['10', '10', '100'] }],
])('it gives up after one deletion for each pod when %s', async (_, given) => {
  const { state, move, reason } = setUp(given);
  await move();
  expect(state.deletions).toEqual(['m1', 'm2', 'm3']);
  expect(reason()).toBe('3 deletions did not lead there');
});

test.each([
  [{ setup: { existing: true } }, /existing/],
  [{ faults: { fromBase: true } }, /base/],
  [{ faults: { isControl: true } }, /base/],
  [{ isHealthy: false }, /not healthy/],
])('with %j it deletes nothing, and says why', async (given, why) => {
  const { state, move, reason } = setUp(given);
  await move();
  expect(state.deletions).toEqual([]);
  expect(reason()).toMatch(why);
});

test.each([
  ['the last pod is the master', { master: 2 }],
  ['no later pod may be promoted', { master: 1, priorities: ['100', '100', '0'] }],
  ['the pods roll in order', { spec: { podManagementPolicy: 'OrderedReady' } }],
  ['nothing rolls by itself', { spec: { updateStrategy: { type: 'OnDelete' } } }],
  ['there are no Sentinels', { masters: [] }],
  ['the fault is no rollout', { faults: { name: 'master-delete' } }],
])('there is nothing to move when %s', async (_, given) => {
  const { state, move } = setUp(given);
  await move();
  expect(state.events).toEqual([]);
});

test.each([
  ['rolling-restart', {}, 2],
  ['rolling-restart', { existing: true }, 1],
  ['partition', {}, 1],
])('a planned deletion before %s, with %j, makes pod %i the master', async (fault, setup, to) => {
  const steps = [{ ...moveStep }, { ...moveStep, fault }];
  const { state, deleteMaster } = setUp({ faults: { steps }, setup });
  await deleteMaster(1);
  expect(state.master).toBe(to);
});

test('a move has an id of its own kind', () => {
  expect([faultId(-2, 3), numberOf('m2.3'), isMove('m1'), isMove('f1')]).toEqual([
    'm2.3',
    -2,
    true,
    false,
  ]);
});

test.each([
  [{}, 'auto'],
  [{ faults: { hold: 'none' } }, 'none'],
  [{ assert: { outageBudgetMs: 3000 } }, 'none'],
  [{ probes: [{ outageBudgetMs: 3000 }] }, 'none'],
  [{ provider: { name: 'kubeconfig' } }, 'none'],
])('with %j, a move has the hold %s', (given, hold) => {
  const own = { ...plan, assert: { outageBudgetMs: null }, ...given };
  expect(stepForTargets({ plan: own }, moveStep, []).hold).toBe(hold);
});

test('the result says that the master was elsewhere', () => {
  const event = { kind: 'master-elsewhere', faultId: 'f1', pod: 'redis-2', reason: 'why' };
  const noteOf = (events) => landedFinding(runIndexOf(events), indexedFault({ targets: [] })).note;
  expect(noteOf([at(0, event)])).toMatch(/not tested.*redis-2.*why/);
  expect(noteOf([at(0, { ...event, faultId: 'f2' })])).toBeUndefined();
});
