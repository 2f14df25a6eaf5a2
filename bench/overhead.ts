/**
 * `npm run bench -- overhead`: the time that the tool adds, each figure as a ratio to a reference of the
 * same run: an embedded pod's start, `--help`, and a default run beside the time that Redis needs.
 * Exits with 1 when the embedded node needs more memory than its target.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Report } from '../src/model/report.ts';
import { type Figure, ratioOf } from '../test/support/performance/figure.ts';
import { pongFigure, readyFigures } from '../test/support/performance/pods.ts';
import { helpFigure } from '../test/support/performance/start-up.ts';
import { reportTarget } from './target.ts';

const cli = join(import.meta.dirname, '..', 'dist', 'cli.cjs');
const timeoutMs = 600_000;
const maxAgentMb = 150;

function defaultRunFigure(): Figure {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-bench-overhead-'));
  try {
    const args = [cli, 'run', '--provider', 'embedded', '--report-dir', dir];
    const run = spawnSync(process.execPath, args, { timeout: timeoutMs, encoding: 'utf8' });
    if (run.status !== 0) throw new Error(`the run did not pass: ${run.stderr}${run.stdout}`);
    const report = JSON.parse(readFileSync(join(dir, 'report.json'), 'utf8')) as Report;
    return {
      what: 'a default run',
      measured: report.run.wallMs,
      reference: report.time.redisMs + report.time.windowsMs,
      of: 'its waits for Redis and its windows',
      unit: 'ms',
    };
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

const signal = AbortSignal.timeout(timeoutMs);
const pong = await pongFigure(7, signal);
const { times, agentMb } = await readyFigures(1, signal);
for (const figure of [pong, ...times, helpFigure(cli), defaultRunFigure()]) {
  const { what, measured, unit, of } = figure;
  console.log(`${what}: ${measured.toFixed(0)} ${unit}, ${ratioOf(figure).toFixed(1)} times ${of}`);
}
reportTarget(
  `the embedded node with 36 pods: ${agentMb.toFixed(0)} MB`,
  `at most ${maxAgentMb} MB`,
  agentMb <= maxAgentMb,
);
