import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { isAlive } from '../../../../src/platform/process-identity.ts';
import { waitFor } from '../../../../src/platform/wait.ts';
import { callOff, startOnceStopped } from '../../../../src/provider/kind/node-power.ts';

let dir: string;
let program: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'rkc-power-'));
  program = join(dir, 'docker');
  // a node runs until there is a file `stopped`; each start is a line of `started`
  const script = `#!/bin/sh
cd "${dir}"
case $1 in
  wait) until [ -e stopped ]; do sleep 0.05; done;;
  start) echo "$2" >> started;;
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
