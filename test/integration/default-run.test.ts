import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { checkIds } from '../../src/model/verdict/finding.ts';
import { formatPlan } from '../../src/plan/format.ts';
import { runForVerdict, worstLagMs } from '../support/machine/run-for-verdict.ts';
import {
  lineCount,
  openWorkspace,
  readReport,
  runTool,
  type StoredReport,
  type ToolResult,
  type Workspace,
} from '../support/run-tool.ts';
import { latestMs } from '../support/timelines.ts';
import { checkedAgain } from './support/checked-again.ts';

/**
 * Goal: the main job, as `npm start` does it, on the embedded provider: a held master delete and a crash
 * under load; and the bundle does it with Node alone. Method: run the tool that was built from the source once,
 * far from any node_modules, then read the report as a user would.
 */
describe('the default run, of the bundle without node_modules', () => {
  let workspace: Workspace;
  let result: ToolResult;
  let stored: StoredReport;
  beforeAll(async () => {
    workspace = { ...openWorkspace(), withDefaultClient: true, withDefaultOutput: true };
    workspace.env.NODE_PATH = '';
    result = await runForVerdict(workspace, ['run', '--provider', 'embedded', '--seed', '7']);
    stored = readReport(workspace.reportDir);
  });
  afterAll(() => workspace[Symbol.dispose]());

  test('passes, promoted, nothing lost', () => {
    expect(result.stderr + result.stdout).toContain('PASS');
    expect(result.exitCode).toBe(0);
    expect(stored.report).toMatchObject({ verdict: 'pass', schemaVersion: 1, run: { seed: 7 } });
    const [fault, crash] = stored.report.faults;
    expect(crash).toMatchObject({ name: 'process-kill', verdict: 'pass' });
    expect(fault).toMatchObject({ name: 'master-delete', mode: 'promoted' });
    expect(fault?.newIp).not.toBe(fault?.oldIp);
    expect(fault?.newIp).toMatch(/^\d+\.\d+\.\d+\.\d+$/);
    expect(stored.report.operations).toMatchObject({ lost: 0, phantom: 0, duplicate: 0, stale: 0 });
    expect(stored.report.operations.attempted).toBe(stored.history.length);
    expect(stored.report.operations.finalCounter).toBeGreaterThan(200);
  });

  test('prints at most 35 lines, and the result last', () => {
    expect(lineCount(result), result.stderr + result.stdout).toBeLessThanOrEqual(35);
    expect(result.stdout).toMatch(/^PASS.*\(RTO\).*\(RPO\).*^repeat: [^\n]* --seed 7 /ms);
  });

  test('shows a real library for information', () => {
    expect(stored.report.clients).toMatchObject([
      { name: 'ioredis', preset: 'tuned', informational: true, lost: 0, duplicates: 0 },
    ]);
  });

  test('leaves the plan as it was run, and that is one to run again', async () => {
    const file = join(workspace.reportDir, 'plan.yaml');
    expect(readFileSync(file, 'utf8')).toBe(formatPlan(stored.report.plan));
    const again = await runTool(workspace, ['plan', file]);
    expect(again.exitCode, again.stderr).toBe(0);
    expect(again.stdout).toContain('seed: 7');
  });

  test('lists every check of the topology with expected, observed and evidence', () => {
    const ofCluster = [...checkIds.slice(0, checkIds.indexOf('auth-enforced')), 'replica-eligible'];
    expect([...new Set(stored.report.checks.map(({ id }) => id))]).toEqual(ofCluster);
    for (const check of stored.report.checks) {
      expect(check.verdict, check.id).toBe('pass');
      expect(check.expected, check.id).not.toBe('');
      expect(check.observed, check.id).not.toBe('');
      expect(check.evidence.length, check.id).toBeGreaterThan(0);
    }
  });

  test('keeps the node id: the pod that returned answers under the old one', () => {
    const [fault] = stored.report.faults;
    const last = stored.events.findLast(
      (event) =>
        event.kind === 'view' && event.view.pod === fault?.target.pod && event.view.server !== null,
    );
    if (last?.kind !== 'view') throw new Error('no view of the pod that returned');
    expect(last.view.server?.myId).toBe(fault?.target.nodeId);
    expect(last.view.address.startsWith(`${fault?.newIp}:`)).toBe(true);
    expect(last.view.server?.replication.role).toBe('slave');
  });

  test('promotedMs matches the Redis log within the polling precision, and the prediction', () => {
    const [fault, crash] = stored.report.faults;
    const { promotedMs, stoppedMs } = fault?.timeline ?? {};
    if (promotedMs == null || stoppedMs == null || !fault?.predictedMs)
      throw new Error('no promotion on record');
    const startedMs = Date.parse(stored.report.run.startedAt);
    // The crash kills the promoted server, whose log then begins anew.
    const logged = electionsWon(
      stored.file(`logs/${crash?.id}-before/${crash?.target.pod}.redis.log`),
    );
    const nearest = Math.min(...logged.map((atMs) => Math.abs(atMs - startedMs - promotedMs)));
    const lateMs = worstLagMs(stored.events);
    expect(nearest).toBeLessThanOrEqual(250 + lateMs);
    expect(promotedMs - stoppedMs).toBeGreaterThanOrEqual(fault.predictedMs.lowMs - lateMs);
    expect(promotedMs - stoppedMs).toBeLessThanOrEqual(
      latestMs(stored.events, fault.predictedMs.highMs),
    );
  });

  test('accounts for all of its time', () => {
    const { run, time } = stored.report;
    const { redisMs, windowsMs, toolMs, clusterMs } = time;
    expect(Math.abs(redisMs + windowsMs + toolMs + clusterMs - run.wallMs)).toBeLessThan(100);
  });

  test("keeps the deleted pod's log beside that of its successor", () => {
    const victim = stored.report.faults[0]?.target.pod;
    const firstStart = 'No cluster configuration found';
    expect(stored.file(`logs/f1-before/${victim}.redis.log`)).toContain(firstStart);
    expect(stored.file(`logs/${victim}.redis.log`)).not.toContain(firstStart);
  });

  test('writes every file of the report folder', () => {
    for (const name of [
      'summary.md',
      'comment.md',
      'junit.xml',
      'manifests.yaml',
      'logs/redis-cluster-0.redis.log',
      'nodes/f1-before/redis-cluster-0.nodes.conf',
      'nodes/f1-after/redis-cluster-5.info.txt',
    ]) {
      expect(stored.file(name).length, name).toBeGreaterThan(50);
    }
  });

  checkedAgain(() => ({ workspace, exitCode: result.exitCode }));
});

/** Wall-clock times of "Failover election won" in a Redis log (`PID:S 20 Nov 2026 21:22:50.123 # …`). */
function electionsWon(log: string): number[] {
  return [
    ...log.matchAll(/(\d{1,2} \w{3} \d{4} \d{2}:\d{2}:\d{2}\.\d{3}).*Failover election won/g),
  ].map((match) => Date.parse(`${match[1]}Z`));
}
