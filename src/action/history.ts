/** The nightly's history: `DAY/SUITE/suite.json` and `DAY/SUITE/ROW/report.json` of each night. */
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { UsageError } from '../model/errors.ts';
import { asMap } from '../model/json-value.ts';
import { confinedPath } from '../platform/confined-path.ts';
import { readJson } from '../stored/trend-folders.ts';

type Files = Readonly<Record<string, Uint8Array>>;

const maxNights = 180;
/** At most eleven copies exist at once, so that those of a plan stay under 300 MB. */
const maxBytesPerPlan = 25_000_000;

/** @throws UsageError without a suite, so that an earlier night's pass is not taken for tonight's */
export function suitesBelow(folders: readonly string[]): readonly string[] {
  const suites = folders.flatMap((cwd) =>
    globSync('**/suite.json', { cwd }).map((path) => join(cwd, dirname(path))),
  );
  if (suites.length > 0) return suites.sort();
  throw new UsageError(`input trend: ${folders.join(', ')} has no suite to add to the history`);
}

/** Writes the latest nights of the earlier history and of tonight's suites into an empty folder. */
export function writeHistory(folder: string, earlier: Files, suites: readonly string[]): void {
  const files = [...Object.entries(earlier), ...suites.flatMap(filesOfSuite)];
  const stray = files.find(([path]) => confinedPath(folder, path) === null);
  if (stray) throw new UsageError(`the history's file ${stray[0]} would lie outside its folder`);
  const nights = Map.groupBy(
    new Map(files.filter(([path]) => !path.endsWith('/'))),
    ([path]) => path.split('/')[0] ?? '',
  );
  let bytesPerPlan = 0;
  for (const day of [...nights.keys()].sort().reverse().slice(0, maxNights)) {
    const night = nights.get(day) ?? [];
    const plans = new Set(night.map(([path]) => path.split('/')[1])).size;
    // A zip file has about 250 bytes of headers for each entry.
    for (const [, content] of night) bytesPerPlan += (deflateRawSync(content).length + 250) / plans;
    if (bytesPerPlan > maxBytesPerPlan) return;
    for (const [path, content] of night) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), content);
    }
  }
}

function filesOfSuite(cwd: string): [string, Uint8Array][] {
  const { id, startedAt } = asMap(asMap(readJson(join(cwd, 'suite.json'))).suite);
  return globSync(['suite.json', '*/report.json'], { cwd }).map((path) => [
    `${String(startedAt).slice(0, 10)}/${id}/${path}`,
    readFileSync(join(cwd, path)),
  ]);
}
