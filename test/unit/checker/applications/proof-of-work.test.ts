import { expect, test } from 'vitest';
import { unlessStuck } from '../../../../src/checker/applications/workloads/proof-of-work.ts';
import { evaluate, joinEvidence } from '../../../../src/checker/evaluate.ts';
import type { ServerConnections } from '../../../../src/model/application/connections.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import type { FinalState } from '../../../../src/model/verdict/subject.ts';
import { scriptRun } from '../script.ts';
import { workerPod } from './workload-pods.ts';

const name = 'Deployment/worker';

function master(pods: number, unconfirmedPods = 0): ServerConnections {
  const workloads = pods > 0 ? [{ workload: name, pods, unconfirmedPods, connections: pods }] : [];
  return { pod: 'redis-1', role: 'master', workloads, unknownAddresses: 0 };
}
const replica: ServerConnections = { ...master(2), role: 'replica' };

/** A client with two ready pods. */
function evidence(
  after: ServerConnections[],
  { before = [master(2)], repeats = false, isOld = false, isBrief = false } = {},
) {
  const faultId = 'f1';
  const workloads = [{ name, names: 'Service redis' }];
  const steps: [second: number, EventBody][] = [
    [2, workerPod()],
    [2, workerPod({}, { name: 'worker-5d-b' })],
    [19, { kind: 'workloads', faultId, workloads, ...(!isOld && { needsProof: true }) }],
    [19, { kind: 'connections-before', faultId, servers: before }],
    [70, { kind: 'workloads-watched', faultId, deadlineUs: 70e6, working: [name], final: true }],
    [72, { kind: 'connections-recovered', servers: after }],
  ];
  const line = { faultId, workload: name, pod: 'worker-5d-a', lines: ['job postponed'] };
  if (repeats) steps.push([71, { kind: 'workload-repeats', ...line, ...(isBrief && { isBrief }) }]);
  const own = steps.map(([second, event]) => ({ ...event, atUs: second * 1e6 }));
  return scriptRun({ events: (events) => [...events, ...own] });
}

test.each([
  ['is logged in at the master', [master(2)], {}],
  ['connects after its line was recorded', [master(2)], { repeats: true }],
  ['is in a report of an earlier release', [master(0)], { isOld: true }],
])('a client that %s passes silently', (_, after, options) => {
  const { verdict, notJudged } = evaluate(evidence(after, options));
  expect([verdict, notJudged]).toEqual(['pass', undefined]);
});

test.each([
  ['is back, but keeps logging', [master(2)], { repeats: true, isBrief: true }],
  ['is idle, and logged in the last look', [master(0)], { repeats: true, isBrief: true }],
  ['is idle', [master(0)], {}],
  ['is behind a proxy', [master(0)], { before: [master(0)] }],
  ['has one pod back', [master(1)], {}],
  ['may not be logged in', [master(2, 2)], { repeats: true }],
  ['still reads from a replica', [master(0), replica], { before: [replica], repeats: true }],
  ['could not be listed', [{ ...master(0), failure: 'refused' }], { repeats: true }],
])('a client that %s is named as not judged', (_, after, options) => {
  expect(evaluate(evidence(after, options))).toMatchObject({
    verdict: 'pass',
    workloads: [{ reason: expect.stringContaining('not judged') }],
    notJudged: [
      { type: 'work-unseen', subject: { name }, reason: expect.stringContaining('--probe') },
    ],
  });
});

test.each([
  ['has no connection', [master(0)], [master(2)]],
  ['has one pod back', [master(1)], [master(2)]],
  ['stays at the demoted master', [master(0), replica], [master(2)]],
  ['lacks one shard', [master(0), master(2)], [master(2), master(2)]],
])('a client that %s and repeats a new line is inconclusive', (_, after, before) => {
  const { verdict, workloads, notJudged } = evaluate(evidence(after, { before, repeats: true }));
  expect([verdict, notJudged]).toEqual(['inconclusive', undefined]);
  expect(workloads).toMatchObject([
    { verdict, reason: expect.stringContaining('(job postponed)') },
  ]);
});

test.each([
  ['worker', name, 'works', 'works'],
  ['worker', 'Deployment/other', 'works', 'unknown'],
  ['probe', 'worker', 'works', 'works'],
  ['probe', 'worker', 'fails', 'unknown'],
  ['probe', 'other', 'works', 'unknown'],
] as const)(
  'beside %s %s that %s, the state of that client is "%s"',
  (kind, of, state, expected) => {
    const { run } = joinEvidence(evidence([master(0)], { repeats: true }));
    const probes = [{ name: of, target: { kind: 'workload', workload: `deployment/${of}` } }];
    const plan = { ...run.plan, probes } as unknown as typeof run.plan;
    const ready: FinalState = { subject: { kind: 'workload', name }, state: 'works', text: '' };
    const proof = { subject: { kind, name: of }, state, text: '' };
    expect(unlessStuck({ ...run, plan }, ready, [proof]).state).toBe(expected);
  },
);
