import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { isAlive } from '../../../../src/platform/process-identity.ts';
import { waitFor } from '../../../../src/platform/wait.ts';
import type { ContainerRuntime } from '../../../../src/provider/kind/container-runtime.ts';
import {
  callOff,
  createNodePower,
  startOnceStopped,
} from '../../../../src/provider/kind/node-power.ts';

let dir: string;
let program: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'rkc-power-'));
  program = join(dir, 'docker');
  // a node runs until there is a file `stopped`; each start is a line of `started`; each look at its
  // routes shows one more line of `routes`
  const script = `#!/bin/sh
cd "${dir}"
case $1 in
  wait) until [ -e stopped ]; do sleep 0.05; done;;
  start) echo "$2" >> started;;
  exec) [ "$3" != ip ] || { echo >> looks; head -n "$(wc -l < looks)" routes; };;
esac
`;
  writeFileSync(program, script);
  chmodSync(program, 0o755);
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const ended = (timer: ReturnType<typeof startOnceStopped>) =>
  waitFor(
    {
      what: 'the timer to end',
      timeoutMs: 10_000,
      everyMs: 20,
      signal: new AbortController().signal,
    },
    () => (isAlive(timer) ? { done: false, seen: 'it lives' } : { done: true, value: null }),
  );
const started = () =>
  existsSync(join(dir, 'started')) && readFileSync(join(dir, 'started'), 'utf8');

test('a node that is never restarted is started by its timer, and not before it stopped', async () => {
  const timer = startOnceStopped(program, 'rkc-worker', 0);
  expect(isAlive(timer)).toBe(true);
  expect(started()).toBe(false);

  writeFileSync(join(dir, 'stopped'), '');
  await ended(timer);

  expect(started()).toBe('rkc-worker\n');
});

test('a timer that is called off starts nothing, and may be called off again', async () => {
  const timer = startOnceStopped(program, 'rkc-worker', 60_000);
  writeFileSync(join(dir, 'stopped'), '');

  callOff(timer);
  await ended(timer);
  callOff(timer);

  expect(started()).toBe(false);
});

test.each([
  { nodes: 1, looks: 1 },
  { nodes: 3, looks: 4 },
])('one of $nodes nodes is back once it has a route to each other node', async (expected) => {
  const routes = [
    'blackhole 10.244.0.0/16',
    '10.244.0.0/24 via 172.18.0.2 dev eth0',
    '10.244.1.2 dev veth1 scope host',
    '10.244.2.0/24 via 172.18.0.4 dev eth0',
  ];
  writeFileSync(join(dir, 'routes'), routes.join('\n'));
  const undo = { record: async () => '1', done: async () => {} };
  const power = createNodePower({ program } as ContainerRuntime, undo, expected.nodes);
  const signal = AbortSignal.timeout(20_000);

  await power.off('rkc-worker', 60_000, signal);
  await power.on('rkc-worker', signal);

  expect(readFileSync(join(dir, 'looks'), 'utf8')).toHaveLength(expected.looks);
});
