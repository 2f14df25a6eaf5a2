import { describe, expect, test } from 'vitest';
import { podState } from '../../../../src/kube/pod-state.ts';
import type { DeclaredWorkload } from '../../../../src/model/application/workload.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import { check, failedChecks, judge } from '../judging.ts';
import type { ScriptOptions } from '../script.ts';
import { backingOff, ended, job, jobPod, runs, unready, workerPod } from './workload-pods.ts';

type Step = readonly [second: number, event: EventBody];

interface Options extends ScriptOptions {
  readonly declared?: Partial<DeclaredWorkload>;
  /** When the run stopped waiting, s; the deadline is at 70 s. Null: it never did. */
  readonly watchedS?: number | null;
  readonly failure?: string;
}

const id = 'app-survives';
const place = { object: 'Deployment/worker', file: 'app.yaml', line: 3 };

/** The scripted load begins at 6 s, the fault at 20 s, and Redis has recovered at 34 s. */
function judged(
  steps: readonly Step[],
  { declared, watchedS = 70, failure, ...script }: Options = {},
) {
  const workloads = ['Deployment/worker', 'Job/test'].map((name) => ({
    name,
    names: 'Service redis',
    place,
    ...declared,
  }));
  const watched = { kind: 'workloads-watched', faultId: 'f1', deadlineUs: 70e6 } as const;
  const all: Step[] = [...steps, [19, { kind: 'workloads', faultId: 'f1', workloads }]];
  if (watchedS !== null) all.push([watchedS, { ...watched, ...(failure && { failure }) }]);
  const own = all.map(([second, event]) => ({ ...event, atUs: second * 1e6 }));
  return judge({ ...script, events: (events) => [...events, ...own] });
}

const started: Step = [2, workerPod()];
const crashLoop: readonly Step[] = [
  started,
  [21, workerPod(runs(1))],
  [22, workerPod(backingOff(1))],
];
const master = {
  pod: 'redis-1',
  role: 'master',
  unknownAddresses: 0,
  workloads: [{ workload: 'Job/test', pods: 1, connections: 1 }],
} as const;
const jobConnected: Step = [19, { kind: 'connections-before', faultId: 'f1', servers: [master] }];
const jobStarted: readonly Step[] = [jobConnected, [2, jobPod('test-a')], [5, job('running')]];
const jobFailsAt = (second: number): readonly Step[] => [
  ...jobStarted,
  [second, jobPod('test-a', ended(1))],
  [second + 0.5, job('failed')],
];

describe('a Deployment', () => {
  test('that stays ready passes without a warning', () => {
    const evaluation = judged([started], { watchedS: 50 });
    expect(evaluation.verdict).toBe('pass');
    expect(check(evaluation, id).observed).toBe('Deployment/worker stayed ready');
    expect(evaluation.warnings).toEqual(judge().warnings);
    expect(evaluation.workloads).toEqual([
      {
        name: 'Deployment/worker',
        verdict: 'pass',
        reason: 'stayed ready',
        exits: 0,
        notReadyMs: 0,
        usesRedis: false,
      },
    ]);
  });

  test('that recovers by a restart passes with a warning', () => {
    const evaluation = judged([...crashLoop, [32, workerPod(runs(2))]]);
    expect(evaluation.verdict).toBe('pass');
    expect(evaluation.warnings.map((warning) => warning.id)).toContain('workload-restarted');
    expect(evaluation.workloads).toMatchObject([{ exits: 2, notReadyMs: 10_000 }]);
  });

  test.each<[string, readonly Step[], string]>([
    ['workload-in-back-off', crashLoop, 'the back-off of Kubernetes was not over'],
    [
      'workload-exited',
      [...crashLoop, [50, workerPod(runs(2))], [51, workerPod(backingOff(2))]],
      'the last of 3 exits, when Redis was healthy again',
    ],
    ['workload-not-ready', [started, [23, workerPod(unready)]], 'worker-5d-a was not ready'],
  ])('that is down at the deadline fails as %s', (cause, steps, words) => {
    const evaluation = judged(steps);
    expect(failedChecks(evaluation)).toEqual([id]);
    expect(check(evaluation, id)).toMatchObject({
      headline: 'Deployment/worker was still down after Redis had recovered',
      observed: expect.stringContaining(words),
      cause: { id: cause },
      fix: { place },
    });
  });

  test('fails when it is ready at the deadline only between two crashes', () => {
    const steps: Step[] = [...crashLoop, [69, workerPod(runs(2))], [71, workerPod(backingOff(2))]];
    expect(failedChecks(judged(steps, { watchedS: 71.5 }))).toEqual([id]);
  });

  test('never passes when it is down after the wait', () => {
    const again: Step[] = [...crashLoop, [40, workerPod(runs(2))], [52, workerPod(backingOff(2))]];
    expect(check(judged(again, { watchedS: 50 }), id).cause?.id).toBe('workload-exited');
    const late = judged([started, [99, workerPod(unready)]], { watchedS: 50 });
    expect(check(late, id)).toMatchObject({ verdict: 'inconclusive', doubt: 'unobserved' });
  });

  test('fails when one of two pods stays down, and passes when one was scaled in', () => {
    const second = { name: 'worker-5d-b' };
    const both: Step[] = [started, [2, workerPod({}, second)]];
    expect(failedChecks(judged([...both, [23, workerPod(unready, second)]]))).toEqual([id]);
    const leaving = workerPod(ended(143), { ...second, terminating: true });
    expect(judged([...both, [23, leaving]]).workloads).toMatchObject([
      { verdict: 'pass', exits: 0 },
    ]);
  });

  test('is judged although the Jobs could not be listed', () => {
    expect(check(judged([started], { failure: 'forbidden' }), id).verdict).toBe('pass');
    expect(failedChecks(judged(crashLoop, { failure: 'forbidden' }))).toEqual([id]);
  });

  test('is judged although it crashed before Redis was up', () => {
    const early: Step[] = [started, [3, workerPod(runs(1))], [22, workerPod(backingOff(1))]];
    expect(failedChecks(judged(early))).toEqual([id]);
  });

  test.each<[string, readonly Step[], Options]>([
    ['show no address', [...crashLoop, [32, workerPod(runs(2))]], { declared: { names: null } }],
    ['already exiting', [[12, workerPod(runs(1))], started], {}],
    [
      'not ready at the fault',
      [
        [2, workerPod(unready)],
        [25, workerPod()],
      ],
      {},
    ],
    ['Redis did not recover', crashLoop, { backMs: null }],
    [
      'over its budget',
      crashLoop,
      { plan: (plan) => ({ ...plan, assert: { ...plan.assert, outageBudgetMs: 1000 } }) },
    ],
    [
      'hit its node',
      [
        [2, workerPod({}, { nodeName: 'node-1' })],
        [23, workerPod(unready, { nodeName: 'node-1' })],
      ],
      { name: 'node-stop' },
    ],
    ['the upgrade replaces', crashLoop, { name: 'upgrade', declared: { upgraded: true } }],
  ])('is listed but not blamed: %s', (reason, steps, options) => {
    const { findings, workloads, notJudged } = judged(steps, options);
    expect(notJudged).toMatchObject([{ check: id, reason: expect.stringContaining(reason) }]);
    expect(findings.map((finding) => finding.id)).not.toContain(id);
    expect(workloads).toMatchObject([{ verdict: null, reason: expect.stringContaining(reason) }]);
  });

  test.each<[string, readonly Step[]]>([
    ['pass', []],
    [
      'fail',
      [
        [21, workerPod(runs(1))],
        [22, workerPod(backingOff(1))],
      ],
    ],
  ])('that loses one pod with the node is judged by the other: %s', (verdict, ofSpared) => {
    const lost = { name: 'worker-5d-b', nodeName: 'node-1' };
    const steps: Step[] = [started, [2, workerPod({}, lost)], [23, workerPod(backingOff(1), lost)]];
    expect(check(judged([...steps, ...ofSpared], { name: 'node-stop' }), id).verdict).toBe(verdict);
  });

  test('is excused after a fault that the plan does not claim', () => {
    const evaluation = judged(crashLoop, {
      plan: (plan) => ({ ...plan, faults: { ...plan.faults, claims: [] } }),
    });
    expect(check(evaluation, id)).toMatchObject({ verdict: 'fail', expectedRed: true });
    expect(evaluation.verdict).toBe('pass');
  });

  test.each<[string, readonly Step[], Options]>([
    ['the run never waited', [started], { watchedS: null }],
    ['the run left before the deadline', crashLoop, { watchedS: 50 }],
    ['the Jobs could not be listed', jobStarted, { failure: 'forbidden' }],
  ])('is inconclusive when %s', (_, steps, options) => {
    expect(check(judged(steps, options), id).verdict).toBe('inconclusive');
  });
});

describe('a Job', () => {
  test('that fails at the failover fails the run, with its last lines', () => {
    const lines = ['ConnectionError: closed by server'];
    const log = {
      kind: 'workload-log',
      faultId: 'f1',
      pod: 'test-a',
      container: 'main',
      lines,
    } as const;
    const evaluation = judged([...jobFailsAt(21), [22, log]], { watchedS: 50 });
    expect(evaluation.verdict).toBe('fail');
    expect(check(evaluation, id)).toMatchObject({
      headline: 'Job/test failed after the fault',
      observed:
        'Job/test failed 1.0s after the fault began (BackoffLimitExceeded: test-a/main exited with code 1)',
      cause: { id: 'job-failed' },
      evidence: expect.arrayContaining([`test-a: ${lines[0]}`]),
    });
    expect(evaluation.workloads).toMatchObject([{ job: 'failed', notReadyMs: null }]);
  });

  test('fails the run although a later stall explains why a Deployment is down', () => {
    const host = { kind: 'host', cpuPressure: 1, steal: 0, loopLagMs: 1000, runDelay: 1 } as const;
    const stalls = Array.from({ length: 30 }, (_, at): Step => [40.9 + at, host]);
    const { workloads, findings } = judged([...crashLoop, ...jobFailsAt(21), ...stalls]);
    expect(workloads).toMatchObject([{ verdict: 'inconclusive' }, { verdict: 'fail' }]);
    expect(findings.find((one) => one.id === id)?.cause?.id).toBe('job-failed');
  });

  test('fails the run also when it fails after the wait', () => {
    expect(failedChecks(judged(jobFailsAt(60), { watchedS: 50 }))).toEqual([id]);
  });

  const retried: readonly Step[] = [
    ...jobStarted,
    [21, jobPod('test-a', ended(1))],
    [31, jobPod('test-b')],
  ];
  test.each<[string, readonly Step[]]>([
    ['completed', [...jobStarted, [40, jobPod('test-a', ended(0))], [41, job('complete')]]],
    [
      'exited 1 time and completed',
      [...retried, [40, jobPod('test-b', ended(0))], [41, job('complete')]],
    ],
  ])('passes when it %s', (text, steps) => {
    expect(check(judged(steps), id)).toMatchObject({
      verdict: 'pass',
      observed: `Job/test ${text}`,
    });
  });

  test('that has not finished is inconclusive', () => {
    for (const steps of [jobStarted, retried]) {
      expect(check(judged(steps), id)).toMatchObject({
        verdict: 'inconclusive',
        doubt: 'unobserved',
        subjects: [{ kind: 'workload', name: 'Job/test' }],
        observed: expect.stringContaining('--green-within'),
      });
    }
  });

  test.each([
    ['could not connect to db.example:5432', 'inconclusive'],
    ['using the cache at redis:6379', 'inconclusive'],
    ['redis.exceptions.ConnectionError: Connection closed by server.', 'fail'],
    ['Error: connect ECONNREFUSED 10.0.0.4:6379', 'fail'],
    ['CLUSTERDOWN The cluster is down', 'fail'],
  ])('that was not seen connected and fails with "%s" gives %s', (line, verdict) => {
    const log = { kind: 'workload-log', faultId: 'f1', pod: 'test-a', container: 'main' } as const;
    const steps = jobFailsAt(21).filter((step) => step !== jobConnected);
    expect(check(judged([...steps, [22, { ...log, lines: [line] }]]), id).verdict).toBe(verdict);
  });

  test.each([
    ['is stopped after the work', { terminated: { exitCode: 0 } }, 0],
    ['crashes during the work', { running: {} }, 1],
  ])('whose sidecar %s', (_, state, exits) => {
    const owner = { apiVersion: 'batch/v1', kind: 'Job', name: 'test', uid: 'test' };
    const pod = podState({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'test-a', uid: 'test-a', ownerReferences: [owner] },
      spec: { initContainers: [{ name: 'proxy', restartPolicy: 'Always' }] },
      status: {
        phase: 'Running',
        initContainerStatuses: [{ name: 'proxy', state: { terminated: { exitCode: 137 } } }],
        containerStatuses: [{ name: 'main', state }],
      },
    });
    const steps: Step[] = [
      [40, { kind: 'pod', part: 'other', pod }],
      [41, job('complete')],
    ];
    expect(judged([...jobStarted, ...steps]).workloads).toMatchObject([{ verdict: 'pass', exits }]);
  });

  test('fails when its retries still fail at the deadline', () => {
    const evaluation = judged([...retried, [55, jobPod('test-b', ended(1))]]);
    expect(check(evaluation, id).cause?.id).toBe('workload-exited');
  });

  test('that only ran out of its own time is inconclusive', () => {
    const evaluation = judged([...jobStarted, [40, job('failed', 'DeadlineExceeded')]]);
    expect(check(evaluation, id).verdict).toBe('inconclusive');
  });

  test('that failed before the fault is not blamed', () => {
    expect(judged(jobFailsAt(10)).workloads).toMatchObject([{ verdict: null, job: 'failed' }]);
  });

  test('that forms Redis is not listed', () => {
    const evaluation = judged(jobFailsAt(21), { declared: { supportsRedis: true } });
    expect([evaluation.verdict, evaluation.workloads]).toEqual(['pass', undefined]);
  });
});

test('a run that recorded no workloads has neither the check nor the table', () => {
  const own = crashLoop.map(([second, event]) => ({ ...event, atUs: second * 1e6 }));
  const { findings, workloads } = judge({ events: (events) => [...events, ...own] });
  expect([findings.some((finding) => finding.id === id), workloads]).toEqual([false, undefined]);
});

const workers = [
  { ...master, workloads: [{ workload: 'Deployment/worker', pods: 1, connections: 1 }] },
];
const seenAt = (second: number): Step => [
  second,
  { kind: 'connections-recovered', servers: workers },
];
const logged = (second: number, pod: string, lines: string[], more = {}): Step => [
  second,
  { kind: 'workload-log', faultId: 'f1', pod, container: 'main', lines, ...more },
];

test.each<[string, string, readonly Step[]]>([
  [
    'adds a Deployment that gets ready',
    'pass',
    [
      [21, workerPod(unready)],
      [40, workerPod()],
    ],
  ],
  ['adds a client that never does', 'fail', [[21, workerPod(unready)], seenAt(45)]],
  ['adds it before the fault begins', 'fail', [[19.5, workerPod(unready)], seenAt(45)]],
  ['adds one that never connects either', 'inconclusive', [[21, workerPod(unready)]]],
  [
    'adds a Job that completes',
    'pass',
    [
      [21, jobPod('test-a')],
      [40, job('complete')],
    ],
  ],
  [
    'adds a Job that fails',
    'fail',
    [[40, jobPod('test-a', ended(1))], [41, job('failed')], logged(41, 'test-a', ['WRONGTYPE'])],
  ],
  [
    'replaces a pod',
    'pass',
    [
      started,
      [21, workerPod({}, { name: 'b' })],
      [22, workerPod(ended(143), { terminating: true })],
    ],
  ],
  [
    'replaces it with one that crashes',
    'fail',
    [
      started,
      [22, workerPod({}, { terminating: true })],
      [50, workerPod(backingOff(2), { name: 'b' })],
    ],
  ],
])('an upgrade that %s gives %s', (_, verdict, steps) => {
  const declared = { upgraded: true, deployedByUpgrade: true } as const;
  expect(judged(steps, { name: 'upgrade', declared }).workloads).toMatchObject([{ verdict }]);
});

function scheduled(second: number, exitCode: number): readonly Step[] {
  const name = `cron-${second}`;
  const pod = { name, owner: { kind: 'Job', name } };
  return [
    [second, workerPod({}, pod)],
    [second + 1, workerPod(ended(exitCode), pod)],
    [second + 1, { ...job(exitCode ? 'failed' : 'complete'), name, cronJob: 'cron' }],
    logged(second + 1, name, exitCode ? ['READONLY'] : []),
  ];
}

test.each<[string, string | null, readonly Step[]]>([
  ['fails after the recovery', 'fail', scheduled(50, 1)],
  ['completes', 'pass', scheduled(50, 0)],
  [
    'fails after the recovery, and then completes',
    'fail',
    [...scheduled(40, 1), ...scheduled(50, 0)],
  ],
  ['fails only in the outage', null, [...scheduled(21, 1), ...scheduled(50, 0)]],
  ['ran only in the outage', 'inconclusive', scheduled(21, 1)],
  ['failed before the fault too', null, [...scheduled(10, 1), ...scheduled(50, 1)]],
  ['never ran', null, []],
])('a CronJob that %s gives %s', (_, verdict, steps) => {
  expect(judged(steps, { declared: { name: 'CronJob/cron' } }).workloads?.[0]?.verdict).toBe(
    verdict,
  );
});

test.each<[string, string, readonly Step[], boolean]>([
  ['after it has worked', 'pass', [seenAt(45)], true],
  ['after a Redis error', 'fail', [seenAt(45)], false],
  ['right after it has connected', 'inconclusive', [seenAt(64)], true],
  ['without a connection', 'inconclusive', [], true],
])('a worker that keeps exiting with 0 %s gives %s', (_, verdict, seen, isOrderly) => {
  const lastExit = { reason: 'Completed', exitCode: 0 };
  const steps: Step[] = [
    started,
    ...seen,
    [36, workerPod({ restarts: 1, lastExit })],
    [65, workerPod({ ...ended(0), restarts: 1 })],
    [66, workerPod({ ...backingOff(1), lastExit })],
    logged(66, 'worker-5d-a', [], isOrderly ? { orderlyRun: 'worker-5d-a/main/1' } : {}),
  ];
  expect(judged(steps).verdict).toBe(verdict);
});

test('a pass says when the workload was never seen to use Redis', () => {
  expect(check(judged([started, jobConnected]), id).observed).toMatch(/never seen .* --probe/);
  expect(check(judged([started, jobConnected, seenAt(45)]), id).observed).toMatch(/stayed ready$/);
});

test.each([
  [30, 55, 'pass'],
  [56, 55, 'fail'],
  [36, 35, 'inconclusive'],
])(
  'ready at %d s, with a silent master released at %d s, gives %s',
  (readyS, releaseS, verdict) => {
    const steps: Step[] = [started, [21, workerPod(unready)], [readyS, workerPod()]];
    const releasedMs = releaseS * 1000;
    const { workloads } = judged(steps, {
      name: 'blackhole',
      releasedMs,
      backMs: releasedMs + 6000,
    });
    expect(workloads).toMatchObject([{ verdict }]);
  },
);

test.each([
  ['complete', 'pass', 'completed'],
  ['failed', 'fail', 'BackoffLimitExceeded'],
  ['running', 'inconclusive', 'was deleted, and no Event'],
] as const)('a deleted Job that was last %s gives %s', (state, verdict, words) => {
  const evaluation = judged([...jobStarted, [40, { ...job(state), deleted: true }]]);
  expect(evaluation.verdict).toBe(verdict);
  expect(check(evaluation, id).observed).toContain(words);
});

describe('a Deployment that is ready only after the silent master came back', () => {
  const verdictOf = (releaseS: number, ...more: readonly Step[]) => {
    const steps: Step[] = [started, [22, workerPod(unready)], [releaseS + 1, workerPod()], ...more];
    const hold = {
      name: 'blackhole',
      releasedMs: releaseS * 1000,
      backMs: (releaseS + 6) * 1000,
    } as const;
    return check(
      judged(
        steps.sort(([a], [b]) => a - b),
        hold,
      ),
      id,
    ).verdict;
  };

  test('passes if it exited, because the back-off then decides when it is ready', () => {
    const exit: Step = [23, workerPod(backingOff(0))];
    expect(verdictOf(40)).toBe('inconclusive');
    expect(verdictOf(40, exit, [41, workerPod(runs(1))])).toBe('pass');
  });

  test.each([
    { reachedS: 39, verdict: 'pass' },
    { reachedS: 40.5, verdict: 'inconclusive' },
  ])(
    'is $verdict if it reached the new master at $reachedS s, with the release at 40 s',
    ({ reachedS, verdict }) => {
      const workloads = [{ workload: 'Deployment/worker', pods: 1, connections: 1 }];
      const server = (pod: string) => ({ ...master, pod, workloads });
      const before: Step = [
        19,
        { kind: 'connections-before', faultId: 'f1', servers: [server('redis-0')] },
      ];
      const after: Step = [
        reachedS,
        {
          kind: 'connections-after',
          faultId: 'f1',
          oldMaster: 'redis-0',
          askedUs: reachedS * 1e6,
          server: server('redis-3'),
        },
      ];
      expect(verdictOf(40, before, after)).toBe(verdict);
    },
  );
});
