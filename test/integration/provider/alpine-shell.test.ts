import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { InfrastructureError } from '../../../src/model/errors.ts';
import { findProgram } from '../../../src/provider/embedded/agent/image/tools.ts';
import { openEmbedded } from '../../../src/provider/embedded/provider.ts';
import { folderOf } from '../../unit/kube/manifest-files.ts';

/** Goal: an Alpine image's script gets BusyBox's shell, and fails no set-up under another. */
const signal = AbortSignal.timeout(600_000);
const hasBusybox = findProgram('busybox') !== null;
const sh = (script: string) => ({ command: ['sh', '-c', script] });
const fallback = sh('set -e; size=$(cat /no/such/file; echo 64mb); [ $size = 64mb ]');

interface Status {
  readonly containerStatuses?: { readonly state: { readonly terminated?: { exitCode: number } } }[];
}

/** @returns the container's exit code, or the error that ended the node */
async function outcomeOf(container: object): Promise<unknown> {
  const undo = { record: async () => 'undo', done: async () => {} };
  const provider = await openEmbedded({ namespace: 'alpine', undo, log: () => {}, signal });
  onTestFinished(() => provider.dispose());
  const containers = [{ name: 'main', image: 'redis:7-alpine', ...container }];
  const spec = { restartPolicy: 'Never', terminationGracePeriodSeconds: 1, containers };
  const ended = async () => {
    const [pod] = await provider.list('Pod', null, signal);
    return (pod?.status as Status | undefined)?.containerStatuses?.[0]?.state.terminated;
  };
  return provider
    .apply([{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'one' }, spec }], signal)
    .then(async () => (await vi.waitUntil(ended, 60_000)).exitCode)
    .catch((error: unknown) => error);
}

/** The node also searches the system's folders, so a program that is no BusyBox has to come first. */
async function hideBusybox(): Promise<void> {
  const folder = await folderOf({ busybox: '#!/bin/sh\nexit 1\n' });
  chmodSync(join(folder, 'busybox'), 0o755);
  vi.stubEnv('PATH', `${folder}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
}

test.runIf(hasBusybox).each([
  ['a default inside a substitution', fallback, 0],
  ['a script that fails', sh('exit 3'), 3],
  [
    "the stand-ins of the entry point, nc and musl's grep",
    sh(`docker-entrypoint.sh redis-server --daemonize yes
until nc -z 127.0.0.1 6379; do sleep 0.1; done
redis-cli info server | grep '^tcp_port:\\d\\d'`),
    0,
  ],
])('with BusyBox: %s', async (_, container, exitCode) => {
  expect(await outcomeOf(container)).toBe(exitCode);
});

test.runIf(hasBusybox)("a file that only Alpine's build would source is no verdict", async () => {
  const error = await outcomeOf(sh('echo size=1 >settings.sh; . settings.sh'));
  expect(error).toBeInstanceOf(InfrastructureError);
  expect(String(error)).toContain('write ./NAME');
});

test.each([
  ['a container', fallback],
  ['a hook', { lifecycle: { postStart: { exec: fallback } } }],
  ['a probe', { livenessProbe: { exec: fallback, periodSeconds: 1, failureThreshold: 1 } }],
])('without BusyBox, the failed script of %s is no verdict', async (_, container) => {
  await hideBusybox();
  const error = await outcomeOf(container);
  expect(error).toBeInstanceOf(InfrastructureError);
  expect(String(error)).toContain("Bash stands in for BusyBox's shell");
});

test.each([
  ['a script that succeeds', sh('[[ a == a ]]'), 0],
  ['a server that fails without a script', { args: ['--port', 'none'] }, 1],
  ["a Debian image's script", { image: 'redis:7', ...sh('exit 3') }, 3],
])('without BusyBox, %s keeps its exit code', async (_, container, exitCode) => {
  await hideBusybox();
  expect(await outcomeOf(container)).toBe(exitCode);
});
