import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { check, InterruptedError, lint, type RunOptions, run, UsageError } from '../../src/api.ts';

function emptyFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'rkc-api-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

test.each<[unknown, string]>([
  [{ rate: -1 }, 'option rate: expected'],
  [{ manifest: 'k8s' }, 'unknown option manifest; did you mean manifests?'],
  [{ flags: { 'node-timeout': 2 } }, 'did you mean 2s'],
  [{ flags: { json: true } }, 'unknown option json'],
  [{ rate: 5, flags: { rate: 6 } }, 'given twice'],
  [{ manifests: [] }, 'is empty'],
  [{ chart: null }, 'option chart: expected text'],
  [{ manifests: 'no/such/folder' }, 'no such file'],
  [{ plan: 5 }, 'option plan: expected'],
  [{ signal: 'stop' }, 'expected an AbortSignal'],
])('run rejects %j and touches nothing', async (options, message) => {
  const folder = emptyFolder();
  const base = { provider: 'embedded', reportDir: join(folder, 'report') } as const;
  const running = run({ ...base, ...(options as RunOptions) });
  await expect(running).rejects.toBeInstanceOf(UsageError);
  await expect(running).rejects.toThrow(message);
  expect(readdirSync(folder)).toEqual([]);
});

test('check rejects a folder without a report', async () => {
  await expect(check(emptyFolder())).rejects.toBeInstanceOf(UsageError);
});

test("an aborted call rejects with an InterruptedError whose cause is the caller's reason", async () => {
  const signal = AbortSignal.abort('enough');
  const reportDir = emptyFolder();
  for (const call of [
    () => run({ provider: 'embedded', reportDir, signal }),
    () => check(reportDir, { signal }),
    () => lint({ signal }),
  ]) {
    const error = await call().catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(InterruptedError);
    expect(error).toHaveProperty('cause', 'enough');
  }
  expect(readdirSync(reportDir)).toEqual([]);
});
