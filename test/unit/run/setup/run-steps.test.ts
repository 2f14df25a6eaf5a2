import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import type { RunContext } from '../../../../src/run/context.ts';
import { runSteps } from '../../../../src/run/setup/steps/run-steps.ts';
import type { PreparedStep } from '../../../../src/source/step.ts';

/** Each step waits for its objects, and a failed step quotes its pod's log. */
const object = (kind: string, name: string, status?: object): KubeObject => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, uid: name },
  ...(status && { status }),
});
const step = (name: string, change: Partial<PreparedStep> = {}): PreparedStep => ({
  called: `step (${name})`,
  objects: [object('Deployment', name)],
  namespace: 'default',
  command: null,
  waitFor: [{ kind: 'Deployment', name, condition: 'Available' }],
  ...change,
});

/** A cluster whose Deployments are available at the third poll, or never when a pod crashes. */
function contextOf(pods: readonly KubeObject[] = []) {
  const told: string[] = [];
  let looks = 0;
  const list = async (kind: string) => {
    if (kind === 'Pod') return pods;
    told.push('looked');
    const status = ++looks % 3 === 0 && pods.length === 0 ? 'True' : 'False';
    return ['a', 'b'].map((name) =>
      object(kind, name, { conditions: [{ type: 'Available', status, reason: 'Starting' }] }),
    );
  };
  const provider = {
    name: 'embedded',
    apply: async ([first]: readonly KubeObject[]) => told.push(`applied ${first?.metadata.name}`),
    list,
    logs: async () => 'cannot find module main.js',
  };
  let us = 0;
  const context = {
    provider,
    clock: systemClock,
    signal: new AbortController().signal,
    recorder: { nowUs: () => (us += 60e6), events: [] },
    progress: { status: () => {} },
    setup: { namespace: 'default' },
    redact: String,
  } as unknown as RunContext;
  return { stage: context, told };
}

test('each is awaited before the next', async () => {
  const { stage: context, told } = contextOf();
  await runSteps(context, [step('a'), step('b')]);
  const looks = ['looked', 'looked', 'looked'];
  expect(told).toEqual(['applied a', ...looks, 'applied b', ...looks]);
});

test('a crashing operator fails the set-up, with its log', async () => {
  const state = { waiting: { reason: 'CrashLoopBackOff', message: 'back-off' } };
  const container = { name: 'operator', image: 'node:26', restartCount: 4, ready: false, state };
  const status = { phase: 'Running', containerStatuses: [container] };
  const { stage: context } = contextOf([
    { ...object('Pod', 'operator-x', status), spec: { nodeName: 'n' } },
  ]);
  await expect(runSteps(context, [step('a')])).rejects.toThrow(
    /pod operator-x cannot start: .*log: cannot find module main.js/,
  );
});

test('an operator whose image is still being pulled at the deadline is an error', async () => {
  const state = { waiting: { reason: 'ContainerCreating' } };
  const status = { containerStatuses: [{ name: 'operator', image: 'operator:1', state }] };
  const pod = { ...object('Pod', 'operator-x', status), spec: { nodeName: 'n' } };
  const involvedObject = { uid: 'operator-x', fieldPath: 'spec.containers{operator}' };
  const ended = (...reasons: readonly string[]) => {
    const events = reasons.map((reason) => ({ involvedObject, reason }));
    const list = async (kind: string) => ({ Pod: [pod], Event: events })[kind] ?? [];
    let nowUs = 0;
    const clock = { nowUs: () => (nowUs += 60e6), sleep: async () => {} };
    const { stage: context } = contextOf();
    const slow = {
      ...context,
      clock,
      provider: { ...context.provider, list },
    } as unknown as RunContext;
    return runSteps(slow, [step('a')]).catch(String);
  };
  expect(await ended('Pulling')).toMatch(
    /^InfrastructureError: .*operator:1 is still being pulled/,
  );
  expect(await ended('Pulling', 'Pulled')).toMatch(/^SetupBroken: /);
});

test('a command needs an API server that programs of this host reach', async () => {
  const { stage: context } = contextOf();
  const command = step('c', { objects: [], waitFor: [], command: 'true' });
  await expect(runSteps(context, [command])).rejects.toThrow('run with --provider kind');
});

test("a failed command's output is redacted before it is shortened", async () => {
  const { stage } = contextOf();
  const context = {
    ...stage,
    provider: { ...stage.provider, kubeconfig: 'unused' },
    redact: (text: string) => text.replace('correct horse battery', '******'),
  };
  const command = `echo correct horse battery ${'x'.repeat(490)}; exit 3`;
  await expect(runSteps(context, [step('a', { command })])).rejects.toThrow('code 3: ****** x');
});
