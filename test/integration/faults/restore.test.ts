import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { liveCopyRule } from '../../../src/lint/rules/backup.ts';
import type { Report } from '../../../src/model/report.ts';
import { openWorkspace, readReport, runTool } from '../../support/run-tool.ts';

const fixture = (name: string) =>
  readFileSync(join(import.meta.dirname, '../../fixtures/restore', name), 'utf8');

async function drill(manifests: string, faults: object, restoreLoss: string): Promise<Report> {
  using workspace = openWorkspace();
  const [plan, file] = ['plan.yaml', 'redis.yaml'].map((name) => join(workspace.dir, name)) as [
    string,
    string,
  ];
  writeFileSync(file, manifests);
  const text = { apiVersion: 'redis-k8s-chaos/v1', faults, assert: { restoreLoss } };
  writeFileSync(plan, JSON.stringify(text));
  await runTool(workspace, [
    ...['run', plan, '--manifests', file, '--provider', 'embedded'],
    ...['--data', '1Mi', '--rate', '60', '--client', 'none'],
  ]);
  return readReport(workspace.reportDir).report;
}

const check = ({ checks }: Report, name: string) => checks.find(({ id }) => id === name);
const sidecar = { steps: [{ fault: 'delete-with-claim', pause: '25s' }] };
const jobs = { backup: 'backup', restore: 'restore', steps: [{ fault: 'all-delete-with-claims' }] };

describe('a restore drill', { tags: 'nightly' }, () => {
  test("a sidecar's backup comes back within the allowed loss", async () => {
    const report = await drill(fixture('sidecar.yaml'), sidecar, '22s');
    expect(report.verdict, report.reasons.join('\n')).toBe('pass');
    expect(check(report, 'backup-restored')?.observed).toContain('the newest restored write was');
  });

  test.for(['22s', '24h'])('a restore that loses everything fails under %s', async (loss) => {
    const report = await drill(fixture('sidecar-broken.yaml'), sidecar, loss);
    expect(report.verdict).toBe('fail');
    expect(check(report, 'data-kept')?.verdict).toBe('fail');
  });

  test('a backup that is made only while the pod stops fails', async () => {
    const manifests = fixture('sidecar.yaml')
      .replace("trap 'exit 0' TERM", "trap 'redis-cli --rdb /backup/latest.rdb; exit 0' TERM")
      .replace('sleep 10', 'sleep 86400')
      .replace(
        /^( +)ports: \[\{containerPort.*/m,
        '$&\n$1lifecycle: {preStop: {sleep: {seconds: 5}}}',
      );
    const steps = [{ fault: 'all-delete-with-claims', pause: '5s' }];
    const report = await drill(manifests, { steps }, '2s');
    expect(check(report, 'data-kept')?.verdict, report.reasons.join('\n')).toBe('fail');
  });

  test('a restore Job is held back, and runs after the fault', async () => {
    const report = await drill(fixture('jobs.yaml'), jobs, '2h');
    expect(report.verdict, report.reasons.join('\n')).toBe('pass');
    expect(check(report, 'backup-restored')?.observed).toContain('between two backups');
  });

  test("a backup that mounts the server's claim does not keep the server away", async () => {
    const volume = '{name: data, persistentVolumeClaim: {claimName: data-queue-0}}';
    const mounting = fixture('jobs.yaml').replace('volumes: [', `volumes: [${volume}, `);
    const report = await drill(mounting, jobs, '2h');
    expect(report.verdict, report.reasons.join('\n')).toBe('pass');
  });

  test("a backup cannot reach this test's server outside the cluster, and fails with its log", async () => {
    let connections = 0;
    const server = createServer((socket) => {
      connections++;
      socket.destroy();
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    await once(connect(port, '127.0.0.1').resume(), 'close');

    const outside = fixture('jobs.yaml').replace('-h queue --rdb', `-h 127.0.0.1 -p ${port} --rdb`);
    const report = await drill(outside, jobs, '2h');
    expect(connections).toBe(1);
    expect(report.verdict).toBe('fail');
    expect(report.faults).toEqual([]);
    expect(check(report, 'backup-restored')?.cause?.id).toBe('backup-job-failed');
    expect(check(report, 'backup-restored')?.evidence.join()).toContain('Could not connect');
  });
});

describe('a slow copy of the append-only folder', { tags: 'nightly' }, () => {
  const manifests = fixture('folder-copy.yaml');
  const faults = { backup: 'backup', steps: jobs.steps };

  test('fails, because a rewrite removes a file that it has listed', async () => {
    const report = await drill(manifests, faults, '2h');
    expect(report.verdict).toBe('fail');
    expect(check(report, 'backup-restored')?.observed).toContain('rewritten during the backup');
  });

  test("passes with lint's advice", async () => {
    const advice = liveCopyRule.fix.snippet?.text.replaceAll('\n', `\n${' '.repeat(18)}`);
    const advised = manifests.replace('# The copy begins.', () => advice ?? '');
    const report = await drill(advised, faults, '2h');
    expect(report.verdict, report.reasons.join('\n')).toBe('pass');
  });
});

describe('the restart that ends a drill', { tags: 'nightly' }, () => {
  const faults = { backup: 'archive', steps: jobs.steps };
  const always = fixture('every-start.yaml');
  const restartOf = ({ checks }: Report) => checks.findLast(({ id }) => id === 'backup-restored');
  const beforeCopy = (line: string) => always.replace('cp /archive', () => `${line}; cp /archive`);

  test('fails a restore that runs at every start', async () => {
    const report = await drill(always, faults, '25h');
    expect(report.verdict).toBe('fail');
    expect(restartOf(report)?.cause?.id).toBe('restore-replaces-newer-data');
  });

  test("passes that restore with the guide's guard", async () => {
    const guide = readFileSync(
      join(import.meta.dirname, '../../../docs/prove-a-restore.md'),
      'utf8',
    );
    const guard = /^if .*fi$/m.exec(guide)?.[0] ?? expect.fail();
    const report = await drill(beforeCopy(guard), faults, '25h');
    expect(report.verdict, report.reasons.join('\n')).toBe('pass');
    expect(restartOf(report)?.observed).toContain('survived a restart');
  });

  test('fails that restore beside a sidecar that backs up while the pod stops', async () => {
    const sidecar = `        - name: copy
          image: redis:7.0
          command: [sh, -c, 'while sleep 1; do [ -e /archive/dump.rdb ] && cp /data/dump.rdb /archive; done']
          volumeMounts: [{name: data, mountPath: /data}, {name: archive, mountPath: /archive}]
      volumes:
`;
    const report = await drill(always.replace('      volumes:\n', sidecar), faults, '25h');
    expect(restartOf(report)?.cause?.id).toBe('restore-replaces-newer-data');
  });

  test.for([
    ['saves nothing', 'pass', always.replace('"60", "1"', '""'), "the backup's data again"],
    ['cannot start again', 'fail', beforeCopy('[ ! -e /data/dump.rdb ]'), 'did not recover'],
  ] as const)('a lone server that %s gives %s', async ([, verdict, manifests, seen]) => {
    const report = await drill(manifests, faults, '25h');
    expect(report.verdict, report.reasons.join('\n')).toBe(verdict);
    expect(restartOf(report)?.observed).toContain(seen);
  });
});
