import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import {
  finding,
  openWorkspace,
  readReport,
  redChecks,
  runTool,
  type StoredReport,
  type ToolResult,
  type Workspace,
} from '../../support/run-tool.ts';
import { formsOf, type SecretWatch, watchForSecrets } from '../../support/secret-watch.ts';
import { expectWholeFailovers } from '../../support/timelines.ts';

/**
 * Goal: what is shipped beside the cluster survives its master's loss, and each of its own checks passes for
 * something that was seen. Method: a run each; what breaks is in the known-bad suite.
 */
const twoMasters = join(import.meta.dirname, '..', '..', 'fixtures', 'field', 'two-masters');

describe.concurrent('two masters under one set of Sentinels that have a password of their own, an ACL user for the data', {
  tags: 'nightly',
}, () => {
  const given = [
    ...['--provider', 'embedded', '--manifests', twoMasters, '--image', 'redis:8.0=redis:7.0'],
    ...['--auth', 'secret:redis-passwords/app', '--auth-user', 'app', '--rate', '40'],
  ];
  const passwords = ['app-of-many-1', 'watchers-only-2', 'among-servers-3'];
  test('one fails over, the other is not touched, and no password gets out', async () => {
    using workspace = openWorkspace();
    const sentinels = ['--sentinel-auth', 'secret:redis-passwords/sentinel'];
    const args = ['run', ...given, ...sentinels, '--failovers', '1', '--away', '1s'];
    using journals = watchForSecrets(join(workspace.dir, 'state'), passwords);
    const { exitCode, stdout, stderr } = await runForVerdict(workspace, args, journals.begin);
    const { report } = readReport(workspace.reportDir);
    expect(redChecks(report), stderr + stdout).toEqual([]);
    expect(exitCode, stderr + stdout).toBe(0);
    expect(report.faults.map(({ mode, target }) => [mode, target.shard])).toEqual([
      ['promoted', 'cache'],
    ]);
    expect(report.environment.fidelity.join()).toContain('1 of the 3 consecutive faults');
    const keys = finding(report, 'linearizable').observed;
    expect(keys).toContain('2 keys');
    // every data server and every Sentinel before and after, and those that stayed during
    const { verdict, evidence } = finding(report, 'auth-enforced');
    expect(verdict).toBe('pass');
    expect(evidence.join()).toContain('sentinel-0/sentinel');
    const told = [stdout, stderr, ...filesBelow(workspace.reportDir)].join('\n');
    for (const form of passwords.flatMap(formsOf)) expect(told.includes(form), form).toBe(false);
    expect([...journals.found]).toEqual([]);
    expect(journals.looks).toBeGreaterThan(10);
  });
  test('without it the run says what to give, and does not blame the set-up', async () => {
    using workspace = openWorkspace();
    const { exitCode, stderr, stdout } = await runForVerdict(workspace, ['run', ...given]);
    expect(stderr + stdout).toMatch(/the Sentinels refuse the password of the servers/);
    expect(stderr + stdout).toContain('--sentinel-auth env:VARIABLE');
    expect(exitCode).toBe(3);
  });
});

test.concurrent('Sentinels that know each server by its own Service: one is promoted, and their view of the victim is reported', {
  tags: 'nightly',
}, async () => {
  using workspace = openWorkspace();
  const manifests = join(import.meta.dirname, '..', '..', 'fixtures', 'field', 'service-each');
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--manifests', manifests],
    ...['--image', 'redis:8.0=redis:7.0', '--failovers', '1', '--away', '1s', '--rate', '40'],
  ]);
  const { report } = readReport(workspace.reportDir);
  expect(redChecks(report), stderr + stdout).toEqual([]);
  expect(exitCode, stderr + stdout).toBe(0);
  expect(report.faults.map(({ mode }) => mode)).toEqual(['promoted']);
  const { suspectedMs, failedMs, promotedMs } = report.faults[0]?.timeline ?? {};
  expect(suspectedMs).not.toBeNull();
  expect(failedMs).toBeGreaterThanOrEqual(suspectedMs ?? Number.NaN);
  expect(promotedMs).toBeGreaterThanOrEqual(failedMs ?? Number.NaN);
});

describe.concurrent('a master and its replicas without Sentinels', () => {
  const folder = join(import.meta.dirname, '..', '..', 'fixtures', 'field', 'replication');
  const given = ['run', '--provider', 'embedded', '--image', 'redis:8.0=redis:7.0', '--rate', '40'];
  test('passes without a failover when the data and the replicas return', async () => {
    using workspace = openWorkspace();
    const ended = await runForVerdict(workspace, [...given, '--manifests', folder, '--away', '1s']);
    const { report } = readReport(workspace.reportDir);
    expect(redChecks(report), ended.stderr + ended.stdout).toEqual([]);
    expect(ended.exitCode, ended.stderr + ended.stdout).toBe(0);
    expect(report.environment.topology).toBe('standalone');
    expect(report.faults.map(({ mode }) => mode)).toEqual(['restarted']);
    expect(finding(report, 'replication-restored').verdict).toBe('pass');
  });
  test('fails a crash with only snapshots, also if the replicas name the master’s Service', {
    tags: 'nightly',
  }, async () => {
    using workspace = openWorkspace();
    const file = join(workspace.dir, 'all.yaml');
    const text = readFileSync(join(folder, 'all.yaml'), 'utf8')
      .replaceAll('--appendonly yes', '--save 3600 1')
      .replace(/--replicaof \S+/, '--replicaof redis-master');
    writeFileSync(file, text);
    const whole = { ...workspace, withDefaultClient: true };
    const ended = await runForVerdict(whole, [...given, '--manifests', file]);
    const { report } = readReport(workspace.reportDir);
    expect(finding(report, 'counter-continuity').verdict, ended.stderr + ended.stdout).toBe('fail');
    expect(report.faults.map(({ verdict }) => verdict)).toEqual(['pass', 'fail']);
  });
  test('fails when a master restarts empty and its replicas copy that, and passes with its patch', async () => {
    using workspace = openWorkspace();
    const file = join(workspace.dir, 'all.yaml');
    const text = readFileSync(join(folder, 'all.yaml'), 'utf8');
    const broken = text.replaceAll('--appendonly yes', '--appendonly no --save ""');
    writeFileSync(file, broken);
    const ended = await runForVerdict(workspace, [
      ...[...given, '--manifests', file, '--hold', 'none', '--verify-fix'],
    ]);
    const { report } = readReport(workspace.reportDir);
    expect(finding(report, 'data-kept').verdict, ended.stderr + ended.stdout).toBe('fail');
    expect(finding(report, 'data-kept').cause?.id).toBe('master-restarted-empty');
    expect(report.faults.map(({ mode }) => mode)).toEqual(['wiped']);
    expect(ended.exitCode).toBe(1);

    expect(report.patch?.verification, ended.stderr + ended.stdout).toMatchObject({
      verdict: 'pass',
      reportDir: 'verify-fix',
    });
    const patched = readReport(join(workspace.reportDir, 'verify-fix'));
    expect(patched.file('manifests.yaml')).toMatch(/--appendonly\s+yes/);
    expect(patched.report.run.seed).toBe(report.run.seed);
    expect(patched.report.faults.map(({ mode }) => mode)).toEqual(['restarted']);
    expect(finding(patched.report, 'data-kept').verdict).toBe('pass');
    expect(readFileSync(file, 'utf8')).toBe(broken);
  });
});

/** The text of every file of a report. */
function filesBelow(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'utf8'));
}

describe.concurrent('Sentinels', () => {
  let workspace: Workspace;
  let result: ToolResult;
  let stored: StoredReport;
  let seen: SecretWatch;
  const password = 'of servers and "Sentinels" 3';
  beforeAll(async () => {
    workspace = openWorkspace();
    const args = ['--provider', 'embedded', '--topology', 'sentinel', '--node-timeout', '2s'];
    const env = { ...workspace.env, SET_BY_THE_TEST: password };
    const auth = ['--auth', 'env:SET_BY_THE_TEST'];
    using watch = watchForSecrets(workspace.dir, [password]);
    const given = ['run', ...args, ...auth, '--rate', '40', '--away', '1s'];
    result = await runForVerdict({ ...workspace, env }, given, watch.begin);
    seen = watch;
    stored = readReport(workspace.reportDir);
  });
  afterAll(() => workspace[Symbol.dispose]());

  test('fail over three times in a row, and nothing is lost', () => {
    expect(redChecks(stored.report), result.stderr + result.stdout).toEqual([]);
    expect(result.exitCode, result.stderr + result.stdout).toBe(0);
    // A busy host can make the aimed deletion miss, which is then tried again.
    const planned = stored.report.faults.filter(({ repeats }) => repeats === undefined);
    expect(planned.map(({ mode, hold }) => `${mode} ${hold}`)).toEqual([
      'promoted auto',
      'promoted none',
      'promoted auto',
    ]);
    expect(planned[0].return).toMatchObject({ planned: 'during-election', asMaster: false });
    const victims = stored.report.faults.map(({ target }) => target.pod);
    expect(victims[1]).not.toBe(victims[0]);
  });

  test.each(['single-master', 'sentinels-agree', 'no-ghosts', 'replication-restored'] as const)(
    '%s has something to show',
    (id) => {
      const { verdict, evidence } = finding(stored.report, id);
      expect(verdict).toBe('pass');
      expect(evidence.length).toBeGreaterThan(0);
    },
  );

  test('the Service of the master leads to each new one', () => {
    const { verdict, evidence } = finding(stored.report, 'endpoint-follows-master');
    expect(verdict).toBe('pass');
    expect(evidence.join()).toContain('Service redis-master leads to');
  });

  test('the password is in no file of the run, in no argument of a process, and in nothing that it said', () => {
    expect([...seen.found]).toEqual([]);
    expect(seen.looks).toBeGreaterThan(10);
    const told = [result.stdout, result.stderr, ...filesBelow(workspace.dir)].join('\n');
    for (const form of formsOf(password)) expect(told.includes(form), form).toBe(false);
  });

  test('the exporters say what the servers say', () => {
    const { verdict, evidence } = finding(stored.report, 'metrics');
    expect(verdict).toBe('pass');
    expect(evidence.join()).toContain('role master; the server says master');
  });

  test('the fault’s timeline comes from the Sentinels, and matches the prediction', () => {
    expectWholeFailovers(stored);
    for (const { timeline } of stored.report.faults) {
      expect(timeline.suspectedMs).not.toBeNull();
      expect(timeline.failedMs).toBeGreaterThanOrEqual(timeline.suspectedMs ?? Number.NaN);
      expect(timeline.promotedMs).toBeGreaterThanOrEqual(timeline.failedMs ?? Number.NaN);
    }
  });
});

test.concurrent('two set-ups of which none is named are listed with the selector to copy, and nothing is broken', async () => {
  using workspace = openWorkspace();
  const folder = join(import.meta.dirname, '..', '..', 'fixtures', 'field', 'two-caches');
  const args = ['--provider', 'embedded', '--manifests', folder, '--image', 'redis:8.0=redis:7.0'];
  // With a controller's rights in them, the manifests alone do not decide.
  const rights = join(workspace.dir, 'rights.yaml');
  writeFileSync(
    rights,
    'apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\nmetadata: {name: roles}\nroleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: roles}\n',
  );
  args.push('--manifests', rights);
  const { exitCode, stderr } = await runTool(workspace, ['run', ...args, '--hold', 'none']);
  // each was seen, on the port that only its redis.conf names
  expect(stderr).toContain('--selector app=cache: 1 server, 1 of them master (cache-0)');
  expect(stderr).toContain('--selector app=queue: 1 server, 1 of them master (queue-0)');
  expect(exitCode).toBe(64);
});

describe.concurrent('--assert-only', () => {
  const folder = join(import.meta.dirname, '..', '..', 'fixtures', 'field', 'assert-only');
  const given = (file: string) => [
    ...['run', '--provider', 'embedded', '--image', 'redis:8.0=redis:7.0', '--assert-only'],
    ...['--manifests', join(folder, file)],
  ];
  test('a healthy set-up passes every structural check, and no server sees a write', async () => {
    using workspace = openWorkspace();
    const { exitCode, stderr, stdout } = await runTool(workspace, given('monitored.yaml'));
    const { report } = readReport(workspace.reportDir);
    expect(exitCode, stderr + stdout).toBe(0);
    const passing = report.checks.filter(({ verdict }) => verdict === 'pass').map(({ id }) => id);
    expect(passing).toEqual(
      expect.arrayContaining(['topology-formed', 'replication-restored', 'single-master']),
    );
    expect(report.operations.attempted).toBe(0);
    const said = filesBelow(join(workspace.reportDir, 'logs')).map((text) =>
      [...text.matchAll(/^\d+\.\d+ \[\d+ [^\]]*\] "([^"]+)"(?: "([^"]+)")?/gm)].map(
        // Some subcommands of these write.
        ([, name = '', sub]) => (/^(ACL|FUNCTION|MODULE)$/i.test(name) ? `${name} ${sub}` : name),
      ),
    );
    const seen = new Set(said.flat().map((name) => name.toUpperCase()));
    expect(seen).toContain('INFO'); // what was looked at was seen
    const reads = [
      'INFO',
      'CONFIG',
      'PING',
      'CLIENT',
      'CLUSTER',
      'HELLO',
      'ROLE',
      'COMMAND',
      'SELECT',
      'REPLCONF',
      'PSYNC',
      'AUTH',
      'FUNCTION LIST',
    ];
    expect([...seen].filter((name) => !reads.includes(name))).toEqual([]);
  });
});

describe.concurrent('a proxy in front of Sentinels', () => {
  test('a plain client with one address sees one outage for each of two fail-overs, and writes to no demoted master', async () => {
    using workspace = openWorkspace();
    const args = ['--provider', 'embedded', '--topology', 'sentinel-proxy', '--node-timeout', '2s'];
    const given = ['run', ...args, '--rate', '40', '--away', '1s'];
    const plan = join(workspace.dir, 'plan.yaml');
    const steps = [...Array(2).fill({ fault: 'master-delete' }), { fault: 'proxy-delete' }];
    writeFileSync(plan, JSON.stringify({ faults: { steps } }));
    const { exitCode, stdout, stderr } = await runForVerdict(
      workspace,
      given.toSpliced(1, 0, plan),
    );
    const stored = readReport(workspace.reportDir);
    const { report } = stored;
    expect(redChecks(report), stderr + stdout).toEqual([]);
    expect(exitCode, stderr + stdout).toBe(0);
    expect(report.faults.map(({ name }) => name)).toEqual(steps.map(({ fault }) => fault));
    expectWholeFailovers(stored);
    for (const id of ['outage-within-budget', 'linearizable', 'counter-continuity'] as const) {
      expect(finding(report, id).verdict, id).toBe('pass');
    }
    // the app knows the proxy alone
    const applied = readFileSync(join(workspace.reportDir, 'manifests.yaml'), 'utf8');
    expect(applied).toMatch(/name: REDIS_HOST\s+value: redis-proxy\n/);
    expect(applied.match(/name: REDIS_MODE\s+value: (\w+)/)?.[1]).toBe('single');
  });
});

test.concurrent('Sentinels with claims lose all pods at once: one master again, with its data, for an app that knows the master’s Service alone', async () => {
  using workspace = openWorkspace();
  const args = ['--provider', 'embedded', '--topology', 'sentinel-claims', '--node-timeout', '2s'];
  const fault = ['--fault', 'all-delete', '--hold', 'none', '--failovers', '1'];
  const given = ['run', ...args, ...fault, '--rate', '40', '--through', 'redis-master'];
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, given);
  const { report } = readReport(workspace.reportDir);
  expect(redChecks(report), stderr + stdout).toEqual([]);
  expect(exitCode, stderr + stdout).toBe(0);
  for (const id of ['data-kept', 'single-master', 'counter-continuity'] as const) {
    expect(finding(report, id).verdict, id).toBe('pass');
  }
});

test.concurrent('sentinel-handover promotes a replica before its master exits, and a rolling restart loses nothing', async () => {
  using workspace = openWorkspace();
  const args = ['--provider', 'embedded', '--topology', 'sentinel-handover', '--rate', '40'];
  const fault = ['--fault', 'rolling-restart', '--loss', 'strict', '--failovers', '1'];
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, ['run', ...args, ...fault]);
  const { report } = readReport(workspace.reportDir);
  expect(redChecks(report), stderr + stdout).toEqual([]);
  expect(exitCode, stderr + stdout).toBe(0);
  expect(finding(report, 'counter-continuity').verdict).toBe('pass');
  const master = report.faults.findLast(({ target }) => target.role === 'master');
  expect([master?.name, master?.target.pod]).toEqual(['rolling-restart', 'redis-2']);
  expect(master?.timeline.promotedMs).toBeLessThan(master?.timeline.stoppedMs ?? 0);
});
