import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { runForVerdict } from '../support/machine/run-for-verdict.ts';
import { manifestsOf } from '../support/paste.ts';
import { pasteCommand, printedWays } from '../support/printed-ways.ts';
import {
  openWorkspace,
  readReport,
  redChecks,
  runTool,
  type Workspace,
} from '../support/run-tool.ts';
import { root } from '../support/tool-program.ts';
import { findLab, openLabCluster } from './lab.ts';

/**
 * Goal: a Redis that `init` cannot render still gets a verdict. Method: install a chart on a cluster
 * that stands for production, paste the command that `init` prints, delete that cluster, and run the plan.
 */
const lab = findLab();
const has = (program: string) => spawnSync(program, ['help'], { stdio: 'ignore' }).status === 0;
const password = 'Pr0d-9fKq27xLmWv4';
const token = 'q8Zr41LkT0pXw7Nc55Ab';

function shipped(name: string) {
  const text = readFileSync(join(root, 'manifests', name), 'utf8');
  return parseAllDocuments(text, { version: '1.1' }).map((document) => document.toJS());
}

/** The shipped Sentinels with a literal password, and a sidecar with a token in place of the tool's. */
function sentinelTemplate(): string {
  const objects = shipped('sentinel.yaml').filter(
    ({ metadata }) => !/^redis-(master|replicas|metrics)$/.test(metadata.name),
  );
  const pod = objects.find(({ kind }) => kind === 'StatefulSet').spec.template.spec;
  const [server, sentinel] = pod.containers;
  const env = [
    ...server.env.slice(0, -1),
    { name: 'REDISCLI_AUTH', value: '{{ .Values.password }}' },
  ];
  const script = "trap exit TERM; echo '{{ .Values.token }}' >/dev/null; sleep 9999 & wait";
  const backup = { name: 'backup', image: 'node:26-slim', command: ['sh', '-c', script] };
  pod.containers = [{ ...server, env }, { ...sentinel, env }, backup];
  pod.volumes = pod.volumes.filter(({ name }: { name: string }) => name !== 'app');
  return manifestsOf(objects);
}

/** Helm deletes the hook once it has formed the cluster. */
const formingHook = `---
apiVersion: batch/v1
kind: Job
metadata:
  name: redis-cluster-form
  annotations: {helm.sh/hook: post-install, helm.sh/hook-delete-policy: hook-succeeded}
spec:
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: form
          image: redis:8.0
          command:
            - sh
            - -c
            - |
              hosts=$(seq -f 'redis-cluster-%g.redis-cluster-peers' 0 5)
              for host in $hosts; do until redis-cli -h $host ping; do sleep 1; done; done
              redis-cli --cluster create $(printf '%s:6379 ' $hosts) --cluster-replicas 1 --cluster-yes
`;
const templates = {
  sentinel: sentinelTemplate,
  cluster: () => manifestsOf(shipped('cluster-dns.yaml')) + formingHook,
};

/** The repository has only a playbook; the chart and its values are elsewhere. */
async function deadEnd(workspace: Workspace, elsewhere: Workspace, template: string) {
  const files = {
    [join(workspace.dir, 'site.yml')]: '- helm:\n    chart_ref: shelf/redis\n',
    [join(elsewhere.dir, 'Chart.yaml')]: 'apiVersion: v2\nname: redis\nversion: 1.0.0\n',
    [join(elsewhere.dir, 'values.yaml')]: `password: ${password}\ntoken: ${token}\n`,
    [join(elsewhere.dir, 'templates', 'redis.yaml')]: template,
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  return printedWays((await runTool(workspace, ['init'])).stderr);
}

function writtenFiles(printed: string) {
  const [snapshotPlanPath = '', snapshotPath = ''] = printed.match(/(?<=^Wrote ).+/gm) ?? [];
  return { snapshotPlanPath, snapshotPath };
}

async function expectPass(workspace: Workspace, printed: string, topology: string) {
  const { snapshotPlanPath, snapshotPath } = writtenFiles(printed);
  expect(printed).toContain(`Checked: plan accepts ${snapshotPlanPath}`);
  expect(printed + readFileSync(join(workspace.dir, snapshotPath), 'utf8')).not.toMatch(
    new RegExp(
      `${password}|${token}|\\b(uid|status|resourceVersion|nodePort|clusterIPs):|meta.helm.sh`,
    ),
  );
  expect(existsSync(join(workspace.dir, '.github', 'workflows'))).toBe(false);
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', snapshotPlanPath, '--provider', 'kind', '--node-image', lab.nodeImage],
    ...['--failovers', '1', '--rate', '60', '--report-dir', workspace.reportDir],
  ]);
  expect(exitCode, stderr + stdout).toBe(0);
  const { report } = readReport(workspace.reportDir);
  expect(redChecks(report)).toEqual([]);
  expect(report.environment.topology).toBe(topology);
  expect(report.faults).not.toEqual([]);
  expect(/snapshot lacks: backup/.test(stdout)).toBe(topology === 'sentinel');
}

describe.skipIf(lab.missing !== null || !has('helm') || !has('kubectl'))('a snapshot', () => {
  for (const [topology, template] of Object.entries(templates)) {
    test(`of a live ${topology} passes on a fresh cluster`, { tags: 'nightly' }, async () => {
      using workspace = openWorkspace();
      using chart = openWorkspace();
      const ways = await deadEnd(workspace, chart, template());
      const production = await openLabCluster(lab);
      const env = { ...workspace.env, KUBECONFIG: production.kubeconfig };
      const install = [
        `helm install redis ${chart.dir} -n shop --create-namespace --timeout 4m`,
        'kubectl rollout status statefulset -n shop --timeout 4m',
      ];
      const printed = await pasteCommand(install.join(' && '), workspace.dir, env)
        .then(() => pasteCommand(ways.export('shop'), workspace.dir, env))
        .finally(() => production.close());
      const { snapshotPath } = writtenFiles(printed);
      expect(readFileSync(join(workspace.dir, snapshotPath), 'utf8')).not.toMatch(
        /^kind: (Job|PersistentVolumeClaim)/m,
      );
      await expectPass(workspace, printed, topology);
    });
  }

  test('of a rendering passes too, formed by its hook', { tags: 'nightly' }, async () => {
    using workspace = openWorkspace();
    using chart = openWorkspace();
    const ways = await deadEnd(workspace, chart, templates.cluster());
    const printed = await pasteCommand(ways.rendering(`helm template ${chart.dir}`), workspace.dir);
    const { snapshotPath } = writtenFiles(printed);
    expect(readFileSync(join(workspace.dir, snapshotPath), 'utf8')).toContain('kind: Job');
    await expectPass(workspace, printed, 'cluster');
  });
});
