/**
 * `npm run measure -- mutations [PATH...] [--sample N] [--seed N] [--tests PATH]... [--list]`
 * prints the mutations of the checker that no test catches.
 * Without a PATH it draws 100. With files or folders it tries all of their mutations.
 * `--tests` replaces test/unit/checker, and `--list` prints the mutations without trying them.
 */

import { globSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { parseArgs } from 'node:util';
import { decidesVerdict, drawSample, findMutations, type Mutation } from './mutate.ts';
import { tryMutations } from './try.ts';

export async function measureMutations(args: string[]): Promise<number> {
  let choice: ReturnType<typeof choose>;
  try {
    choice = choose(args);
  } catch (error) {
    console.error(`measure: ${(error as Error).message}`);
    return 64;
  }
  const { mutations, possible, testFiles, listOnly } = choice;
  console.error(`${mutations.length} of ${possible} mutations, ${testFiles.length} test files`);
  if (listOnly) {
    await new Promise((done) =>
      process.stdout.write(`${mutations.map(describe).join('\n')}\n`, done),
    );
    return 0;
  }
  const counts = { caught: 0, survived: 0, undecided: 0 };
  for await (const { mutation, outcome, tests } of tryMutations(
    mutations,
    testFiles,
    console.error,
  )) {
    counts[outcome]++;
    if (outcome !== 'caught')
      console.log(`${outcome} ${describe(mutation)} (tests affected: ${tests})`);
  }
  console.log(
    `mutations: ${counts.caught} of ${mutations.length} caught, ${counts.survived} survived, ${counts.undecided} undecided`,
  );
  return 0;
}

function describe({ file, line, original, replacement }: Mutation): string {
  return `${file}:${line}: ${original} -> ${replacement}`;
}

function choose(args: string[]) {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      sample: { type: 'string' },
      seed: { type: 'string', default: '1' },
      tests: { type: 'string', multiple: true, default: ['test/unit/checker'] },
      list: { type: 'boolean', default: false },
    },
  });
  for (const option of ['sample', 'seed'] as const)
    if (!/^\d+$/.test(values[option] ?? '0'))
      throw new Error(`--${option} ${values[option]}: expected a whole number`);
  const hasPaths = positionals.length > 0;
  const all = filesIn(hasPaths ? positionals : ['src/checker'], '.ts')
    .filter(
      (file) => positionals.some((path) => relative('.', path) === file) || decidesVerdict(file),
    )
    .flatMap((file) => findMutations(file, readFileSync(file, 'utf8')));
  if (all.length === 0) throw new Error('no mutation there decides a verdict; name single files');
  const size = Number(values.sample ?? (hasPaths ? all.length : 100));
  return {
    mutations: drawSample(all, size, Number(values.seed)),
    possible: all.length,
    testFiles: filesIn(values.tests, '.test.ts'),
    listOnly: values.list,
  };
}

function filesIn(paths: readonly string[], suffix: string): string[] {
  const files = paths.flatMap((path) => {
    const found = globSync(path.endsWith(suffix) ? path : `${path}/**/*${suffix}`);
    if (found.length === 0)
      throw new Error(`${path}: expected a *${suffix} file or a folder of them`);
    return found.map((file) => relative('.', file));
  });
  return [...new Set(files)].sort();
}
