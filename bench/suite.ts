/**
 * `npm run bench -- suite`: the wall time and peak memory of the suite on the shipped cluster, relative
 * to the last release, which runs one row at a time. Needs an otherwise idle machine with two cores.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SuiteReport } from '../src/model/suite.ts';
import { familyOf } from '../test/support/process-family.ts';
import { startTool } from '../test/support/run-tool.ts';
import { lastRelease, ownCli } from './beside-release.ts';
import { unpackRelease } from './release.ts';
import { procFile } from './run-usage.ts';
import { reportTarget } from './target.ts';

const maxRatio = 0.4;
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

async function compare(label: string, old: TimedSuite, flags: readonly string[]): Promise<number> {
  const rows = outcomes(old).map((text) => text.split(' ')[0]);
  const own = await timedSuite(ownCli, [...flags, '--only', rows.join()]);
  const jobs = own.report.suite.jobs ?? 1;
  const again = own.report.rows.filter(({ ranAgain }) => ranAgain).length;
  const other = outcomes(own).filter((text) => !outcomes(old).includes(text));
  console.log(
    `${label}: ${rows.length} rows in ${own.seconds.toFixed(0)} s with ${jobs} jobs, ${again} run again; ${lastRelease} ${old.seconds.toFixed(0)} s`,
  );
  reportTarget(`  other outcomes: ${other.join(', ') || 'none'}`, 'none', other.length === 0);
  const growth = own.peakMib / old.peakMib;
  reportTarget(
    `  peak memory ${own.peakMib.toFixed(0)} MiB, ${growth.toFixed(1)} times`,
    `at most ${jobs}`,
    growth <= jobs,
  );
  return own.seconds / old.seconds;
}

using release = unpackRelease(lastRelease);
const slow = ['--rate', '60'];
// One row at a time mostly waits, so the two baselines do not slow each other.
const [oldSlow, oldDefault] = await Promise.all([
  timedSuite(release.cli, slow),
  timedSuite(release.cli, []),
]);
console.log(`${lastRelease}: ${outcomes(oldSlow).join(', ')}`);
for (const attempt of [1, 2, 3]) {
  const ratio = await compare(`--rate 60, try ${attempt}`, oldSlow, slow);
  reportTarget(`  time ${ratio.toFixed(2)} times`, `at most ${maxRatio}`, ratio <= maxRatio);
}
console.log(`  time ${(await compare('default rate', oldDefault, [])).toFixed(2)} times`);
