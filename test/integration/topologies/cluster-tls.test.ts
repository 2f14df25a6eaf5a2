import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { watchCommandLines } from '../../support/command-lines.ts';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import {
  finding,
  openWorkspace,
  readReport,
  redChecks,
  type StoredReport,
  type ToolResult,
  type Workspace,
} from '../../support/run-tool.ts';

/**
 * Goal: the shipped cluster that speaks TLS only survives a held master delete, lets nobody in who speaks
 * in plain, and its key is nowhere to be read. Method: one run; what it leaves, and the process list
 * meanwhile, are searched for how every such key begins.
 */
const keyBegins = ['PRIVATE KEY', 'MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0w'];

describe('cluster-tls', () => {
  let workspace: Workspace;
  let result: ToolResult;
  let stored: StoredReport;
  const lines = watchCommandLines();
  beforeAll(async () => {
    workspace = openWorkspace();
    const args = ['--provider', 'embedded', '--topology', 'cluster-tls', '--node-timeout', '2s'];
    const rest = ['--rate', '40', '--away', '1s', '--workload', 'queue'];
    result = await runForVerdict(workspace, ['run', ...args, ...rest], lines.begin);
    stored = readReport(workspace.reportDir);
  });
  afterAll(() => {
    lines[Symbol.dispose]();
    workspace[Symbol.dispose]();
  });

  test('passes: formed by TLS, promoted', () => {
    expect(redChecks(stored.report), result.stderr + result.stdout).toEqual([]);
    expect(result.exitCode).toBe(0);
    expect(stored.report.faults[0]?.mode).toBe('promoted');
  });

  test('the consumers of its queues resume and process every job', () => {
    expect(finding(stored.report, 'consumers-resume').verdict).toBe('pass');
    expect(finding(stored.report, 'jobs-processed').verdict).toBe('pass');
    expect(stored.report.operations.jobs?.processed).toBeGreaterThanOrEqual(
      stored.report.operations.ok,
    );
  });

  test('refuses a plain client on every server, before, during and after', () => {
    expect(finding(stored.report, 'auth-enforced').verdict).toBe('pass');
    const tries = stored.events.filter((event) => event.kind === 'refusal');
    expect(new Set(tries.map(({ stage }) => stage))).toEqual(
      new Set(['before', 'during', 'after']),
    );
    expect(tries.every(({ client, refused }) => client === 'plain' && refused)).toBe(true);
  });

  test('the key is in no argument, no output and no file that is left', () => {
    expect([...lines.seen].some((line) => line.includes('redis-server'))).toBe(true);
    const texts = [
      ...lines.seen,
      result.stdout,
      result.stderr,
      ...filesBelow(workspace.reportDir).map((path) => readFileSync(path, 'latin1')),
    ];
    for (const begin of keyBegins) {
      expect(texts.filter((text) => text.includes(begin))).toEqual([]);
    }
  });
});

function filesBelow(dir: string): string[] {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
}
