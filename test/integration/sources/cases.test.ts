import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { issueServingCertificate } from '../../../src/platform/certificates.ts';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import {
  openWorkspace,
  readReport,
  redChecks,
  startTool,
  type Workspace,
} from '../../support/run-tool.ts';

/**
 * Goal: set-ups from the field that once got a wrong verdict get the right one; SOURCE beside each
 * tells where it is from. Method: one run for each, the longest first. Where a case is only about how
 * its servers start, form or are found, it is looked at and nothing is broken.
 */
const cases = join(import.meta.dirname, '..', '..', 'fixtures', 'cases');
const fileOf = (name: string) => join(cases, name, name.includes('/') ? '' : 'manifests.yaml');

const held = { hold: 'auto', away: '1s' };
const plain = { hold: 'none' };

async function run(manifests: string, steps: readonly object[], ...flags: readonly string[]) {
  using workspace = openWorkspace();
  const plan = join(workspace.dir, 'plan.yaml');
  writeFileSync(plan, JSON.stringify({ apiVersion: 'redis-k8s-chaos/v1', faults: { steps } }));
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', steps.length > 0 ? plan : '--assert-only', '--provider', 'embedded'],
    ...['--manifests', manifests, '--rate', '40', ...flags],
  ]);
  const output = stderr + stdout;
  if (exitCode > 1) throw new Error(`exit ${exitCode}: ${output}`);
  return { exitCode, output, ...readReport(workspace.reportDir) };
}

async function expectPass(...given: Parameters<typeof run>) {
  const { exitCode, output, report, events } = await run(...given);
  expect(exitCode, output).toBe(0);
  expect(redChecks(report), output).toEqual([]);
  if (report.faults.length > 0) {
    const notes = events.flatMap((event) => (event.kind === 'note' ? event.text : []));
    expect(notes).toContainEqual(expect.stringMatching(/^our \d+ keys .* were deleted$/));
  }
  return report;
}

/** Of a run that is to end before anything starts, and so waits for no turn. */
async function refusal(manifests: string) {
  using workspace = openWorkspace();
  const args = ['run', '--provider', 'embedded', '--manifests', manifests];
  const { exitCode, stderr } = await startTool(workspace, args).result;
  return { exitCode, stderr, touched: existsSync(workspace.reportDir) };
}

test.each([
  ['env-name-bad', 'containers[0].env[1].name'],
  ['job-restart-always', 'spec.template.spec.restartPolicy'],
  ['lb-headless', 'spec.clusterIPs[0]'],
  ['mount-path-twice', 'volumeMounts[2].mountPath'],
  ['ondelete-partition', 'spec.updateStrategy.rollingUpdate'],
  ['policy-typo', 'spec.podManagementPolicy'],
  ['probe-period-0-neg', 'readinessProbe.periodSeconds'],
  ['pvc-no-size', 'volumeClaimTemplates[0].spec.resources[storage]'],
  ['recreate-rolling', 'spec.strategy.rollingUpdate'],
  ['service-port-0', 'spec.ports[0].port'],
  ['tls-secret-no-key', 'data[tls.crt]'],
  ['two-handlers', 'readinessProbe.tcpSocket'],
])('%s is refused with the field that the API server names: %s', async (name, field) => {
  const refused = await refusal(fileOf(`invalid-objects/${name}.yaml`));
  expect(refused).toEqual({ exitCode: 64, stderr: expect.stringContaining(field), touched: false });
  expect(refused.stderr).toMatch(/\.yaml:\d+:\d+: /);
});

describe.concurrent('set-ups from the field', () => {
  test("load-takes-read-service passes through the master's Service, with the line of its readiness delay", {
    tags: 'nightly',
  }, async () => {
    const { environment, warnings } = await expectPass(fileOf('load-takes-read-service/'), [plain]);
    expect(environment.redisService?.name).toBe('kv');
    const delay = warnings?.find(({ id }) => id === 'readiness-delays-clients');
    expect(delay?.fix?.place).toMatchObject({ object: 'StatefulSet kv', line: 24 });
  });

  test('an exporter runs under the path and as the user that its image has', async () => {
    const { environment } = await expectPass(fileOf('exporter-path-missing'), []);
    expect(environment.fidelity.join()).not.toContain('not tested');
  });

  test('a line that only the local Sentinel refuses gives no verdict', async () => {
    await expect(run(fileOf('old-sentinel-line-has-return'), [])).rejects.toThrow(
      /exit 3: .*host name.*--provider kind/s,
    );
  });

  test("the failure quotes the workload that should move the master's Service, whatever its name", {
    tags: 'nightly',
  }, async () => {
    using workspace = openWorkspace();
    const file = join(workspace.dir, 'manifests.yaml');
    writeFileSync(
      file,
      readFileSync(fileOf('service-mover'), 'utf8').replace('redis-pointer', 'pointer'),
    );
    const { exitCode, output } = await run(file, [held], '--only-redis');
    expect(exitCode, output).toBe(1);
    expect(output).toContain('could not point store-master');
  });

  /** The case sentinel-in-server-container after an edit. */
  function sharedContainer({ dir }: Workspace, from: string, to: string): string {
    const file = join(dir, 'manifests.yaml');
    const text = readFileSync(fileOf('sentinel-in-server-container'), 'utf8');
    writeFileSync(
      file,
      text.replace(from, () => to),
    );
    return file;
  }

  test("a Sentinel in the server's container promotes a replica, and cannot be hit alone", {
    tags: 'nightly',
  }, async () => {
    const manifests = fileOf('sentinel-in-server-container');
    const { faults, environment } = await expectPass(manifests, [held]);
    expect(faults.map(({ mode }) => mode)).toEqual(['promoted']);
    expect(environment.redisService).toMatchObject({ name: 'kv', port: 26_379 });
    await expect(run(manifests, [{ fault: 'process-kill', target: 'sentinel' }])).rejects.toThrow(
      /shares container both with a data server/,
    );
  });

  test("a Sentinel in the server's container is lost with it, which a quorum of three cannot bear", {
    tags: 'nightly',
  }, async () => {
    using workspace = openWorkspace();
    const file = sharedContainer(workspace, '$master 6379 2', '$master 6379 3');
    const { report, output } = await run(file, [held]);
    expect(report.verdict, output).toBe('fail');
    expect(JSON.stringify(report.checks)).toContain('3 votes, which is their quorum');
  });

  test("a Sentinel that refuses its file fails the start, although the server's container runs on", {
    tags: 'nightly',
  }, async () => {
    using workspace = openWorkspace();
    const file = sharedContainer(workspace, 'failover-timeout', 'failover-timout');
    const { report, output } = await run(file, [], '--green-within', '15s');
    expect(redChecks(report), output).toEqual(['topology-formed']);
    expect(output).toContain('failover-timout');
  });

  test('a Sentinel that the manifests do not show is found by its answer', async () => {
    using workspace = openWorkspace();
    const file = sharedContainer(workspace, 'redis-sentinel /', '$(echo redis-sen)tinel /');
    const { exitCode, output, events } = await run(file, []);
    expect(exitCode, output).toBe(0);
    expect(output).toContain('a Sentinel that the manifests do not show answers on port 26379');
    expect(events.find((event) => event.kind === 'topology')?.name).toBe('sentinel');
  });

  test('host-names-preferred outlives one pod with a warning, and not all of them', {
    tags: 'nightly',
  }, async () => {
    const steps = [held, plain, { ...plain, fault: 'all-delete' }];
    const flags = ['--claims', 'one-pod,all', '--green-within', '20s'];
    const { report, events, output } = await run(fileOf('host-names-preferred'), steps, ...flags);
    // A Job forms it, whose pod is not a server and is not awaited.
    expect(['self', 'already']).toContain(events.find((event) => event.kind === 'formed')?.by);
    const verdicts = Object.fromEntries(report.faults.map(({ id, verdict }) => [id, verdict]));
    expect(verdicts, output).toEqual({ f1: 'pass', f2: 'pass', f3: 'fail' });
    expect(redChecks(report), output).toContain('topology-converged');
    expect(report.warnings?.map(({ id }) => id)).toContain('stale-announced-address');
  });

  test('min-replicas-to-write outlives a plain delete, and fails while a pod or its node is down', {
    tags: 'nightly',
  }, async () => {
    const steps = [plain, { fault: 'master-delete' }, { fault: 'node-stop' }];
    const flags = ['--nodes', '7'];
    const { report, output } = await run(fileOf('min-replicas-to-write'), steps, ...flags);
    const verdicts = Object.fromEntries(report.faults.map(({ id, verdict }) => [id, verdict]));
    expect(verdicts, output).toEqual({ f1: 'pass', f2: 'fail', f3: 'fail' });
    expect(report.verdict, output).toBe('fail');
    const overBudget = report.checks.filter(
      ({ id, verdict }) => id === 'outage-within-budget' && verdict === 'fail',
    );
    expect(
      overBudget.map(({ faultId }) => faultId),
      output,
    ).toEqual(['f2', 'f3']);
  });

  test.each<[name: string, flags: string[], steps: object[]]>([
    ['ordered-slow-start', [], []],
    [
      'entrypoint-extra-flags',
      ['--image', 'perconalab/valkey:9.0.3=valkey/valkey:8.1'],
      [held, plain],
    ],
    ['ready-when-cluster-ok', [], [held]],
    ['ready-when-cluster-ok', ['--form', 'tool'], []],
    ['ready-when-cluster-ok/job.yaml', [], []],
    ['app-other-key', ['--service', 'visits', '--pattern', 'visits is (\\d+)'], [held]],
    ['port-per-node', [], [held]],
    ['proxy-on-6379', [], [held]],
    ['app-two-ports', [], [plain]],
  ])('%s %j passes', { tags: 'nightly' }, async (name, flags, steps) => {
    await expectPass(fileOf(name), steps, ...flags);
  });

  test('app-probes-count passes, and reports the external increments', {
    tags: 'nightly',
  }, async () => {
    const flags = ['--pattern', '(\\d+) page views'];
    const { reasons } = await expectPass(fileOf('app-probes-count'), [held], ...flags);
    expect(reasons.join('\n')).toContain('also incremented by others');
  });

  test('a Deployment’s successor is the same server, and its node timeout is read without CONFIG', {
    tags: 'nightly',
  }, async () => {
    using workspace = openWorkspace();
    const text = readFileSync(join(cases, '..', 'field', 'deployments', 'all.yaml'), 'utf8');
    const file = join(workspace.dir, 'manifests.yaml');
    writeFileSync(file, text.replace('--appendonly yes', '$& --rename-command CONFIG ""'));
    const { faults, checks } = await expectPass(file, [plain, { fault: 'process-pause' }]);
    expect(checks.find(({ id }) => id === 'identity-kept')?.verdict).toBe('pass');
    // of 2 s, as its start script says; Redis's default of 15 s would make it 16 to 25
    expect(faults[1]?.predictedMs).toEqual({ lowMs: 3000, highMs: 5500 });
  });

  test('tls-only passes with the CA that its pods mount', { tags: 'nightly' }, async () => {
    using workspace = openWorkspace();
    const made = issueServingCertificate(['redis'], [], { authority: 'case', peers: true });
    const text = [made.ca, made.certificate, made.key].reduce(
      (rest, pem) => rest.replace('made-by-the-test', btoa(pem)),
      readFileSync(fileOf('tls-only'), 'utf8'),
    );
    const file = join(workspace.dir, 'manifests.yaml');
    writeFileSync(file, text);
    const { checks } = await expectPass(file, [held], '--load-pods', '1');
    expect(checks.find(({ id }) => id === 'auth-enforced')?.expected).toContain('without TLS');
  });

  test.each<[name: string, flags: string[]]>([
    ['port-per-node', ['--selector', 'tier=redis-cluster']],
    ['port-per-node/named.yaml', []],
    ['port-per-node/unique.yaml', []],
    ['proxy-on-6379', ['--selector', 'app=redis-cluster']],
  ])('the servers of %s %j are found', { tags: 'nightly' }, async (name, flags) => {
    await expectPass(fileOf(name), [], ...flags);
  });
});
