import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import { check } from '../judging.ts';
import type { ScriptOptions } from '../script.ts';
import { judgeLines, queue } from './event-lines/printed.ts';
import { outFor, probedRun } from './probes/probed.ts';
import { workerPod } from './workload-pods.ts';

/** The scripted master is on node-1. */
function nodeStop(...bodies: readonly EventBody[]): ScriptOptions {
  const own = bodies.map((body) => ({ ...body, atUs: 2e6 }));
  return { name: 'node-stop', events: (events) => [...events, ...own] };
}

const workerOn = (nodeName: string, name = 'worker-5d-a') => workerPod({}, { nodeName, name });

describe('a probe that is out for too long', () => {
  const judged = (workload: string, options: ScriptOptions) => {
    const target = { kind: 'exec', workload, container: null, command: 'check' } as const;
    const evidence = probedRun(outFor(20, 60), { ...options, probe: { target } });
    return check(evaluate(evidence), 'probe-recovers');
  };
  const declared = (names: string | null): EventBody => ({
    kind: 'workloads',
    faultId: 'f1',
    workloads: [{ name: 'Deployment/worker', names }],
  });

  test.each(['deployment/worker', 'pod/worker-5d-a'])(
    'is inconclusive when the fault powered off %s, which it tries',
    (workload) => {
      const finding = judged(workload, nodeStop(workerOn('node-1')));
      expect(finding.verdict).toBe('inconclusive');
      expect(finding.observed).toContain('the fault powered off worker-5d-a too');
      expect(finding.cause).toBeUndefined();
    },
  );

  test('fails when its pod had power', () => {
    expect(judged('deployment/worker', nodeStop(workerOn('node-2'))).verdict).toBe('fail');
    const deleted = { ...nodeStop(workerOn('node-1')), name: 'master-delete' } as const;
    expect(judged('deployment/worker', deleted).verdict).toBe('fail');
  });

  test('is excused by the loss of another workload only if that uses this Redis', () => {
    const verdict = (names: string | null) =>
      judged('deployment/web', nodeStop(workerOn('node-1'), declared(names))).verdict;
    expect(verdict('Service redis')).toBe('inconclusive');
    expect(verdict(null)).toBe('fail');
  });
});

test.each([
  ['node-1', true],
  ['node-2', false],
])('a passing probe whose pod is on %s says that the fault restarted it: %s', (node, says) => {
  const workloads = [{ name: 'Deployment/worker', names: 'Service redis' }];
  const options = nodeStop(workerOn(node), { kind: 'workloads', faultId: 'f1', workloads });
  const { verdict, note = '' } = check(
    evaluate(probedRun(outFor(20, 25), options)),
    'probe-recovers',
  );
  expect(verdict).toBe('pass');
  expect(note.includes('powered off every pod of Deployment/worker too')).toBe(says);
});

describe('a worker that stands still', () => {
  const judged = (...pods: readonly EventBody[]) =>
    check(judgeLines(queue({ workerBackMs: 69_000 }), nodeStop(...pods)), 'work-resumes');

  test('is inconclusive when the fault powered off all its pods', () => {
    expect(judged(workerOn('node-1'))).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining('the fault powered off worker-5d-a too'),
    });
  });

  test('fails when one of them had power', () => {
    expect(judged(workerOn('node-1'), workerOn('node-2', 'worker-5d-b')).verdict).toBe('fail');
  });
});
