import { expect, test } from 'vitest';
import {
  embeddedGaps,
  exceededMemoryLimit,
} from '../../../../src/checker/profile/embedded-gaps.ts';
import { runVerdict } from '../../../../src/checker/verdict/run-verdict.ts';
import type { ContainerLimits } from '../../../../src/model/event/profile.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import { podState } from '../script-cluster.ts';
import { victim } from '../script-plan.ts';
import { at, indexedFault, runIndexOf } from '../small-index.ts';
import { container, MiB, profile } from './build-profile.ts';

/** A server with 60 MiB resident and 40 MiB of copy-on-write, which is the fault's target. */
function run(limits: Partial<ContainerLimits>, name: FaultName = 'master-delete') {
  const memory = { dataBytes: 0, residentBytes: 60 * MiB, copyOnWriteBytes: 40 * MiB, forks: 1 };
  const settings = { appendonly: 'yes' };
  return {
    events: [at(1, profile(victim.pod, { memory, settings, container: container(limits) }))],
    faults: [indexedFault({ id: 'f1', name, targets: [victim] })],
  };
}

test('warns when only the copy-on-write takes a server over its limit', () => {
  expect(exceededMemoryLimit(run({ memoryLimitBytes: 64 * MiB }))).toMatchObject([
    { evidence: [expect.stringContaining('60 MiB resident and 40 MiB of copy-on-write')] },
  ]);
});

test('a tight limit is a note and no warning', () => {
  const tight = run({ memoryLimitBytes: 128 * MiB });
  expect(exceededMemoryLimit(tight)).toEqual([]);
  expect(embeddedGaps(tight)).toEqual([expect.stringContaining('limit of 128 MiB')]);
});

test('says nothing to a set-up that depends on none of the gaps', () => {
  expect(embeddedGaps(run({ memoryLimitBytes: 1024 * MiB, dataClaim: 'data' }))).toEqual([]);
});

test('names a claim that the server may be unable to write to', () => {
  expect(embeddedGaps(run({ needsWritableClaim: true }))).toEqual([
    expect.stringContaining('without fsGroup'),
  ]);
});

test('names unsynced bytes after node-stop only for a file that outlives the pod', () => {
  expect(embeddedGaps(run({ dataClaim: 'data' }, 'node-stop'))).toEqual([
    expect.stringContaining('Unsynced bytes survive node-stop'),
  ]);
  expect(embeddedGaps(run({}, 'node-stop'))).toEqual([]);
});

test('says nothing on a real cluster', () => {
  const limits = { memoryLimitBytes: MiB, needsWritableClaim: true, dataClaim: 'data' };
  const real = run({ ...limits, simulated: false }, 'node-stop');
  expect([...embeddedGaps(real), ...exceededMemoryLimit(real)]).toEqual([]);
});

test.each([
  ['redis:8.0', true, 1],
  ['redis:7.4', true, 0],
  ['registry-1.docker.io/bitnami/redis:latest', true, 1],
  ['bitnamilegacy/redis:7.4', true, 0],
  ['redis:8.0', false, 0],
])('names the missing modules of %s (embedded: %s) %i times', (image, simulated, count) => {
  const { events, faults } = run({ simulated });
  const state = podState(0, '10.0.0.1');
  const containers = state.containers.map((one) => ({ ...one, image }));
  const pod = at(0, {
    kind: 'pod',
    part: 'redis',
    pod: { ...state, name: victim.pod, containers },
  });
  const apps = at(0, { kind: 'workloads', faultId: 'f1', workloads: [{ name: 'Deployment/web' }] });
  expect(embeddedGaps({ events: [pod, apps, ...events], faults })).toHaveLength(count);
  // Without an app, only Bitnami's chart would have used them.
  expect(embeddedGaps({ events: [pod, ...events], faults })).toHaveLength(
    image.includes('bitnami') ? count : 0,
  );
});

test.each([
  ['private memory over the limit', { privateBytes: 50 * MiB }, true, 'pass', 'inconclusive'],
  ['the same beside a failure', { privateBytes: 50 * MiB }, true, 'fail', 'fail'],
  ['the same on a real cluster', { privateBytes: 50 * MiB }, false, 'pass', 'pass'],
  ['only shared pages over the limit', { privateBytes: 48 * MiB }, true, 'pass', 'pass'],
  ['an older report', {}, true, 'pass', 'pass'],
] as const)('the verdict with %s', (_, measured, simulated, ofCheck, verdict) => {
  const [event] = run({ memoryLimitBytes: 48 * MiB, simulated }).events;
  const index = runIndexOf([{ ...event, memory: { ...event.memory, ...measured } }]);
  const finding = { id: 'data-kept', verdict: ofCheck, expected: '', observed: '', evidence: [] };
  const result = runVerdict(index, [finding], 99);
  expect(result.verdict).toBe(verdict);
  expect(/limit of 48 MiB.*--provider kind/.test(result.reasons.join())).toBe(
    verdict === 'inconclusive',
  );
});
