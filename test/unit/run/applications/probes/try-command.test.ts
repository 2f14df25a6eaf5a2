import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { ExecDeadlineError } from '../../../../../src/kube/client/exec.ts';
import { podState } from '../../../../../src/kube/pod-state.ts';
import type { ProbeCommand, ProbePlan } from '../../../../../src/model/application/probes/probe.ts';
import { DeadlineError, InfrastructureError } from '../../../../../src/model/errors.ts';
import type { PodState } from '../../../../../src/model/kube/pod.ts';
import type { ProcessResult } from '../../../../../src/platform/process.ts';
import {
  commandTries,
  workloadPods,
} from '../../../../../src/run/applications/probes/try-command.ts';
import type { TryResult } from '../../../../../src/run/applications/probes/try-loop.ts';
import { podsOf } from '../../../../../src/run/applications/probes/watch-probes.ts';
import { emptyWorld } from '../../../../../src/topology/state.ts';

const running = { running: {} };

function pod(name: string, state: object = running, deployment = 'web'): PodState {
  const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: `${deployment}-h`, uid: 'u' };
  return podState({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, uid: name, labels: { 'pod-template-hash': 'h' }, ownerReferences: [owner] },
    status: { containerStatuses: [{ name: 'main', state }] },
  });
}

type Exec = (argv: readonly string[], pod: string) => ProcessResult;

function triesOf(
  command: ProbeCommand,
  exec: Exec,
  pods: () => readonly PodState[] = () => [pod('a')],
): () => Promise<TryResult> {
  const target = { kind: 'exec', workload: 'deployment/web', container: null, command } as const;
  const probe: ProbePlan = { name: 'p', timeoutMs: 500, everyMs: 1, outageBudgetMs: null, target };
  const tryOnce = commandTries(
    {
      runId: 'r1',
      recorder: { nowUs: () => 0 },
      provider: { exec: async (name, _, argv) => exec(argv, name) },
    },
    probe,
    {
      command,
      container: 'main',
      pod: workloadPods(target.workload, 'main', async () => pods()),
    },
  );
  return () => tryOnce(new AbortController().signal);
}

const inShell: Exec = ([program = '', ...args]) => {
  const { status, stdout, stderr } = spawnSync(program, args);
  return { exitCode: status ?? -1, stdout, stderr };
};
const success = { exitCode: 0, stdout: Buffer.of(), stderr: Buffer.of() };
const notFound = (name: string): Error =>
  new InfrastructureError(`exec: "${name}": executable file not found in $PATH`);
const request = { namespace: 'n', pod: 'a', container: 'main', argv: [], timeoutMs: 500 };
const throwing = (error: Error) => (): never => {
  throw error;
};

test('a flood stays in the container, and the exit code and the last words come back', async () => {
  const result = await triesOf('head -c 5000000 /dev/zero; echo oops >&2; exit 7', inShell)();
  expect(result).toMatchObject({ outcome: 'failed', reason: 'exit code 7' });
  expect(result.output?.trim()).toHaveLength(28 * 1024 - 1);
  expect(result.output).toContain('oops');
});

test('the words of a list reach the program as they are', async () => {
  expect((await triesOf(['test', '$HOME; a', '=', '$HOME; a'], inShell)()).outcome).toBe('ok');
  expect((await triesOf(['test', 'a b', '=', 'a  b'], inShell)()).outcome).toBe('failed');
});

test.each([
  ['a command that ran out of time', new ExecDeadlineError(request, true, 'killed'), 'timeout'],
  ['the same on the embedded node', new DeadlineError('it', 500, ''), 'timeout'],
  ['an exec that was never accepted', new ExecDeadlineError(request, false, 'gone'), 'untried'],
  ['an embedded node that is silent', new DeadlineError('it', 5500, ''), 'untried'],
  ['an error of the API', new InfrastructureError('error dialing backend'), 'untried'],
])('%s', async (_, error, outcome) => {
  expect((await triesOf('true', throwing(error))()).outcome).toBe(outcome);
});

test('without a shell a list runs directly, and a line says what to do', async () => {
  const exec: Exec = ([name = '']) => (name === '/check' ? success : throwing(notFound(name))());
  expect((await triesOf(['/check'], exec)()).outcome).toBe('ok');
  expect(await triesOf(['/chek'], exec)()).toMatchObject({ outcome: 'failed' });
  expect((await triesOf('/check', exec)()).reason).toContain('give the command as a list');
});

test('commands that cannot be killed do not pile up, and a new pod is tried again', async () => {
  const started: string[] = [];
  let pods = [pod('a')];
  const exec: Exec = (_, name) => {
    started.push(name);
    throw new ExecDeadlineError(request, true, 'noTools');
  };
  const next = triesOf('true', exec, () => pods);
  for (let count = 0; count < 5; count++) await next();
  expect((await next()).outcome).toBe('untried');
  pods = [pod('b')];
  await next();
  expect(started).toEqual(['a', 'a', 'a', 'b']);
});

test('a kill that was too slow stops no further try', async () => {
  const next = triesOf('true', throwing(new ExecDeadlineError(request, true, 'unknown')));
  for (let count = 0; count < 5; count++) expect((await next()).outcome).toBe('timeout');
});

test('beside an existing set-up the pods are listed, because the run does not watch them', async () => {
  const web = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' } };
  const found = (existing: boolean): Promise<readonly PodState[]> =>
    podsOf(
      {
        plan: { setup: { existing } },
        provider: { allPods: async () => [web] },
        recorder: { world: emptyWorld },
      },
      new AbortController().signal,
    );
  expect(await found(true)).toMatchObject([{ name: 'web' }]);
  expect(await found(false)).toEqual([]);
});

test('it keeps to one pod, until that cannot be reached', async () => {
  const used: string[] = [];
  let pods = [pod('other', running, 'web-admin'), pod('b')];
  const exec: Exec = (_, name) =>
    used.push(name) === 3 ? throwing(new InfrastructureError('no route'))() : success;
  const next = triesOf('true', exec, () => pods);
  await next();
  pods = [pod('a'), ...pods];
  for (let count = 0; count < 4; count++) await next();
  expect(used).toEqual(['b', 'b', 'b', 'a', 'a']);
});

test("a workload without a running container is the user's failure", async () => {
  const pods = [pod('a', { waiting: { reason: 'CrashLoopBackOff' } })];
  expect(await triesOf('true', inShell, () => pods)()).toEqual({
    outcome: 'failed',
    reason: 'deployment/web has no running container main',
    output: 'a: CrashLoopBackOff',
  });
});
