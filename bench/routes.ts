/** `npm run bench -- routes [CHART [FLAGS]]`: what 20 left-out clients cost, beside 1.3.0. */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownCli, timedRun } from './beside-release.ts';
import { unpackRelease } from './release.ts';
import { compare, reportTarget } from './target.ts';

const maxRatio = 1.1;

using folder = mkdtempDisposableSync(join(tmpdir(), 'rkc-bench-routes-'));
using release = unpackRelease('5193963e');

/** Equal routes share their tries, so each of these has a Service of its own. */
const routeCount = 5;
const service = (number: number): string => `apiVersion: v1
kind: Service
metadata: {name: route-${number}}
spec: {selector: {app: redis-cluster}, ports: [{port: 6379}]}
`;
const client = (number: number): string => `apiVersion: apps/v1
kind: Deployment
metadata: {name: app-${number}}
spec:
  selector: {matchLabels: {app: app-${number}}}
  template:
    metadata: {labels: {app: app-${number}}}
    spec:
      containers:
        - name: app
          image: example.test/app:1
          env: [{name: REDIS_URL, value: 'redis://route-${number % routeCount}:6379'}]
`;
const path = join(folder.path, 'all.yaml');
const redis = readFileSync(join(import.meta.dirname, '../manifests/cluster.yaml'), 'utf8');
const services = Array.from({ length: routeCount }, (_, at) => service(at));
const clients = Array.from({ length: 20 }, (_, at) => client(at));
writeFileSync(path, [redis, ...services, ...clients].join('\n---\n'));
const flags = ['--manifests', path, '--only-redis'];

function compareLint(title: string, source: readonly string[]): void {
  const lintMs = (cli: string) => (): number => {
    const startMs = performance.now();
    execFileSync(process.execPath, [cli, 'lint', ...source], { timeout: 60_000 });
    return performance.now() - startMs;
  };
  compare(title, lintMs(ownCli), lintMs(release.cli), maxRatio);
}

compareLint('lint with 20 clients', flags);
if (process.argv.length > 2)
  compareLint('lint of the chart', ['--chart', ...process.argv.slice(2)]);

/** That of the whole machine, because the pods are no children of the tool. */
function cpuSeconds(): number {
  return cpus().reduce((ms, { times }) => ms + times.user + times.nice + times.sys, 0) / 1000;
}

async function measure(cli: string) {
  const before = cpuSeconds();
  using run = await timedRun(cli, flags);
  return { outcome: run.outcome, time: run.seconds, CPU: cpuSeconds() - before };
}

const [own, old] = [await measure(ownCli), await measure(release.cli)];
for (const [figure, most] of [
  ['time', 1.05],
  ['CPU', 1.25],
] as const) {
  const ratio = own[figure] / old[figure];
  reportTarget(
    `${figure} of a run with 20 clients: ${own[figure].toFixed(1)} s (${own.outcome}) / ${old[figure].toFixed(1)} s (${old.outcome}) = ${ratio.toFixed(2)}`,
    `two passes, at most ${most}`,
    own.outcome === 'pass' && old.outcome === 'pass' && ratio <= most,
  );
}
