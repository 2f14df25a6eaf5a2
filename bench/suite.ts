/**
 * `npm run bench -- suite`: the wall time and peak memory of the suite on the shipped cluster and Sentinels,
 * relative to a release. Needs an otherwise idle machine with two cores.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SuiteReport } from '../src/model/suite.ts';
import { familyOf } from '../test/support/process-family.ts';
import { startTool } from '../test/support/run-tool.ts';
import { ownCli } from './beside-release.ts';
import { unpackRelease } from './release.ts';
import { procFile } from './run-usage.ts';
import { reportTarget } from './target.ts';

const released = '107f281d';
const maxRatio = 0.8;
const suiteTimeoutMs = 40 * 60_000;
const sampleEveryMs = 2000;

interface TimedSuite {
  readonly seconds: number;
  readonly peakMib: number;
  readonly report: SuiteReport;
}

/** Without mapped files, which all the processes share. */
function memoryMib(pid: number): number {
  const kib = familyOf(pid).map(({ pid: one }) =>
    Number(/RssAnon:\s*(\d+)/.exec(procFile(one, 'status'))?.[1] ?? 0),
  );
  return kib.reduce((sum, one) => sum + one, 0) / 1024;
}

async function timedSuite(cli: string, flags: readonly string[]): Promise<TimedSuite> {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-bench-'));
  const env = { ...process.env, XDG_STATE_HOME: join(dir, 'state') };
  const startMs = performance.now();
  const args = ['suite', '--provider', 'embedded', ...flags];
  const { child, result } = startTool({ program: cli, dir, env }, args);
  let peakMib = 0;
  const sampling = setInterval(() => {
    peakMib = Math.max(peakMib, memoryMib(child.pid ?? 0));
  }, sampleEveryMs);
  const limit = setTimeout(() => child.kill('SIGTERM'), suiteTimeoutMs);
  try {
    await result;
    const seconds = (performance.now() - startMs) / 1000;
    const report = JSON.parse(readFileSync(join(dir, 'report', 'suite.json'), 'utf8'));
    return { seconds, peakMib, report };
  } finally {
    clearInterval(sampling);
    clearTimeout(limit);
    rmSync(dir, { recursive: true, force: true });
  }
}

function outcomes({ report }: TimedSuite): readonly string[] {
  return report.rows.flatMap(({ id, outcome }) =>
    outcome === 'skipped' ? [] : `${id} ${outcome}`,
  );
}

using release = unpackRelease(released);
for (const topology of ['cluster', 'sentinel']) {
  const flags = ['--topology', topology, '--rate', '60'];
  const old = await timedSuite(release.cli, flags);
  const own = await timedSuite(ownCli, flags);
  for (const [name, suite] of Object.entries({ [released]: old, now: own })) {
    const { seconds, peakMib, report } = suite;
    const again = report.rows.filter(({ ranAgain }) => ranAgain).length;
    console.log(
      `${topology}, ${name}: ${seconds.toFixed(0)} s and ${peakMib.toFixed(0)} MiB with ${report.suite.jobs ?? 1} jobs, ${again} run again: ${outcomes(suite).join(', ')}`,
    );
  }
  const other = outcomes(old).filter((text) => !outcomes(own).includes(text));
  reportTarget(`  changed outcomes: ${other.join(', ') || 'none'}`, 'none', other.length === 0);
  const ratio = own.seconds / old.seconds;
  const time = `  time ${ratio.toFixed(2)} times`;
  // Sentinel has more rows than in the release.
  if (topology === 'cluster') reportTarget(time, `at most ${maxRatio}`, ratio <= maxRatio);
  else console.log(time);
}
