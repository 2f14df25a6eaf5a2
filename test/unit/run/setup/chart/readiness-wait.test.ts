import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { hookEvents } from '../../../../../src/kube/helm/chart-hooks.ts';
import type { Release, ReleaseAction } from '../../../../../src/kube/helm/release.ts';
import { InfrastructureError, UsageError } from '../../../../../src/model/errors.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import { systemClock } from '../../../../../src/platform/clock.ts';
import { SetupBroken } from '../../../../../src/run/context.ts';
import type { ChartContext } from '../../../../../src/run/setup/chart/hooks.ts';
import { openInstaller } from '../../../../../src/run/setup/chart/installer.ts';
import type { RenderedChart } from '../../../../../src/source/render/chart.ts';
import { folderOf } from '../../../kube/manifest-files.ts';

/**
 * Goal: a HelmRelease's post hooks start when they would under Flux, and a wait that fails decides
 * nothing. Method: a script in Helm's place, with one error for a call with --wait and one without.
 */
const helm = `#!/bin/sh
[ "$1" = version ] && exec echo v3.19.0
cd "$(dirname "$0")"
echo "$@" >> calls
cat > input
case "$*" in
  *--wait*) while [ -s no-address ]; do sleep 0.02; done; error=waiting ;;
  *) error=plain ;;
esac
[ ! -s $error ] || { cat $error >&2; exit 1; }
`;
const hook = (events: string): KubeObject => ({
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'hook', annotations: { 'helm.sh/hook': events } },
});
const balancer = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'redis' },
  spec: { type: 'LoadBalancer' },
};

interface Case {
  readonly command?: 'install' | 'upgrade';
  /** Null for a chart without a HelmRelease. */
  readonly action?: Partial<ReleaseAction> | null;
  readonly objects?: readonly KubeObject[];
  readonly waiting?: string;
  readonly plain?: string;
  readonly lacksAddress?: boolean;
  readonly provider?: object;
}

async function run(given: Case) {
  const { command = 'install', action = {}, waiting = '', plain = '' } = given;
  const { objects = [hook('post-install,post-upgrade')] } = given;
  const dir = await folderOf({ helm, waiting, plain, 'no-address': given.lacksAddress ? '1' : '' });
  chmodSync(join(dir, 'helm'), 0o755);
  vi.stubEnv('PATH', `${dir}${delimiter}${process.env.PATH}`);
  const target = { kubeconfig: null, context: 'unused' };
  const asked: string[] = [];
  const said: string[] = [];
  const provider = {
    name: 'kind',
    environment: () => ({ fidelity: [] }),
    releases: { target, missingRights: async () => [], admit: async () => {} },
    list: async () => [],
    async endpoint(service: string) {
      asked.push(service);
      writeFileSync(join(dir, 'no-address'), '');
      return {};
    },
    ...given.provider,
  };
  const context = {
    provider,
    clock: systemClock,
    signal: new AbortController().signal,
    redact: String,
    runId: 'id',
    progress: { status() {}, say: (line: string) => said.push(line) },
  } as unknown as ChartContext;
  const flux = { timeoutMs: null, waits: true, waitsForJobs: true };
  const release = {
    name: 'r',
    chart: { name: 'c', version: '1.0.0' },
    ...(action && { actions: { install: flux, upgrade: flux, [command]: { ...flux, ...action } } }),
  } as Release;
  const installer = await openInstaller(context, 'ns', objects);
  if (installer === null || typeof installer === 'string') throw new Error(String(installer));
  await using started = await installer.start(command, { release } as RenderedChart, objects);
  const error = await started.wait().catch((thrown: unknown) => thrown);
  const calls = readFileSync(join(dir, 'calls'), 'utf8').trim().split('\n');
  const last: string[] = JSON.parse(readFileSync(join(dir, 'input'), 'utf8')).objects;
  const flags = calls.map((call) => call.match(/--(wait|replace)\S*/g)?.join(' ') ?? '');
  const events = last.map((one) => hookEvents(JSON.parse(one)));
  return { error, calls, flags, events, asked, said };
}

test.each<[Case, string]>([
  [{}, '--wait --wait-for-jobs'],
  [{ command: 'upgrade' }, '--wait --wait-for-jobs'],
  [{ action: { waitsForJobs: false } }, '--wait'],
  [{ command: 'upgrade', action: { waits: false } }, ''],
  [{ objects: [hook('pre-install,post-upgrade')] }, ''],
  [{ action: null }, ''],
])('for %j Helm gets %j', async (given, flags) => {
  expect(await run(given)).toMatchObject({ error: undefined, flags: [flags], said: [] });
});

describe('a wait that fails', () => {
  test.each([
    'context deadline exceeded',
    'timed out waiting for the condition',
    'client rate limiter Wait returned an error: context deadline exceeded',
    'job is failed: ns/post-upgrade-seed',
    'resource not ready, name: redis, kind: StatefulSet, status: InProgress\ncontext deadline exceeded',
    'resource StatefulSet/ns/redis not ready. status: InProgress, message: Ready: 0/1\ncontext deadline exceeded',
    'replicasets.apps is forbidden: User "ci" cannot list resource "replicasets"',
  ])('with %j is no error', async (text) => {
    const result = await run({ command: 'upgrade', waiting: `Error: UPGRADE FAILED: ${text}` });
    expect(result).toMatchObject({ error: undefined, flags: ['--wait --wait-for-jobs', ''] });
    expect(result.said).toEqual([expect.stringContaining('post-upgrade hooks run anyway')]);
  });

  const waiting = 'Error: INSTALLATION FAILED: context deadline exceeded';

  test('is followed by the post hooks, and not by the pre hooks again', async () => {
    const objects = [hook('pre-install'), hook('pre-install,post-install'), hook('pre-delete')];
    expect(await run({ waiting, objects })).toMatchObject({
      error: undefined,
      flags: ['--wait --wait-for-jobs', '--replace'],
      events: [['post-install'], ['pre-delete']],
    });
  });

  test('does not hide a post hook that fails', async () => {
    const { error } = await run({ waiting, plain: 'failed post-install: job hook failed' });
    expect(error).toBeInstanceOf(SetupBroken);
  });
});

test.each([
  ['post-upgrade hooks failed: context deadline exceeded', SetupBroken],
  ['pre-upgrade hooks failed: timed out waiting for the condition', SetupBroken],
  ['cannot patch "r" with kind StatefulSet: spec: Forbidden', UsageError],
  ['cannot patch "r" with kind Service: context deadline exceeded', InfrastructureError],
])('%j is not taken for a failed wait', async (text, expected) => {
  const { error, calls } = await run({ command: 'upgrade', waiting: `UPGRADE FAILED: ${text}` });
  expect(error).toBeInstanceOf(expected);
  expect(calls).toHaveLength(1);
});

describe('a LoadBalancer of the release', () => {
  const objects = [balancer, hook('post-install')];

  test('gets its address on kind while Helm waits for it', async () => {
    expect(await run({ objects, lacksAddress: true })).toMatchObject({ asked: ['redis'] });
  });

  test('that gets none does not outlast Helm', async () => {
    const provider = { endpoint: () => Promise.reject(new Error('no address')) };
    expect((await run({ objects, provider })).error).toBeUndefined();
  });

  test.each([
    { name: 'kubeconfig' },
    {
      environment: () => ({ fidelity: ['LoadBalancer Services are reached through a node port'] }),
    },
  ])('is left alone elsewhere (%#)', async (provider) => {
    expect((await run({ objects, provider })).asked).toEqual([]);
  });
});

test.each([
  [null, 300, 900],
  [60_000, 300, 900],
  [1_200_000, 1200, 3600],
  [3_600_000_000, 86_400, 259_200],
])('a timeout of %j ms gives a hook %i s and Helm %i s', async (timeoutMs, each, whole) => {
  const timers = vi.spyOn(globalThis, 'setTimeout');
  const { calls } = await run({ command: 'upgrade', action: { timeoutMs, waits: false } });
  expect(calls[0]).toContain(`--timeout=${each}s`);
  expect(timers).toHaveBeenCalledWith(expect.any(Function), whole * 1000);
});
