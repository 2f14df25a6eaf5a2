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
import { formsOf } from '../../support/secret-watch.ts';
import { expectWholeFailovers } from '../../support/timelines.ts';

/**
 * Goal: the shipped cluster behind a password survives a held master delete, and nobody reads the
 * password anywhere. Method: one run with a password of ours, full of what configurations and shells
 * trip over; what it leaves, and the process list meanwhile, are searched for it.
 */
const password = String.raw`a"b\c$d'e;f#g`;

// as an ACL user; with the default one it is a control of the known-bad suite
describe('cluster-auth', () => {
  let workspace: Workspace;
  let result: ToolResult;
  let stored: StoredReport;
  const lines = watchCommandLines();
  beforeAll(async () => {
    const own = openWorkspace();
    workspace = { ...own, env: { ...own.env, RKC_TEST_PASSWORD: password } };
    const args = ['--provider', 'embedded', '--topology', 'cluster-auth', '--node-timeout', '2s'];
    const rest = ['--auth', 'env:RKC_TEST_PASSWORD', '--rate', '40', '--away', '1s'];
    result = await runForVerdict(
      workspace,
      ['run', ...args, ...rest, '--auth-user', 'app', '--workload', 'pubsub'],
      lines.begin,
    );
    stored = readReport(workspace.reportDir);
  });
  afterAll(() => {
    lines[Symbol.dispose]();
    workspace[Symbol.dispose]();
  });

  test('passes: formed by itself, promoted, and every server refuses a client without the password', () => {
    expect(redChecks(stored.report), result.stderr + result.stdout).toEqual([]);
    expect(result.exitCode).toBe(0);
    expect(stored.report.faults[0]?.mode).toBe('promoted');
    const formed = stored.events.find((event) => event.kind === 'formed');
    expect(['self', 'already']).toContain(formed?.kind === 'formed' ? formed.by : null);
    expect(finding(stored.report, 'auth-enforced').verdict).toBe('pass');
  });

  test('its user may publish, and the subscriber hears the promoted replica', () => {
    expect(finding(stored.report, 'subscribers-resume').verdict).toBe('pass');
    expect(stored.report.operations.missedMessages).toEqual(expect.any(Number));
    // With this workload, a request is acknowledged only when its message was heard.
    const heard = stored.history.filter(({ key, outcome }) => key === 'hits' && outcome === 'ok');
    const victim = stored.report.faults[0]?.target.nodeId ?? 'no victim';
    expect(heard.some(({ node }) => node?.startsWith(victim))).toBe(true);
    expect(heard.at(-1)?.node).not.toContain(victim);
  });

  test('its timeline is complete, and the promotion came as predicted', () => {
    // a server may go from no doubt to `fail` between two looks
    expectWholeFailovers(stored, ['switchedMs', 'suspectedMs']);
  });

  test('announces its address: no start script has to rewrite one', () => {
    expect(finding(stored.report, 'ip-rewrite').verdict).toBe('pass');
    const [fault] = stored.report.faults;
    expect(fault?.newIp).not.toBe(fault?.oldIp);
  });

  test('its hook made one cluster', () => {
    const log = stored.file('logs/redis-cluster-5.redis.log');
    expect(log.match(/form\.sh: making a cluster/g)).toHaveLength(1);
  });

  test('the password is in no argument, no output and no file that is left', () => {
    expect([...lines.seen].some((line) => line.includes('redis-server'))).toBe(true);
    const texts = [
      ...lines.seen,
      result.stdout,
      result.stderr,
      ...filesBelow(workspace.dir).map((path) => readFileSync(path, 'latin1')),
    ];
    for (const form of formsOf(password)) {
      expect(texts.filter((text) => text.includes(form))).toEqual([]);
    }
  });
});

function filesBelow(dir: string): string[] {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
}
