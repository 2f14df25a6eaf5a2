/**
 * Which unit test files are over the budget of `npm test`, and run in `slow` instead. Run as a
 * script, this chooses them anew from the kept durations.
 */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Durations, keptDurations } from './durations.ts';
import { slowUnit } from './slow-unit.ts';

const root = join(import.meta.dirname, '../..');
const listFile = join(import.meta.dirname, 'over-budget.txt');
/** The budget is a share of the measured time, so that a slower machine chooses the same files. */
const quickShare = 0.04;
/** Any change in src/ can break it. */
const alwaysQuick = 'test/unit/layers.test.ts';

export const overBudget: readonly string[] = readFileSync(listFile, 'utf8')
  .split('\n')
  .filter(Boolean);

/** The top folders of src/ from which a test file imports more than types. */
export function foldersTestedBy(file: string): string[] {
  const imports = readFileSync(join(root, file), 'utf8').matchAll(
    /^import (?!type )[^;]*\.\.\/src\/([^/']+)\//gm,
  );
  return [...imports].map(([, folder = '']) => folder);
}

/** What is left once the cheapest test of each folder, and then the cheapest others, fill the share. */
export function chooseOverBudget(
  durations: Durations,
  share: number,
  foldersOf: (file: string) => readonly string[],
): string[] {
  const files = Object.entries(durations)
    .map(([file, ms]) => ({ file, ms, folders: foldersOf(file) }))
    .toSorted((a, b) => a.ms - b.ms);
  const sumMs = (some: typeof files) => some.reduce((sum, { ms }) => sum + ms, 0);
  const cheapestOf = (folder: string) => files.find(({ folders }) => folders.includes(folder));
  const kept = files.filter(
    (entry) =>
      entry.file === alwaysQuick || entry.folders.some((folder) => cheapestOf(folder) === entry),
  );
  let leftMs = share * sumMs(files) - sumMs(kept);
  const over: string[] = [];
  for (const { file, ms } of files.filter((entry) => !kept.includes(entry))) {
    leftMs -= ms;
    if (leftMs < 0) over.push(file);
  }
  return over.toSorted();
}

if (import.meta.main) {
  const [ofUnit, ofSlow] = [keptDurations(root, 'unit'), keptDurations(root, 'slow')];
  const durations: Record<string, number> = {};
  for (const file of globSync('test/unit/**/*.test.ts', { cwd: root, exclude: slowUnit })) {
    const ms = (overBudget.includes(file) ? ofSlow : ofUnit)[file];
    if (ms === undefined) {
      console.error(`${file} has no duration yet. Run npm test -- unit slow first.`);
      process.exit(64);
    }
    durations[file] = ms;
  }
  const chosen = chooseOverBudget(durations, quickShare, foldersTestedBy);
  writeFileSync(listFile, chosen.map((file) => `${file}\n`).join(''));
  console.log(`${chosen.length} of ${Object.keys(durations).length} files are over the budget.`);
}
