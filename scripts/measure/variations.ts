/**
 * `npm run measure -- variations [SEED...] [--seed N] [--runs N] [--jobs N] [--provider NAME]...
 * [--balanced] [--crash] [--cli FILE] [--keep DIR] [--shrink] [--list]` runs generated set-ups whose verdict is known.
 * `--balanced` skips seeds, so that half of the runs are broken, and half have Sentinels or a cluster.
 * `--crash` draws only healthy set-ups, half with Sentinels or a cluster, and runs `run --crash` on each.
 * With both providers each seed runs on each, and must have that verdict on both.
 * Exit 1 after a disagreement, or when more than 5 % of the runs prove nothing.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import buildTool from '../../test/support/built-tool.ts';
import { toolProgram } from '../../test/support/tool-program.ts';
import {
  balancedSeeds,
  describeVariation,
  drawVariation,
  healthySeeds,
  shrink,
} from '../../test/support/variations/draw.ts';
import type { Judgement } from '../../test/support/variations/oracles.ts';
import { type Provider, runnableHere, runVariation } from '../../test/support/variations/run.ts';

export async function measureVariations(args: string[]): Promise<number> {
  let options: ReturnType<typeof parseOptions>;
  try {
    options = parseOptions(args);
  } catch (error) {
    console.error(`measure: ${(error as Error).message}`);
    return 64;
  }
  const missing = new Set<string>();
  const runs = options.providers.flatMap((provider) =>
    options.seeds.map((seed) => ({
      provider,
      variation: runnableHere(drawVariation(seed, options), provider, missing),
    })),
  );
  for (const lack of missing) console.log(`not drawn: ${lack}`);
  if (options.list) {
    for (const { variation } of runs)
      console.log(`${variation.seed} ${describeVariation(variation)}`);
    return 0;
  }
  // Exiting stops the runs, which then heal.
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(130));
  if (!options.cli) process.once('exit', await buildTool());
  const cli = resolve(options.cli ?? toolProgram());
  const counts = {
    agrees: 0,
    'wrong-verdict': 0,
    'wrong-figure': 0,
    'no-verdict': 0,
    unwitnessed: 0,
  };
  const verdicts = {
    healthy: { pass: 0, fail: 0, none: 0 },
    broken: { pass: 0, fail: 0, none: 0 },
  };
  const queue = runs.values();
  const work = async (): Promise<void> => {
    for (const { provider, variation } of queue) {
      const name = `${variation.seed}-${provider}`;
      const folder = join(options.keep, name);
      const startMs = Date.now();
      const { outcome, verdict, detail } = await runVariation(variation, {
        provider,
        cli,
        keepIn: (one) => (one.outcome === 'agrees' ? null : folder),
      });
      counts[outcome]++;
      const ofKind = verdicts[variation.base.failingCheck ? 'broken' : 'healthy'];
      ofKind[verdict === 'pass' || verdict === 'fail' ? verdict : 'none']++;
      const seconds = Math.round((Date.now() - startMs) / 1000);
      console.log(`${name} ${outcome} (${seconds} s): ${detail} | ${describeVariation(variation)}`);
      if (!options.shrink || outcome === 'agrees') continue;
      // A false pass must not shrink to another disagreement, such as a failure without a cause.
      const isSame = (one: Judgement): boolean =>
        one.outcome === outcome && one.verdict === verdict;
      const keepIn = (one: Judgement): string | null => (isSame(one) ? `${folder}-shrunk` : null);
      const smallest = await shrink(variation, (smaller) =>
        runVariation(smaller, { provider, cli, keepIn }).then(isSame),
      );
      console.log(`${name} shrinks to ${describeVariation(smallest)}`);
    }
  };
  await Promise.all(Array.from({ length: options.jobs }, work));
  const totals = Object.entries(counts).map(([outcome, count]) => `${outcome} ${count}`);
  console.log(`variations: ${totals.join(', ')}`);
  for (const [kind, { pass, fail, none }] of Object.entries(verdicts))
    console.log(`${kind}: ${pass} pass, ${fail} fail, ${none} without a verdict`);
  if (counts.agrees < runs.length) console.log(`the runs that do not agree are in ${options.keep}`);
  const wrong = counts['wrong-verdict'] + counts['wrong-figure'];
  return wrong === 0 && counts.agrees >= 0.95 * runs.length ? 0 : 1;
}

export function parseOptions(args: string[]) {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      seed: { type: 'string', default: '1' },
      runs: { type: 'string', default: '100' },
      jobs: { type: 'string', default: '1' },
      provider: { type: 'string', multiple: true, default: ['embedded'] },
      cli: { type: 'string' },
      keep: { type: 'string', default: 'reports/variations' },
      balanced: { type: 'boolean' },
      crash: { type: 'boolean', default: false },
      shrink: { type: 'boolean' },
      list: { type: 'boolean' },
    },
  });
  const positive = (name: string, text: string): number => {
    if (/^[1-9]\d*$/.test(text)) return Number(text);
    throw new Error(`${name} ${text}: expected a whole number of 1 or more`);
  };
  const providers = values.provider.map((name): Provider => {
    if (name === 'embedded' || (name === 'kind' && process.getuid?.() === 0)) return name;
    throw new Error(
      `--provider ${name}: expected embedded, or kind as root, which the witness needs there`,
    );
  });
  if (values.cli && !(values.cli.endsWith('dist/cli.cjs') && existsSync(values.cli))) {
    throw new Error(`--cli ${values.cli}: expected the dist/cli.cjs of a release`);
  }
  const first = positive('--seed', values.seed);
  const length = positive('--runs', values.runs);
  const choose = values.crash ? healthySeeds : values.balanced && balancedSeeds;
  const drawn = choose ? choose(first, length) : Array.from({ length }, (_, at) => first + at);
  const seeds = positionals.length > 0 ? positionals.map((seed) => positive('seed', seed)) : drawn;
  const broken = values.crash && seeds.find((seed) => drawVariation(seed).base.failingCheck);
  if (broken)
    throw new Error(`seed ${broken} draws a broken set-up, and --crash needs a healthy one`);
  return { ...values, seeds, providers, jobs: positive('--jobs', values.jobs) };
}
