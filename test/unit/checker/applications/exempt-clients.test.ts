import { expect, test } from 'vitest';
import { exemptClients } from '../../../../src/checker/applications/workloads/exempt-clients.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import { check, judge } from '../judging.ts';
import type { ScriptOptions } from '../script.ts';
import { listedBefore, server, us } from './sketch.ts';
import { backingOff, runs, unready, workerPod } from './workload-pods.ts';
import { onLostNode, up, watched } from './workloads/watched.ts';

type Step = readonly [second: number, event: EventBody];

const name = 'Deployment/worker';
const ofPod = { faultId: 'f1', pod: 'worker-5d-a' };

/** The load begins at 6 s, the fault at 20 s, and Redis has recovered at 34 s. */
function judged(
  steps: readonly Step[],
  script: ScriptOptions = {},
  names: string | null = 'Service redis',
) {
  const all: Step[] = [
    ...steps,
    [19, { kind: 'workloads', faultId: 'f1', workloads: [{ name, names }], awaitsExempt: true }],
    [
      70,
      { kind: 'workloads-watched', faultId: 'f1', deadlineUs: 70e6, working: [name], final: true },
    ],
  ];
  const own = all.map(([second, event]) => ({ ...event, atUs: second * 1e6 }));
  return judge({ ...script, events: (events) => [...events, ...own] });
}

const crashedEarly: readonly Step[] = [
  [2, workerPod()],
  [12, workerPod(backingOff(0))],
  [40, workerPod(runs(1))],
];
const crashing = (line: string): readonly Step[] => [
  ...crashedEarly,
  [50, workerPod(backingOff(1))],
  [50, { kind: 'workload-log', ...ofPod, container: 'main', lines: [line] }],
];

test.each([
  ['NOAUTH Authentication required.', 'fail', 'NOAUTH'],
  ['no route to the database', 'inconclusive', '--exclude'],
])('a client that always exits with "%s" gives %s', (line, verdict, words) => {
  const evaluation = judged(crashing(line));
  expect(evaluation).toMatchObject({ verdict, workloads: [{ verdict }] });
  expect(check(evaluation, 'app-survives')).toMatchObject({
    observed: expect.stringContaining(words),
    evidence: [`worker-5d-a: ${line}`],
  });
});

test.each<[string, readonly Step[], ScriptOptions]>([
  ['is never ready', [[2, workerPod(unready)]], {}],
  ['is between two crashes', [...crashing('oops'), [98, workerPod(runs(2))]], {}],
  [
    'never logged in, under an unclaimed fault',
    crashing('NOAUTH'),
    { plan: (plan) => ({ ...plan, faults: { ...plan.faults, claims: [] } }) },
  ],
])('a client that %s is inconclusive', (_, steps, script) => {
  expect(judged(steps, script).verdict).toBe('inconclusive');
});

test.each([
  ['no route to the database', 'inconclusive'],
  ['NOAUTH Authentication required.', 'fail'],
])(
  'one that never connects and first exits after the fault with "%s" gives %s',
  (line, verdict) => {
    const steps = crashing(line).map(
      ([second, event]): Step => [second === 12 ? 22 : second, event],
    );
    const listed: Step = [19, { kind: 'connections-before', faultId: 'f1', servers: [] }];
    expect(judged([...steps, listed]).verdict).toBe(verdict);
  },
);

test('a client whose last pod went with its node is inconclusive', () => {
  const gone = workerPod(unready, { nodeName: 'node-1', terminating: true });
  const steps: Step[] = [
    [2, workerPod({}, { nodeName: 'node-1' })],
    [23, gone],
  ];
  expect(check(judged(steps, { name: 'node-stop' }), 'app-survives').verdict).toBe('inconclusive');
});

test('a client that starts late passes, and is listed as not judged', () => {
  const notJudged = [{ type: 'down-before', subject: { name }, faultIds: ['f1'] }];
  expect(judged(crashedEarly)).toMatchObject({ verdict: 'pass', notJudged });
});

test('a crashing workload that has nothing to do with Redis is only listed', () => {
  expect(judged(crashing('oops'), {}, null)).toMatchObject({
    verdict: 'pass',
    notJudged: [{ type: 'unrelated-down' }],
  });
});

test.each([
  ['returns', runs(1), undefined],
  ['keeps exiting', backingOff(1), 'fail'],
  ['stays unready', { ...runs(1), ...unready }, 'inconclusive'],
])('after the loss of its node, a client that %s', (_, last, verdict) => {
  const onNode = { nodeName: 'node-1' };
  const steps: Step[] = [
    [2, workerPod({}, onNode)],
    [23, workerPod(unready, onNode)],
    [55, workerPod(runs(1), onNode)],
    [56, workerPod(last, onNode)],
  ];
  const { findings } = judged(steps, { name: 'node-stop' });
  expect(findings.find(({ id }) => id === 'app-survives')?.verdict).toBe(verdict);
});

test.each([
  ['READONLY', 65, 'fail'],
  ['READONLY', null, 'inconclusive'],
  ['READONLY', 0, 'pass'],
  ['NOAUTH', 0, 'inconclusive'],
  ['connection errors', 0, 'inconclusive'],
  ['ERR AUTH', 65, 'inconclusive'],
  ['NOPERM', 65, 'inconclusive'],
])('a lasting %s of which the servers counted %s gives %s', (error, counted, verdict) => {
  const refusal: Step = [
    70,
    {
      kind: 'workload-refused',
      ...ofPod,
      workload: name,
      error,
      lines: [error],
      sinceUs: 34e6,
      counted,
    },
  ];
  expect(judged([[2, workerPod()], refusal]).verdict).toBe(verdict);
  expect(judged([...crashedEarly, refusal]).verdict).toBe(verdict);
});

const login = {
  ...ofPod,
  workload: name,
  error: 'WRONGPASS',
  lines: [],
  sinceUs: 34e6,
  counted: 9,
};

test.each<[string, readonly Step[]]>([
  ['always exits', crashing('WRONGPASS')],
  [
    'first exits after the fault',
    crashing('WRONGPASS').map(([s, event]) => [s === 12 ? 22 : s, event]),
  ],
  [
    'keeps running',
    [
      [2, workerPod()],
      [70, { kind: 'workload-refused', ...login }],
    ],
  ],
])('a refused login of a client that %s fails, unless the password is a stand-in', (_, steps) => {
  expect(judged(steps).verdict).toBe('fail');
  const evaluation = judged([[1, { kind: 'stand-in-secrets', names: ['kv-login'] }], ...steps], {
    plan: (plan) => ({ ...plan, setup: { ...plan.setup, onlyRedis: true } }),
  });
  expect(evaluation.verdict).toBe('inconclusive');
  expect(check(evaluation, 'app-survives').observed).toContain('Secret kv-login');
});

test('a workload that names nothing of Redis is a client if its log says so', () => {
  const line = 'redis.exceptions.ConnectionError: Error -2 connecting to redis:6379';
  expect(judged(crashing(line), {}, null).verdict).toBe('inconclusive');
  const running: Step = [2, workerPod()];
  expect(judged([running, [70, { kind: 'workload-refused', ...login }]], {}, null).verdict).toBe(
    'fail',
  );
  expect(judged([running], {}, null)).toMatchObject({
    verdict: 'pass',
    notJudged: [{ type: 'unrelated' }],
  });
});

test.each([
  [9, 'fail'],
  [0, 'pass'],
])('the bare text of a reply that the servers counted %i times gives %s', (counted, verdict) => {
  const refusal: Step = [70, { kind: 'workload-refused', ...login, counted, isBare: true }];
  expect(judged([[2, workerPod()], refusal]).verdict).toBe(verdict);
});

// biome-ignore format: one case in each line
test.each([
  ['ended with its node', 17, [2, 45]],
  ['crashed between two losses of its node', 25, [2, 25, 50]],
])('a client that boots in 17 s and %s must then run for %i s', (_, neededS, startsS) => {
  const starts = startsS.map((atS, restarts) => up(atS, restarts, onLostNode));
  const { run } = watched([...starts, listedBefore(server())], { name: 'node-stop', second: { name: 'node-stop' } });
  expect(exemptClients(run.events, false)[0].timeline.longestCrashedUs).toBe(us(neededS));
});
