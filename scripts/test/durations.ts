/** How long each test file took in its latest run. Git ignores the folder. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PartName } from './tiers.ts';

/** Milliseconds, by the test file's path from the root. */
export type Durations = Readonly<Record<string, number>>;

/** Names the file to which the progress reporter writes the durations of its run. */
export const durationsVariable = 'RKC_TEST_DURATIONS';
export const durationsFolder = join('.vitest', 'durations');

export function readDurations(file: string): Durations {
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
}

export function keptDurations(root: string, part: PartName): Durations {
  return readDurations(join(root, durationsFolder, `${part}.json`));
}

/** A run of a few files leaves the durations of the part's other files. */
export function keepDurations(root: string, part: PartName, durations: Durations): void {
  const text = JSON.stringify({ ...keptDurations(root, part), ...durations }, null, 2);
  mkdirSync(join(root, durationsFolder), { recursive: true });
  writeFileSync(join(root, durationsFolder, `${part}.json`), `${text}\n`);
}
