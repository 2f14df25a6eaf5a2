import { type ChildProcess, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { applyObjects } from '../../src/kube/client/apply.ts';
import { connectKube } from '../../src/kube/client/connection.ts';
import { listObjects } from '../../src/kube/client/read.ts';
import { removableKinds } from '../../src/kube/client/resource.ts';
import { shippedTextWithApp } from '../../src/kube/shipped.ts';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import { waitFor } from '../../src/platform/wait.ts';
import { undoKindCluster } from '../../src/provider/kind/cluster.ts';
import { ensureNamespace } from '../../src/provider/kubeconfig/namespace.ts';
import { loadManifests } from '../../src/source/render/manifests.ts';
import { clusterManifest } from '../support/broken-cluster.ts';
import { runForVerdict } from '../support/machine/run-for-verdict.ts';
import {
  finding,
  modeOfPlain,
  openWorkspace,
  readReport,
  redChecks,
  runTool,
  type StoredReport,
  startTool,
  type ToolResult,
  type Workspace,
} from '../support/run-tool.ts';
import { type Cloud, startCloud } from './cloud.ts';
import { containersOf, findLab, type LabCluster, openLabCluster } from './lab.ts';
import { writeAccountKubeconfig } from './service-account.ts';

/**
 * Goal: the whole job on real Kubernetes: the verdict, and what it costs. Method: the command as a user
 * types it, once with a kind cluster of its own, then on one cluster through its kubeconfig.
 */
const lab = findLab();
const hasHelm = spawnSync('helm', ['version', '--short'], { stdio: 'ignore' }).status === 0;
if (lab.missing !== null) console.log(`skipped: runs on kind: ${lab.missing}`);

/** A running process's peak of resident memory, MB; null once it is gone. */
function peakMemoryMb(pid: number): number | null {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    const kb = /^VmHWM:\s+(\d+) kB/m.exec(status)?.[1];
    return kb === undefined ? null : Number(kb) / 1024;
  } catch {
    return null;
  }
}

/** What a command came to, and the peak of its process's memory, MB. */
async function peakOf(
  run: (onStart: (child: ChildProcess) => void) => Promise<ToolResult>,
): Promise<{ readonly result: ToolResult; readonly peakMb: number }> {
  let peakMb = 0;
  let pid = 0;
  const sampling = setInterval(() => {
    peakMb = Math.max(peakMb, peakMemoryMb(pid) ?? 0);
  }, 20);
  const result = await run((child) => {
    pid = child.pid ?? 0;
  }).finally(() => clearInterval(sampling));
  return { result, peakMb };
}

describe.skipIf(lab.missing !== null)('run --provider kind', () => {
  let workspace: Workspace;
  let stored: StoredReport;
  let exitCode: number;
  let output: string;
  let peakMb = 0;
  /** The same program's when it only reads the plan and the manifests, the Kubernetes client's modules loaded. */
  let planMb = 0;
  beforeAll(async () => {
    // The default faults, with their crash. The informational client has tests of its own.
    workspace = { ...openWorkspace(), withDefaultClient: true };
    const flags = [
      '--provider',
      'kind',
      '--node-image',
      lab.nodeImage,
      '--seed',
      '11',
      '--client',
      'none',
    ];
    const client = import.meta.resolve('@kubernetes/client-node/dist/config.js');
    const env = { ...workspace.env, NODE_OPTIONS: `--import=${client}` };
    const planning = await peakOf((started) =>
      runTool({ ...workspace, env }, ['plan'], 'many', started),
    );
    planMb = planning.peakMb;
    const running = await peakOf((started) => runForVerdict(workspace, ['run', ...flags], started));
    ({ peakMb } = running);
    const ended = running.result;
    exitCode = ended.exitCode;
    output = ended.stderr + ended.stdout;
    stored = readReport(workspace.reportDir);
  });
  afterAll(() => workspace?.[Symbol.dispose]());

  test('passes, promoted, nothing lost, on one node', () => {
    expect(redChecks(stored.report), output).toEqual([]);
    expect(exitCode, output).toBe(0);
    expect(stored.report.environment).toMatchObject({ provider: 'kind' });
    expect(stored.report.environment.kubernetes).toMatch(/^v1\.\d+/);
    const nodes = stored.events.flatMap((event) =>
      event.kind === 'pod' && event.pod.nodeName !== null ? [event.pod.nodeName] : [],
    );
    expect(new Set(nodes).size).toBe(1);
    const [fault] = stored.report.faults;
    expect(stored.report.faults.at(-1)).toMatchObject({ name: 'process-kill', verdict: 'pass' });
    expect(fault?.mode).toBe('promoted');
    expect(fault?.newIp).not.toBe(fault?.oldIp);
    expect(stored.report.operations).toMatchObject({ lost: 0, phantom: 0, duplicate: 0 });
    expect(stored.report.operations.ok).toBeGreaterThan(1000);
  });

  test('leaves no container behind', () => {
    expect(containersOf(`rkc-${stored.report.run.id}`)).toEqual([]);
  });

  test('needs at most three times the memory of `plan`', () => {
    // Both were sampled. Either peak may be the higher one, because the modules take most of it.
    expect(Math.min(peakMb, planMb)).toBeGreaterThan(0);
    expect(peakMb).toBeLessThanOrEqual(3 * planMb);
  });
});

describe.skipIf(lab.missing !== null)('run --provider kubeconfig on one cluster', () => {
  let cluster: LabCluster;
  let cloud: Cloud;
  let runs = 0;
  /** The cluster need not enforce NetworkPolicies. */
  const unconfined = '--confine=false';
  beforeAll(async () => {
    cluster = await openLabCluster(lab);
    cloud = await startCloud(cluster);
  });
  afterAll(async () => {
    await cloud?.close();
    await cluster?.close();
  });

  /** Runs these manifests in a namespace of their own, which the run makes and removes. */
  async function run(manifest: string) {
    using workspace = openWorkspace();
    const path = join(workspace.dir, 'cluster.yaml');
    writeFileSync(path, manifest);
    // awaited: the workspace is gone when this function ends
    return await runIn(workspace, ['--manifests', path, '--form', 'tool', unconfined]);
  }

  async function runIn(workspace: Workspace, flags: readonly string[]) {
    const namespace = `rkc-run-${++runs}`;
    if (flags.includes('--expose')) cloud.serve(namespace);
    const where = ['--kubeconfig', cluster.kubeconfig, '--namespace', namespace];
    const allowed = ['--context', cluster.context, '--allow-context', cluster.context];
    const args = ['run', '--provider', 'kubeconfig', ...where, ...allowed, ...flags];
    const { exitCode, stdout, stderr } = await runForVerdict(workspace, args);
    return { ...readReport(workspace.reportDir), exitCode, output: stderr + stdout };
  }

  test('a ServiceAccount with exactly the printed Role finds a missing start script and leaves nothing', {
    tags: 'nightly',
  }, async () => {
    using workspace = openWorkspace();
    const { context } = cluster;
    const [namespace, name] = ['rkc-role', 'ci'];
    const signal = AbortSignal.timeout(280_000);
    const admin = await connectKube({ kubeconfig: cluster.kubeconfig, context });
    onTestFinished(() => admin.close());
    await ensureNamespace(admin, namespace, 'another-run', signal);
    const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name } };
    await applyObjects(admin, namespace, [account], signal);
    const kubeconfig = join(workspace.dir, 'kubeconfig');
    const files = { from: cluster.kubeconfig, to: kubeconfig };
    await writeAccountKubeconfig(admin, { namespace, name }, files, signal);
    const path = join(workspace.dir, 'cluster.yaml');
    writeFileSync(path, clusterManifest('no-start-script', 5000));
    const args = [
      ...['run', '--provider', 'kubeconfig', '--kubeconfig', kubeconfig, '--namespace', namespace],
      ...['--context', context, '--allow-context', context],
      ...['--manifests', path, '--form', 'tool', '--green-within', '30s', '--away', '1s'],
      ...['--rate', '100', unconfined],
    ];

    const refused = await runTool(workspace, args);
    expect(refused.exitCode, refused.stderr).toBe(64);
    const role = parse(/^apiVersion:.*\n(?:.+\n)+/m.exec(refused.stderr)?.[0] ?? '') as KubeObject;
    expect(refused.stderr).toMatch(/Allow\s+Jobs/);
    expect(role.rules).toContainEqual(expect.objectContaining({ resources: ['jobs'] }));
    const binding = {
      apiVersion: role.apiVersion,
      kind: 'RoleBinding',
      metadata: { name },
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: role.metadata.name },
      subjects: [{ kind: 'ServiceAccount', name, namespace }],
    };
    await applyObjects(admin, namespace, [role, binding], signal);

    rmSync(workspace.reportDir, { recursive: true, force: true });
    const { exitCode, stdout, stderr } = await runForVerdict(workspace, args);
    const output = stderr + stdout;
    const { report } = readReport(workspace.reportDir);
    expect(redChecks(report), output).toEqual(['ip-rewrite']);
    expect(finding(report, 'ip-rewrite').cause?.id, output).toBe('address-not-rewritten');
    expect(exitCode, output).toBe(1);
    // A permission that the Role lacks would leave a check without its evidence.
    const inconclusive = report.checks.filter(({ verdict }) => verdict === 'inconclusive');
    expect(inconclusive, output).toEqual([]);
    expect(report.operations.lost).toBe(0);
    expect(report.environment.fidelity.join()).not.toContain('reaper');
    const lists = await Promise.all(
      removableKinds.map((kind) => listObjects(admin, namespace, kind, null, signal)),
    );
    const left = lists
      .flat()
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
      .map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    expect(left.sort()).toEqual([
      'ConfigMap kube-root-ca.crt',
      'Role redis-k8s-chaos',
      'RoleBinding ci',
      'ServiceAccount ci',
      'ServiceAccount default',
    ]);
  });

  test('Sentinels without a load balancer controller: a generator sends the load, one is promoted, and the Service of the master leads to it', {
    tags: 'nightly',
  }, async () => {
    using workspace = openWorkspace();
    const once = ['--topology', 'sentinel', '--failovers', '1', '--away', '1s'];
    const { report, exitCode, output } = await runIn(workspace, once);
    expect(redChecks(report), output).toEqual([]);
    expect(exitCode, output).toBe(0);
    expect(report.environment.fidelity.join()).toMatch(/as ClusterIP .* --expose redis/);
    expect(report.operations.generators?.count).toBe(1);
    expect(report.faults.map(({ mode }) => mode)).toEqual(['promoted']);
    for (const id of ['sentinels-agree', 'no-ghosts', 'endpoint-follows-master'] as const) {
      expect(finding(report, id).verdict, output).toBe('pass');
    }
    const { verdict, evidence } = finding(report, 'auth-enforced');
    expect(verdict, output).toBe('pass');
    expect(evidence.join()).toContain('redis-0/sentinel');
  });

  test('--hold none restarts in place; with --expose app an internal app gets a LoadBalancer for its load', {
    tags: 'nightly',
  }, async () => {
    using workspace = openWorkspace();
    const path = join(workspace.dir, 'internal.yaml');
    const text = await shippedTextWithApp('cluster');
    writeFileSync(path, text.replace('type: LoadBalancer', 'type: ClusterIP'));
    const { report, exitCode, output } = await runIn(workspace, [
      ...['--manifests', path, '--form', 'tool', '--hold', 'none', '--rate', '100'],
      ...['--probe', 'http://hit-counter-lb/healthz', '--expose', 'app', unconfined],
    ]);
    expect(redChecks(report), output).toEqual([]);
    expect(exitCode, output).toBe(0);
    expect(report.probes?.[0]?.pods).toHaveLength(2);
    expect(report.faults.map(({ mode }) => mode)).toEqual(report.faults.map(modeOfPlain));
    expect(report.faults[0]?.newIp).not.toBe(report.faults[0]?.oldIp);
    expect(report.operations.lost).toBe(0);
    expect(report.environment.fidelity.join()).toContain('goes through hit-counter-lb-rkc-load');
    expect(report.operations.generators).toBeUndefined();
  });

  test.skipIf(!hasHelm)(
    "without --expose, a chart's LoadBalancer and NodePort become ClusterIP, and a pod sends the load",
    async () => {
      using workspace = openWorkspace();
      const chart = join(workspace.dir, 'open');
      mkdirSync(join(chart, 'templates'), { recursive: true });
      writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: open\nversion: 1.0.0\n');
      const service = (name: string, type: string) => `---
apiVersion: v1
kind: Service
metadata: {name: ${name}}
spec: {selector: {app: redis}, externalTrafficPolicy: Local, ${type}}
`;
      const quota = `---
apiVersion: v1
kind: ResourceQuota
metadata: {name: closed}
spec: {hard: {services.loadbalancers: '0', services.nodeports: '0'}}
`;
      const text = [
        readFileSync('manifests/standalone.yaml', 'utf8'),
        service(
          'wide',
          'type: LoadBalancer, loadBalancerSourceRanges: [192.0.2.0/24], ports: [{port: 6379}]',
        ),
        service('narrow', 'type: NodePort, ports: [{port: 6379, nodePort: 30079}]'),
        // The API server itself refuses whatever the run would open.
        quota,
      ];
      writeFileSync(join(chart, 'templates', 'all.yaml'), text.join(''));
      const flags = ['--chart', chart, '--fault', 'noop', '--rate', '60', unconfined];
      const { report, exitCode, output } = await runIn(workspace, flags);
      expect(exitCode, output).toBe(0);
      expect(report.operations.generators?.count).toBe(1);
      expect(report.environment.fidelity.join()).toMatch(
        /as ClusterIP .*wide.*installed by Helm|installed by Helm.*as ClusterIP .*wide/,
      );
      const applied = readFileSync(join(workspace.reportDir, 'manifests.yaml'), 'utf8');
      expect(applied).not.toMatch(/type: (LoadBalancer|NodePort)/);
    },
  );

  // Alone, because its claims would wait at the one provisioner behind those of the tests below.
  test('an existing set-up passes, or fails the expected check, and is left unchanged', async () => {
    const { provider, kubeconfig, context } = cluster;
    const signal = AbortSignal.timeout(300_000);
    const folder = join(import.meta.dirname, '..', 'fixtures', 'field', 'assert-only');
    await provider.apply(await loadManifests(join(folder, 'monitored.yaml')), signal);
    const redis = async (pod: string, ...argv: string[]) => {
      const options = { timeoutMs: 10_000 };
      const { stdout } = await provider.exec(pod, 'redis', ['redis-cli', ...argv], options, signal);
      return stdout.toString();
    };
    const linked = () =>
      waitFor({ what: 'kv-1 to follow', timeoutMs: 90_000, everyMs: 200, signal }, async () => {
        const seen = await redis('kv-1', 'info', 'replication').catch(String);
        return seen.includes('master_link_status:up')
          ? { done: true, value: seen }
          : { done: false, seen };
      });
    const objects = async () => {
      const kinds = [
        'StatefulSet',
        'Service',
        'ConfigMap',
        'Secret',
        'Pod',
        'PersistentVolumeClaim',
      ];
      const lists = await Promise.all(kinds.map((kind) => provider.list(kind, null, signal)));
      return lists.flat().map(({ kind, metadata, spec, data }) => ({
        kind,
        metadata: { ...metadata, managedFields: [] },
        spec,
        data,
      }));
    };
    const there = [
      ...['--provider', 'kubeconfig', '--kubeconfig', kubeconfig, '--namespace'],
      ...[provider.namespace, '--context', context, '--allow-context', context],
    ];
    const look = async () => {
      using workspace = openWorkspace();
      const args = ['run', ...there, '--assert-only'];
      const { exitCode, stdout, stderr } = await runForVerdict(workspace, args);
      return { ...readReport(workspace.reportDir), exitCode, output: stderr + stdout };
    };
    await linked();
    const before = await objects();
    using workspace = openWorkspace();
    const planned = await runTool(workspace, ['plan', ...there, '--existing']);
    expect(planned.stdout, planned.stderr).toMatch(/kv-0 \(redis:6379 \S+ master\)/);
    expect(planned.stdout).toContain('would begin with master-delete of kv-0');
    const healthy = await look();
    expect(healthy.exitCode, healthy.output).toBe(0);
    expect(await objects()).toEqual(before);
    // each server tells every command that it is given (MONITOR)
    const told = await provider.logs('kv-0', 'redis', {}, signal);
    expect(told).toMatch(/"INFO"/i);
    expect(told).not.toMatch(/"(SET|DEL|INCR|RPUSH|MULTI|EVAL|CONFIG" "SET)"/i);

    // a run that is killed under load leaves its keys to `clean`
    const untilKeys = (what: string, holds: (seen: string) => boolean) =>
      waitFor({ what, timeoutMs: 90_000, everyMs: 300, signal }, async () => {
        const seen = (await redis('kv-0', 'keys', '*')).trim();
        return holds(seen) ? { done: true, value: seen } : { done: false, seen };
      });
    await redis('kv-0', 'set', 'hits', '7');
    const killed = startTool(workspace, ['run', ...there, '--existing', '--fault', 'noop']);
    const loaded = await untilKeys('a ledger', (seen) => seen.includes(':ledger')).catch(String);
    killed.child.kill('SIGKILL');
    const { stdout, stderr } = await killed.result;
    expect(loaded, stderr + stdout).toContain(':ledger');
    expect((await runTool(workspace, ['clean'])).exitCode).toBe(0);
    await untilKeys('their key alone', (seen) => seen === 'hits');

    await redis('kv-1', 'replicaof', 'kv-0.kv', '1');
    const broken = await look();
    expect(redChecks(broken.report), broken.output).toEqual(['replication-restored']);
    expect(broken.exitCode).toBe(1);
    await redis('kv-1', 'replicaof', 'kv-0.kv', '6379');
  });

  // These runs never reach a fault and mostly wait, so they go side by side.
  test
    .skipIf(!hasHelm)
    .concurrent('Helm installs a chart with its hooks, lookup and generated password', async () => {
      using workspace = openWorkspace();
      const chart = join(import.meta.dirname, '..', 'fixtures', 'chart', 'hooked');
      const { exitCode, output, report } = await runIn(workspace, [
        ...['--chart', chart, '--image', 'example.invalid/hook=redis:8.0'],
        '--assert-only',
      ]);
      expect(exitCode, output).toBe(0);
      expect(report.environment.fidelity.join()).toContain('as release hooked, installed by Helm');
      const manifests = readFileSync(join(workspace.reportDir, 'manifests.yaml'), 'utf8');
      expect(manifests).toContain('account: default');
    });

  test.concurrent('an image that cannot be pulled: it is named, exit 3', {
    tags: 'nightly',
  }, async () => {
    const stored = await run(
      edited('image: redis:8.0', 'image: redis:no-such-tag\n          imagePullPolicy: Never'),
    );
    expect(stored.exitCode, stored.output).toBe(3);
    expect(stored.report.verdict).toBe('error');
    expect(stored.report.reasons.join()).toContain('redis:no-such-tag cannot be pulled');
  });

  test.concurrent('a server that crashes: topology-formed, with its reason and last lines, exit 1', async () => {
    const broken = edited('cluster-enabled yes', 'cluster-enabled yes\n    no-such-directive yes');
    const stored = await run(broken);
    expect(redChecks(stored.report), stored.output).toEqual(['topology-formed']);
    expect(stored.exitCode, stored.output).toBe(1);
    const { observed, evidence } = finding(stored.report, 'topology-formed');
    const text = [observed, ...evidence].join('\n');
    expect(text).toMatch(/exit code 1/);
    expect(text).toContain('no-such-directive');
    expect(stored.report.faults).toEqual([]);
  });

  test.concurrent('a cluster that lets a forbidden connection through: exit 3, before any pod of the set-up', async ({
    onTestFinished,
  }) => {
    using workspace = openWorkspace();
    const namespace = 'rkc-unconfinable';
    const signal = AbortSignal.timeout(180_000);
    const admin = await connectKube({ kubeconfig: cluster.kubeconfig, context: cluster.context });
    onTestFinished(() => admin.close());
    await ensureNamespace(admin, namespace, 'another-run', signal);
    // With this, a cluster that enforces policies lets the trial through too. It spares the set-up.
    const podSelector = {
      matchExpressions: [{ key: 'redis-k8s-chaos/trial', operator: 'Exists' }],
    };
    const open = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy' };
    const spec = { podSelector, egress: [{}] };
    await applyObjects(admin, namespace, [{ ...open, metadata: { name: 'open' }, spec }], signal);
    const path = join(workspace.dir, 'redis.yaml');
    writeFileSync(path, readFileSync('manifests/standalone.yaml'));
    const { exitCode, stdout, stderr } = await runTool(workspace, [
      ...['run', '--provider', 'kubeconfig', '--kubeconfig', cluster.kubeconfig],
      ...['--namespace', namespace, '--allow-context', cluster.context, '--manifests', path],
    ]);
    expect(exitCode, stderr + stdout).toBe(3);
    expect(readReport(workspace.reportDir).report.reasons.join()).toMatch(
      /let a connection through.*confine: false/,
    );
    const events = await listObjects(admin, namespace, 'Event', null, signal);
    const names = events.map(({ metadata }) => metadata.name);
    expect(names.some((name) => name.startsWith('rkc-trial-'))).toBe(true);
    expect(names.filter((name) => !name.startsWith('rkc-'))).toEqual([]);
    const left = await listObjects(admin, namespace, 'NetworkPolicy', null, signal);
    expect(left.map(({ metadata }) => metadata.name)).toEqual(['open']);
  });

  test.concurrent('a quota that admits no pod: exit 3, in the API server’s words', {
    tags: 'nightly',
  }, async () => {
    const quota = { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'none' } };
    const limited = JSON.stringify({ ...quota, spec: { hard: { pods: '0' } } });
    const stored = await run(`${clusterManifest('none', 5000)}\n---\n${limited}\n`);
    expect(stored.exitCode, stored.output).toBe(3);
    expect(stored.report.reasons.join()).toContain('exceeded quota');
  });

  // the last, because it deletes the cluster
  test('a cluster that is kept outlives its provider, and is undone from the journal', async () => {
    const signal = AbortSignal.timeout(180_000);
    const name = cluster.context.replace(/^kind-/, '');
    await cloud.close();
    cluster.provider.keep();
    await cluster.provider.dispose();
    expect(containersOf(name)).toHaveLength(1);
    const undo = [...cluster.journal.pending.values()].find(({ kind }) => kind === 'kind-cluster');
    if (!undo) throw new Error('no undo');
    await undoKindCluster(undo, signal);
    await undoKindCluster(undo, signal);
    expect(containersOf(name)).toEqual([]);
    expect(existsSync(cluster.kubeconfig)).toBe(false);
  });
});

/** The shipped cluster.yaml with one edit that must hit. */
function edited(from: string, to: string): string {
  const text = clusterManifest('none', 5000);
  if (!text.includes(from)) throw new Error(`cluster.yaml no longer holds ${from}`);
  return text.replace(from, to);
}
