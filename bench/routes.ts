/** `npm run bench -- routes [CHART [FLAGS]]`: what 20 left-out clients cost, beside 1.2.0. */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownCli, timedRun } from './beside-release.ts';
import { unpackRelease } from './release.ts';
import { compare, reportTarget } from './target.ts';

const maxRatio = 1.1;

using folder = mkdtempDisposableSync(join(tmpdir(), 'rkc-bench-routes-'));
using release = unpackRelease('107f281d');

/** The databases differ, because equal routes are tried once. */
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
          env: [{name: REDIS_URL, value: 'redis://redis:6379/${number % 16}'}]
`;
const path = join(folder.path, 'all.yaml');
const redis = readFileSync(join(import.meta.dirname, '../manifests/standalone.yaml'), 'utf8');
writeFileSync(path, [redis, ...Array.from({ length: 20 }, (_, at) => client(at))].join('\n---\n'));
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

using own = await timedRun(ownCli, flags);
using old = await timedRun(release.cli, flags);
const ratio = own.seconds / old.seconds;
reportTarget(
  `run with 20 clients: ${own.outcome} in ${own.seconds.toFixed(1)} s / ${old.outcome} in ${old.seconds.toFixed(1)} s = ${ratio.toFixed(2)}`,
  `two passes, at most ${maxRatio}`,
  own.outcome === 'pass' && old.outcome === 'pass' && ratio <= maxRatio,
);
