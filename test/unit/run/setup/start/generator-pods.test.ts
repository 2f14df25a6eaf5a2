import { expect, test } from 'vitest';
import { providerTraits } from '../../../../../src/model/provider-traits.ts';
import { prepareSetup } from '../../../../../src/run/setup/prepare.ts';
import { startGeneratorPods } from '../../../../../src/run/setup/start/generator-pods.ts';
import { plan } from '../../../checker/script-plan.ts';

const setup = await prepareSetup(plan, 'r1', { namespace: 'default', clusterScoped: 'allow' });

const pod = (index: number, phase: string, state: object, metadata: object = {}) => ({
  metadata: {
    name: `generator-${index}`,
    uid: `uid-${index}`,
    ...metadata,
    annotations: { 'batch.kubernetes.io/job-completion-index': String(index) },
  },
  spec: { nodeName: 'node', containers: [{ name: 'generator', image: 'node:26-slim' }] },
  status: {
    phase,
    conditions: [{ type: 'Ready', status: phase === 'Running' ? 'True' : 'False' }],
    containerStatuses: [{ name: 'generator', image: 'node:26-slim', restartCount: 0, state }],
  },
});
const ready = (index: number, metadata = {}) => pod(index, 'Running', { running: {} }, metadata);

/** A cluster that shows these pods and Events until the Job is removed. Time is simulated. */
function clusterWith(pods: readonly object[], events: readonly object[] = []) {
  const seen = { removed: false, files: [] as string[] };
  let nowUs = 0;
  const job = { metadata: { name: 'rkc-generator', uid: 'job' }, spec: { parallelism: 2 } };
  const context = {
    plan,
    setup,
    signal: new AbortController().signal,
    redact: (text: string) => text,
    clock: {
      nowUs: () => nowUs,
      sleep: async () => {
        nowUs += 1e6;
      },
    },
    recorder: { nowUs: () => nowUs },
    progress: { status: () => {} },
    folder: { write: (name: string) => seen.files.push(name) },
    provider: {
      name: 'kind',
      traits: providerTraits.kind,
      environment: () => ({ kubernetes: 'v1.34.0' }),
      apply: async () => {},
      remove: async () => {
        seen.removed = true;
      },
      list: async (kind: string) =>
        ({ Pod: seen.removed ? [] : pods, Job: [job], Event: events })[kind],
      logs: async () => 'out of memory\n',
      forward: async (name: string) => ({ host: name, port: 1 }),
    },
  };
  return { seen, start: () => startGeneratorPods(context as never, 2) };
}

test('gives each index its own origin, and saves the logs before it removes the Job', async () => {
  const { seen, start } = clusterWith([ready(1), ready(0)]);
  {
    await using generators = await start();
    expect(generators.pods).toEqual([
      { index: 0, name: 'generator-0', uid: 'uid-0', origin: 'http://generator-0:1' },
      { index: 1, name: 'generator-1', uid: 'uid-1', origin: 'http://generator-1:1' },
    ]);
    expect(seen.removed).toBe(false);
  }
  expect(seen.removed).toBe(true);
  expect(seen.files).toContain('logs/generator-0.generator.log');
});

const refusal = (message: string) => ({
  involvedObject: { uid: 'job' },
  reason: 'FailedCreate',
  message,
});

test.each([
  [
    'pod generator-1 ended (exit code 137): out of memory',
    [pod(1, 'Failed', { terminated: { exitCode: 137 } })],
    [],
  ],
  [
    'image node:26-slim cannot be pulled',
    [pod(1, 'Pending', { waiting: { reason: 'ErrImagePull', message: 'node: not found' } })],
    [],
  ],
  ['pod generator-1 was deleted', [ready(1, { deletionTimestamp: '2026-01-01T00:00:00Z' })], []],
  ['refuses the pods of Job rkc-generator: exceeded quota', [], [refusal('exceeded quota')]],
  ['cannot create its pods', [], [refusal('Pod "x" is invalid: spec')]],
  ['1 of 2 generators ready; generator-1: Pending', [pod(1, 'Pending', {})], []],
])('is an infrastructure error that leaves no Job: %s', async (text, pods, events) => {
  const { seen, start } = clusterWith([ready(0), ...pods], events);
  const end = await start().then(() => 'started', String);
  expect(end).toMatch(/^InfrastructureError: the load generators do not start: /);
  expect(end).toContain(text);
  expect(seen.removed).toBe(true);
});
