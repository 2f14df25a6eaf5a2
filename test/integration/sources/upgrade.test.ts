import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { programsFrom } from '../../support/docker-programs.ts';
import { writeServer } from '../../support/fixable-server.ts';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { finding, openWorkspace, readReport, redChecks } from '../../support/run-tool.ts';

const hasHelm = (await findOnPath('helm', process.env)) !== null;

test('switching appendonly on in a rollout loses the data', { tags: 'nightly' }, async () => {
  using workspace = openWorkspace();
  const before = join(import.meta.dirname, '../../fixtures/upgrade/standalone.yaml');
  const next = join(workspace.dir, 'next.yaml');
  writeFileSync(next, readFileSync(before, 'utf8').replace('appendonly no', 'appendonly yes'));
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--rate', '60', '--fault', 'upgrade'],
    ...['--manifests', before, '--to-manifests', next],
  ]);
  const output = stderr + stdout;
  expect(exitCode, output).toBe(1);
  expect(redChecks(readReport(workspace.reportDir).report).join(), output).toContain('data-kept');
  expect(output).toContain('whose pod template did not change');
  expect(output).toContain('still ran with old values (appendonly)');
});

/** Rolls out a new password and a new app. Only with `checksum` does the server restart too. */
async function rotatePassword({ checksum }: { checksum: boolean }) {
  using workspace = openWorkspace();
  const before = join(import.meta.dirname, '../../fixtures/upgrade/shared-password.yaml');
  const next = join(workspace.dir, 'next.yaml');
  const changing = checksum ? /(password|release|checksum): first/g : /(password|release): first/g;
  writeFileSync(next, readFileSync(before, 'utf8').replaceAll(changing, '$1: second'));
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--rate', '40', '--data', '1Mi', '--fault', 'upgrade'],
    ...['--manifests', before, '--to-manifests', next, '--service', 'web', '--green-within', '25s'],
  ]);
  const output = stderr + stdout;
  expect([0, 1], output).toContain(exitCode);
  const accepted = finding(readReport(workspace.reportDir).report, 'upgrade-accepted');
  return { exitCode, output, accepted };
}

test('a new password that reaches only the app fails', { tags: 'nightly' }, async () => {
  const { exitCode, output, accepted } = await rotatePassword({ checksum: false });
  expect(exitCode, output).toBe(1);
  expect(accepted, output).toMatchObject({
    verdict: 'fail',
    observed: expect.stringContaining('WRONGPASS'),
    cause: { id: 'restart-missing' },
  });
});

test('a new password with a checksum passes in one step', { tags: 'nightly' }, async () => {
  const { exitCode, output, accepted } = await rotatePassword({ checksum: true });
  expect(exitCode, output).toBe(0);
  expect(accepted.observed).toContain('every server accepts the new password');
  expect(output).not.toContain('step 1 of 2');
});

const lookup = 'lookup "v1" "Secret" .Release.Namespace "store"';
test.skipIf(!hasHelm).for([
  ['keeps its password', `(${lookup}).data | default dict`, 'true', 0],
  [
    'looks up another Secret',
    `(${lookup.replace('store', 'other')}).data | default dict`,
    'true',
    1,
  ],
  ['renders its Secret only while that is missing', 'dict', `not (${lookup})`, 1],
] as const)(
  'an upgrade of a chart that %s',
  { tags: 'nightly' },
  async ([, old, condition, expected]) => {
    using workspace = openWorkspace();
    const chart = join(workspace.dir, 'store');
    const fixture = join(import.meta.dirname, '../../fixtures/upgrade/shared-password.yaml');
    const [, ...others] = readFileSync(fixture, 'utf8').split('---\n');
    const secret = `{{- if ${condition} }}
apiVersion: v1
kind: Secret
metadata: {name: store}
data:
  password: {{ (${old}).password | default (randAlpha 16 | b64enc) }}
{{- end }}
`;
    mkdirSync(join(chart, 'templates'), { recursive: true });
    writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: store\nversion: 1.0.0\n');
    writeFileSync(
      join(chart, 'templates/all.yaml'),
      [secret, ...others].join('---\n').replace('release: first', 'release: "{{ .Values.app }}"'),
    );
    const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
      ...['run', '--provider', 'embedded', '--rate', '40', '--data', '1Mi', '--fault', 'upgrade'],
      ...['--chart', chart, '--to-set', 'app=next', '--service', 'web', '--green-within', '25s'],
    ]);
    const accepted = finding(readReport(workspace.reportDir).report, 'upgrade-accepted');
    expect([exitCode, accepted.verdict], stderr + stdout).toEqual([
      expected,
      expected ? 'fail' : 'pass',
    ]);
  },
);

test.for([
  ['stays away', 'sleep 3600', 1],
  ['subscribes again', 'sleep 1', 0],
] as const)(
  'a subscriber that %s is judged before the second step restarts it',
  {
    tags: 'nightly',
  },
  async ([, pause, expected]) => {
    using workspace = openWorkspace();
    const fixture = join(import.meta.dirname, '../../fixtures/upgrade/subscriber.yaml');
    const text = readFileSync(fixture, 'utf8').replace('sleep 1', pause);
    const [before, next] = [join(workspace.dir, 'before.yaml'), join(workspace.dir, 'next.yaml')];
    writeFileSync(before, text);
    writeFileSync(next, text.replaceAll('release: first', 'release: second'));
    const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
      ...['run', '--provider', 'embedded', '--rate', '40', '--data', '1Mi', '--fault', 'upgrade'],
      ...['--manifests', before, '--to-manifests', next, '--subscribers', 'news'],
      ...['--green-within', '25s'],
    ]);
    const output = stderr + stdout;
    expect(exitCode, output).toBe(expected);
    expect(output).toContain('step 2 of 2');
    const { verdict } = finding(readReport(workspace.reportDir).report, 'app-consumers-resume');
    expect(verdict, output).toBe(expected === 0 ? 'pass' : 'fail');
  },
);

test('image-upgrade rolls a cluster from Redis 7 to Redis 8 without losing a write', {
  tags: 'nightly',
}, async ({ skip }) => {
  const images = ['redis:7.0', 'redis:8.0'];
  const inspected = spawnSync('docker', ['image', 'inspect', ...images], { stdio: 'ignore' });
  skip(inspected.status !== 0, `needs the local images ${images.join(' and ')}`);
  using workspace = openWorkspace();
  chmodSync(workspace.dir, 0o755); // the pods run as another user
  const [from, to] = images.map((image, at) => programsFrom(image, join(workspace.dir, `${at}`)));
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--rate', '40', '--node-timeout', '2s', '--data', '1Mi'],
    ...['--image', `redis:8.0=${from}`, '--fault', 'image-upgrade', '--to-image', `${from}=${to}`],
  ]);
  expect(exitCode, stderr + stdout).toBe(0);
  const { report, events } = readReport(workspace.reportDir);
  expect(report.operations.lost).toBe(0);
  expect(report.faults).toHaveLength(6);
  const views = events.flatMap((event) => (event.kind === 'view' ? event.view : []));
  for (const { target } of report.faults) {
    const versions = views.flatMap(({ pod, server }) =>
      pod === target.pod && server ? server.version : [],
    );
    expect([...new Set(versions)], target.pod).toEqual([
      expect.stringMatching(/^7\.0\./),
      expect.stringMatching(/^8\.0\./),
    ]);
  }
});

test('the stand-in for a claim keeps its data through an upgrade', {
  tags: 'nightly',
}, async () => {
  using workspace = openWorkspace();
  const before = writeServer(workspace.dir, 'appendonly yes');
  const next = join(workspace.dir, 'next.yaml');
  const text = readFileSync(before, 'utf8')
    .replace(/ {2}volumeClaimTemplates:.*/s, '')
    .replace('volumes: [', 'volumes: [{name: data, persistentVolumeClaim: {claimName: old}}, ');
  writeFileSync(before, text);
  writeFileSync(next, text.replace('periodSeconds: 1', 'periodSeconds: 2'));
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--rate', '60', '--fault', 'upgrade', '--only-redis'],
    ...['--manifests', before, '--to-manifests', next],
  ]);
  expect(exitCode, stderr + stdout).toBe(0);
  expect(readReport(workspace.reportDir).file('summary.md')).toContain('PersistentVolumeClaim old');
});
