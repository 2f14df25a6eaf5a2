/**
 * Helm loads every file below a chart, through links too. Templates can print those of `.git`, where
 * a checkout keeps its token, and Helm refuses one above 5 MiB, as a run's history may be.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, realpath, symlink } from 'node:fs/promises';
import { join } from 'node:path';

export function isReportFolder(path: string): boolean {
  return existsSync(join(path, 'events.ndjson'));
}

/** The entries that Helm may see of a folder: the real path of each, by its name. */
type Entries = ReadonlyMap<string, string>;

/** @returns `chart` if it reaches no `.git` and no report, or else the new folder `view` with links to all the rest */
export async function chartView(chart: string, view: string): Promise<string> {
  const top = await realpath(chart).catch(() => chart); // Helm reports a missing chart
  const filtered = await filteredFolders(top);
  if (filtered.size === 0) return chart;
  const views = new Map([...filtered.keys()].map((one, at) => [one, `${view}-${at}`]));
  views.set(top, view);
  for (const [folder, to] of views) {
    await mkdir(to);
    for (const [name, real] of filtered.get(folder) ?? [])
      await symlink(views.get(real) ?? real, join(to, name));
  }
  return view;
}

/** Whether the folder, or one that it leads to, has a `.git` or a report. */
export async function needsView(chart: string): Promise<boolean> {
  return (await filteredFolders(await realpath(chart).catch(() => chart))).size > 0;
}

/** The folders that have something to hide, and those that lead to them. Links may form loops. */
async function filteredFolders(top: string): Promise<ReadonlyMap<string, Entries>> {
  const shown = new Map<string, Entries>();
  const parents = new Map<string, string[]>([[top, []]]);
  const filtered = new Set<string>();
  for (const folder of parents.keys()) {
    const entries = new Map<string, string>();
    shown.set(folder, entries);
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
      const path = join(folder, entry.name);
      const real = entry.isSymbolicLink() ? await realpath(path).catch(() => path) : path;
      if (entry.name === '.git' || (entry.isDirectory() && isReportFolder(path))) {
        filtered.add(folder);
        continue;
      }
      entries.set(entry.name, real);
      if (!entry.isFile()) parents.set(real, [...(parents.get(real) ?? []), folder]);
    }
  }
  for (const folder of filtered)
    for (const parent of parents.get(folder) ?? []) filtered.add(parent);
  return new Map([...shown].filter(([folder]) => filtered.has(folder)));
}
