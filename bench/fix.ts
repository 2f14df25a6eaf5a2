/**
 * `npm run bench -- fix [CHART [HELM FLAGS]]`: `fix --lint-only` on 20 set-ups relative to 2, and on a
 * chart with findings relative to one `helm template`; `lint` without findings relative to the last
 * release. Exits with 1 above a limit.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { lastRelease, ownCli } from './beside-release.ts';
import { unpackRelease } from './release.ts';
import { compare } from './target.ts';

const [maxFixRatio, maxLintRatio, maxGrowthRatio] = [40, 1.1, 12];

const [given, ...flags] = process.argv.slice(2);

using folder = mkdtempDisposableSync(join(tmpdir(), 'rkc-bench-fix-'));
using release = unpackRelease(lastRelease);

/** @throws Error unless the output has `expected`, since a command that ends early is quick too */
function wallMs([program = '', ...args]: readonly string[], expected: string): number {
  const startMs = performance.now();
  const { stdout, stderr } = spawnSync(program, args, {
    cwd: folder.path,
    encoding: 'utf8',
    timeout: 600_000,
    maxBuffer: 2 ** 28,
  });
  if (!stdout?.includes(expected))
    throw new Error(`${args.join(' ')}: no ${expected} in\n${stdout}${stderr}`);
  return performance.now() - startMs;
}

/** The CPU time of this process's ended children: cutime and cstime in proc(5), in ticks of 10 ms. */
function childrenCpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[13]) + Number(fields[14])) * 10;
}

/** A cluster that gets six changes. */
const setUp = (name: string): string => `apiVersion: v1
kind: ConfigMap
metadata:
  name: ${name}
data:
  redis.conf: |
    cluster-enabled yes
    dir /data
---
apiVersion: v1
kind: Service
metadata: {name: ${name}}
spec:
  clusterIP: None
  selector: {app: ${name}}
  ports: [{port: 6379}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ${name}}
spec:
  serviceName: ${name}
  replicas: 6
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers:
        - name: redis
          image: redis:7.4
          args: [/conf/redis.conf]
          volumeMounts: [{name: conf, mountPath: /conf}, {name: data, mountPath: /data}]
      volumes: [{name: conf, configMap: {name: ${name}}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;

function fixCpuMs(count: number): number {
  const setUps = Array.from({ length: count }, (_, at) => setUp(`kv${at}`));
  writeFileSync(join(folder.path, 'set-ups.yaml'), setUps.join('---\n'));
  const startMs = childrenCpuMs();
  wallMs([process.execPath, ownCli, 'fix', '--lint-only', '--manifests', 'set-ups.yaml'], 'PASS');
  return childrenCpuMs() - startMs;
}

compare(
  'CPU of fix --lint-only, 20 set-ups / 2',
  () => fixCpuMs(20),
  () => fixCpuMs(2),
  maxGrowthRatio,
);

if (given !== undefined) {
  const chart = `./${basename(given)}`;
  cpSync(given, join(folder.path, chart), { recursive: true });
  writeFileSync(join(folder.path, 'own-values.yaml'), '');
  const values = ['--values', 'own-values.yaml', ...flags];
  compare(
    'fix --lint-only / helm template',
    () =>
      wallMs(
        [process.execPath, ownCli, 'fix', '--lint-only', '--json', '--chart', chart, ...values],
        'diff --git',
      ),
    () => wallMs(['helm', 'template', chart, ...values], 'kind:'),
    maxFixRatio,
  );
}

const healthy = join(import.meta.dirname, '../manifests/standalone.yaml');
const lintWith = (cli: string) => () =>
  wallMs([process.execPath, cli, 'lint', '--manifests', healthy, '--json'], '"findings": []');
compare(`lint / lint of ${lastRelease}`, lintWith(ownCli), lintWith(release.cli), maxLintRatio);
