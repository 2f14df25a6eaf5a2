import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { finding, openWorkspace, readReport } from '../../support/run-tool.ts';

/** Goal: behind a handover, a set-up that elects passes, and one that cannot elect fails. */

const secret =
  '{apiVersion: v1, kind: Secret, metadata: {name: redis-sentinel-auth}, stringData: {password: pw-7f3a9c41}}';

async function defaultRun(name: string, ...edits: [from: string | RegExp, to: string][]) {
  using workspace = openWorkspace();
  const shipped = readFileSync(
    join(import.meta.dirname, `../../../manifests/${name}.yaml`),
    'utf8',
  );
  const file = join(workspace.dir, 'redis.yaml');
  writeFileSync(
    file,
    `${edits.reduce((text, [from, to]) => text.replace(from, to), shipped)}\n---\n${secret}`,
  );
  const flags = ['--provider', 'embedded', '--rate', '60', '--crash=false'];
  const ended = await runForVerdict(workspace, ['run', '--manifests', file, ...flags]);
  return { ...readReport(workspace.reportDir), output: ended.stderr + ended.stdout };
}

describe.concurrent('a set-up that hands over', { tags: 'nightly' }, () => {
  test.each([
    ['cluster-handover', []],
    // Without the fence, the old master takes writes once it is heard again.
    ['sentinel-handover', [[/^ +min-replicas-to-write 1\n/m, '']]],
  ])('passes %s with a forced election', async (name, edits) => {
    const { report, output } = await defaultRun(name, ...edits);
    expect(report.verdict, output).toBe('pass');
    expect(report.faults.at(-1)).toMatchObject({ name: 'blackhole', mode: 'promoted' });
    expect(output).toMatch(/at a planned stop, and \S+ at a sudden loss/);
  });

  test('fails if no replica may take over by itself', async () => {
    const timeout = '    cluster-node-timeout 5000\n';
    const barred = `${timeout}    cluster-replica-no-failover yes\n`;
    const { report, output } = await defaultRun('cluster-handover', [timeout, barred]);
    expect(report.verdict, output).toBe('fail');
    expect(finding(report, 'replica-eligible').cause?.id).toBe('replica-no-failover');
  });
});
