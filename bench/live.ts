import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defaultPauseMs, readCluster } from '../src/live/read/read-cluster.ts';
import { liveApi, objectIn, running } from '../test/support/live-api.ts';
import { ownCli } from './beside-release.ts';
import { compare, reportTarget } from './target.ts';

/** On a mock API server. Each app has three pods, a Service, a ConfigMap and ten old ReplicaSets. */
async function countRequests(): Promise<void> {
  const apps = Array.from({ length: 2000 }, (_, at) => {
    const [team, name] = [`team${at % 200}`, `app${at}`];
    const own = running(team, name, { image: 'app:1' }, { kind: 'Deployment', replicas: 3 });
    const spec = own[1]?.spec;
    const owned = { ownerReferences: own[1]?.metadata.ownerReferences };
    const old = Array.from({ length: 10 }, (_, age) =>
      objectIn(team, 'ReplicaSet', `${name}-${age}`, { spec }, owned),
    );
    return [...own, ...old, ...['Service', 'ConfigMap'].map((kind) => objectIn(team, kind, name))];
  });
  const api = await liveApi([...apps.flat(), ...running('team7', 'kv', { image: 'redis:8.0' })]);
  const request = { kubeconfig: api.kubeconfig, context: null, namespace: null, selector: null };
  const { namespaces } = await readCluster(request, AbortSignal.timeout(300_000)).finally(
    api.close,
  );
  if (namespaces.length !== 1) throw new Error(`found Redis in ${namespaces.length} namespaces`);
  reportTarget(
    `one Redis among 6,000 pods in 200 namespaces takes ${api.seen.length} requests`,
    'at most a tenth of 1,225',
    api.seen.length <= 122,
  );
}

await countRequests();

const [kubeconfig, image = 'redis:8.0'] = process.argv.slice(2);
if (kubeconfig === undefined) {
  console.log('for the other figures, name the kubeconfig of a test cluster');
  process.exit();
}
const namespace = `rkc-bench-live-${process.pid}`;
const [setups, serversEach] = [10, 3];

function kubectl(args: readonly string[], items?: readonly object[]): string {
  return execFileSync('kubectl', [`--kubeconfig=${kubeconfig}`, '-n', namespace, ...args], {
    input: items && JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    timeout: 300_000,
  });
}

/** A workload with its Service and a ConfigMap. */
function objectsOf(name: string, replicas: number, container: object): readonly object[] {
  const labels = { app: name };
  const pod = { terminationGracePeriodSeconds: 1, containers: [{ name: 'main', ...container }] };
  const template = { metadata: { labels }, spec: pod };
  const spec = { replicas, podManagementPolicy: 'Parallel', selector: { matchLabels: labels } };
  const metadata = { name };
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata,
      spec: { ...spec, serviceName: name, template },
    },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { clusterIP: 'None', selector: labels } },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { note: name } },
  ];
}

const reportPeak = `data:text/javascript,process.on('exit', () => console.error(process.resourceUsage().maxRSS))`;

/** @throws Error unless the output has `proof`, since a command that ends early is quick too */
function lint(args: readonly string[], proof: (output: string) => boolean) {
  const startMs = performance.now();
  const argv = ['--import', reportPeak, ownCli, 'lint', '--json', ...args];
  const { stdout, stderr } = spawnSync(process.execPath, argv, {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  if (!proof(stdout)) throw new Error(`lint ${args.join(' ')}: ${stdout}${stderr}`);
  return { ms: performance.now() - startMs, peakKib: Number(stderr.trim().split('\n').at(-1)) };
}

function live() {
  const args = ['--live', `--kubeconfig=${kubeconfig}`, '--namespace', namespace];
  const { ms, peakKib } = lint(
    args,
    (text) => text.split('"answer": "none"').length === setups + 1,
  );
  return { ms: ms - defaultPauseMs, peakKib };
}

kubectl(['create', 'namespace', namespace]);
try {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'rkc-bench-live-'));
  const names = Array.from({ length: setups }, (_, at) => `redis${at}`);
  kubectl(
    ['create', '-f', '-'],
    names.flatMap((name) => objectsOf(name, serversEach, { image })),
  );
  for (const name of names) kubectl(['rollout', 'status', `statefulset/${name}`]);
  const file = join(folder.path, 'export.yaml');
  writeFileSync(file, kubectl(['get', 'all,configmaps', '-o', 'yaml']));
  compare(
    `lint --live on ${setups * serversEach} servers / lint of their export`,
    () => live().ms,
    () => lint(['--manifests', file], (text) => text.includes('"container"')).ms,
    3,
  );
  const small = live();
  // Each set-up has three objects and its pods, and each app has three objects.
  const apps = Array.from({ length: (9 * setups * (3 + serversEach)) / 3 }, (_, at) => `app${at}`);
  kubectl(
    ['create', '-f', '-'],
    apps.flatMap((name) => objectsOf(name, 0, { image: 'app:1' })),
  );
  const large = live();
  for (const [what, ratio] of [
    ['time', large.ms / small.ms],
    ['memory', large.peakKib / small.peakKib],
  ] as const) {
    reportTarget(
      `ten times the objects cost ${ratio.toFixed(2)} times the ${what}`,
      'at most 12',
      ratio <= 12,
    );
  }
} finally {
  kubectl(['delete', 'namespace', namespace]);
}
