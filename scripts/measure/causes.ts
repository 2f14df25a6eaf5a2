/**
 * `npm run measure -- causes [SEED...] [--seed N] [--runs N] [--jobs N] [--cli FILE] [--keep DIR] [--list]` counts
 * the causes of broken variations as exact, general or wrong. It runs only the seeds that the `--keep`
 * folder lacks, and judges every recording with `check`, so `--cli` compares releases on one evidence.
 * Exit 1 when under 90 % are exact, under 75 % are exact and shown, or a wrong cause is shown.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Report } from '../../src/model/report.ts';
import { isFailure } from '../../src/model/verdict/finding.ts';
import buildTool from '../../test/support/built-tool.ts';
import { toolProgram } from '../../test/support/tool-program.ts';
import { describeVariation, drawBroken } from '../../test/support/variations/draw.ts';
import { type CauseJudgement, judgeCause } from '../../test/support/variations/oracles.ts';
import { runnableHere, runVariation } from '../../test/support/variations/run.ts';
import { parseOptions } from './variations.ts';

export async function measureCauses(args: string[]): Promise<number> {
  let options: ReturnType<typeof parseOptions>;
  try {
    options = parseOptions(['--runs', '60', '--keep', 'reports/causes', ...args]);
    if (options.crash || options.balanced || options.shrink || options.providers.includes('kind'))
      throw new Error('causes runs on embedded, and takes no --crash, --balanced or --shrink');
  } catch (error) {
    console.error(`measure: ${(error as Error).message}`);
    return 64;
  }
  const missing = new Set<string>();
  const variations = options.seeds.map((seed) =>
    runnableHere(drawBroken(seed), 'embedded', missing),
  );
  for (const lack of missing) console.log(`not drawn: ${lack}`);
  if (options.list) {
    for (const one of variations) console.log(`${one.seed} ${describeVariation(one)}`);
    return 0;
  }
  // Exiting stops the runs, which then heal.
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(130));
  if (!options.cli) process.once('exit', await buildTool());
  const cli = resolve(options.cli ?? toolProgram());
  const judgements: CauseJudgement[] = [];
  const queue = variations.values();
  const work = async (): Promise<void> => {
    for (const variation of queue) {
      const folder = join(options.keep, String(variation.seed));
      if (!existsSync(folder))
        await runVariation(variation, {
          provider: 'embedded',
          cli,
          skipsWitness: true,
          keepIn: () => folder,
        });
      const report = judgeAgain(cli, join(folder, 'report'));
      const judgement = judgeCause(variation.base, report);
      judgements.push(judgement);
      const named = report.checks
        .filter(isFailure)
        .map(({ id, cause }) =>
          cause ? cause.id + (cause.confidence === 'guess' ? '?' : '') : `(${id})`,
        );
      const detail = [report.verdict, ...new Set(named)].join(' ');
      console.log(
        `${variation.seed} ${judgement.outcome}: ${detail} | ${describeVariation(variation)}`,
      );
    }
  };
  await Promise.all(Array.from({ length: options.jobs }, work));
  const count = (outcome: CauseJudgement['outcome']): { all: number; shown: number } => {
    const same = judgements.filter((one) => one.outcome === outcome);
    return { all: same.length, shown: same.filter(({ isShown }) => isShown).length };
  };
  const [exact, wrong] = [count('exact'), count('wrong')];
  console.table({ exact, general: count('general'), wrong, 'no failure': count('no-failure') });
  const runs = judgements.length;
  return exact.all >= 0.9 * runs && exact.shown >= 0.75 * runs && wrong.shown === 0 ? 0 : 1;
}

function judgeAgain(cli: string, reportDir: string): Pick<Report, 'verdict' | 'checks'> {
  const { stdout, stderr } = spawnSync(process.execPath, [cli, 'check', reportDir, '--json'], {
    encoding: 'utf8',
    timeout: 120_000,
    maxBuffer: 2 ** 28,
  });
  if (stdout !== '') return JSON.parse(stdout) as Report;
  console.error(stderr.trim());
  return { verdict: 'error', checks: [] };
}
