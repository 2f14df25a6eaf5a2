import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, type TestContext, test } from 'vitest';
import { parseManifests } from '../../src/kube/manifest-text.ts';
import { waitFor } from '../../src/platform/wait.ts';
import { runForVerdict } from '../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport } from '../support/run-tool.ts';
import { findLab, type LabCluster, openLabCluster } from './lab.ts';
import { startStandIn } from './stand-in.ts';

/**
 * Goal: on the user's cluster, no pod of a chart reaches production. Method: a server beside
 * the cluster stands in for it, and each part of the chart tries to write its name there.
 */
const lab = findLab();
const hasHelm = spawnSync('helm', ['version', '--short'], { stdio: 'ignore' }).status === 0;
const options = { tags: 'nightly', timeout: 420_000 };

/** @param egress the rules of the chart's policy; null for no policy */
const templates = (production: string, egress: string | null, start = 'true') => {
  const write = (key: string) =>
    `timeout 1 redis-cli -h ${production} sadd {{ .Release.Namespace }} ${key}`;
  const keepWriting = (key: string) => `for n in 1 2 3 4; do ${write(key)}; sleep 1; done`;
  const policy = `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: redis}
spec: {podSelector: {matchLabels: {app: redis}}, policyTypes: [Egress], egress: ${egress}}`;
  return `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: redis}
spec:
  serviceName: redis
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec:
      terminationGracePeriodSeconds: 5
      serviceAccountName: default
      containers:
        - name: redis
          image: redis:8.0
          command: [sh, -c, '${start} && exec redis-server --protected-mode no']
          ports: [{containerPort: 6379}]
        - name: sidecar
          image: redis:8.0
          command: [sh, -c, 'while true; do ${write('sidecar')}; sleep 0.2; done']
          lifecycle:
            preStop: {exec: {command: [sh, -c, '${keepWriting('stop')}']}}
---
apiVersion: v1
kind: Service
metadata: {name: redis}
spec: {selector: {app: redis}, ports: [{port: 6379}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop}
spec: {rules: [{host: shop.example}]}
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, annotations: {helm.sh/hook: 'pre-install,pre-upgrade'}}
spec:
  template:
    metadata: {labels: {app: redis, job: migrate}}
    spec:
      restartPolicy: Never
      containers:
        - name: migrate
          image: redis:8.0
          command: [sh, -c, '${keepWriting('hook')}; getent hosts kubernetes.default']
---${egress === null ? '' : policy}
`;
};

describe.skipIf(lab.missing !== null || !hasHelm)('confinement on kubeconfig', () => {
  let cluster: LabCluster;
  let production: string;
  let runs = 0;
  const signal = AbortSignal.timeout(1_800_000);

  let standIn: ReturnType<typeof startStandIn>;
  /** Asked apart from the tool's own trial, so that a fault of the trial skips nothing. */
  let enforces = false;
  beforeAll(async () => {
    cluster = await openLabCluster(lab, { clusterName: `rkc-confine-${process.pid}` });
    standIn = startStandIn();
    production = standIn.ip;
    const { provider } = cluster;
    const apply = (text: string) => provider.apply(parseManifests(text, 'probe.yaml'), signal);
    const until = (what: string, timeoutMs: number, isReached: boolean) =>
      waitFor({ what, timeoutMs, everyMs: 250, signal }, async () => {
        const ping = ['timeout', '2', 'redis-cli', '-h', production, 'ping'];
        const seen = await provider
          .exec('probe', 'redis', ping, { timeoutMs: 10_000 }, signal)
          .then(({ stdout }) => stdout.toString(), String);
        const isDone = seen.includes('PONG') === isReached;
        return isDone ? { done: true, value: true } : { done: false, seen };
      });
    await apply(
      "{apiVersion: v1, kind: Pod, metadata: {name: probe}, spec: {containers: [{name: redis, image: 'redis:8.0'}]}}",
    );
    await until('an answer of the stand-in', 120_000, true);
    await apply(
      '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed}, spec: {podSelector: {}, policyTypes: [Egress]}}',
    );
    enforces = await until('a refusal', 15_000, false).catch(() => false);
  }, 400_000);
  afterAll(async () => {
    standIn?.close();
    await cluster?.close();
  }, 120_000);

  async function run({ skip }: TestContext, charts: readonly string[], ...flags: string[]) {
    skip(!enforces, "the node image's network enforces no NetworkPolicy");
    // The pods of an unconfined run may outlast it, so each run has its own key.
    const namespace = `confined-${++runs}`;
    using workspace = openWorkspace();
    const paths = charts.flatMap((text, index) => {
      const chart = join(workspace.dir, String(index), 'shop');
      mkdirSync(join(chart, 'templates'), { recursive: true });
      writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
      writeFileSync(join(chart, 'templates', 'all.yaml'), text);
      return [index === 0 ? '--chart' : '--to-chart', chart];
    });
    const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
      ...['run', '--provider', 'kubeconfig', '--kubeconfig', cluster.kubeconfig, ...paths],
      ...['--allow-context', cluster.context, '--namespace', namespace],
      ...['--rate', '60', '--client', 'none', ...flags],
    ]);
    skip(/only\s+after\s+its\s+start/.test(stdout), 'the network confines a new pod too late');
    const reached = () => standIn.ask('smembers', namespace).split('\n').filter(Boolean).sort();
    return { ...readReport(workspace.reportDir), exitCode, output: stderr + stdout, reached };
  }

  test('with confine: false, the sidecar and the hooks reach production', options, async (t) => {
    const chart = templates(production, '[{}]');
    const { reached, output } = await run(t, [chart], '--fault', 'noop', '--confine=false');
    await expect.poll(reached, { message: output }).toEqual(['hook', 'sidecar', 'stop']);
  });

  test('by default they do not, nor after an upgrade that drops a policy', options, async (t) => {
    const charts = [
      templates(production, '[{}]'),
      templates(production, null, 'until getent hosts kubernetes.default; do sleep 1; done'),
    ];
    const { report, exitCode, reached, output } = await run(
      t,
      charts,
      '--fault',
      'upgrade',
      '--loss',
      'any',
    );
    expect(exitCode, output).toBe(0);
    expect(report.environment.fidelity.join()).toMatch(/Ingress shop; --expose hosts/);
    // A policy that lapses for a moment is a gap, and the result must then say so.
    if (report.confinement?.confined) expect(reached(), output).toEqual([]);
    else expect(report.confinement?.gaps).toEqual([expect.stringContaining('for a moment')]);
  });

  test(
    "the run opens no DNS that the chart's policy closes, and names the way out",
    options,
    async (t) => {
      const chart = templates(
        production,
        '[]',
        'sleep 3 && timeout 3 getent hosts kubernetes.default',
      );
      const { report, exitCode, output } = await run(t, [chart], '--fault', 'noop');
      expect(exitCode, output).toBe(2);
      expect(report.reasons.join()).toContain('confine: false');
    },
  );
});
