/** Production does not read the plan, so a plan that only names other files changes no deployment. */
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { join, normalize, sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { PlanSource } from '../../plan/plan-source.ts';
import { sourceIds } from './weaker-plan.ts';

/**
 * The base's settings, with the head's manifests and values files if the base has those, and the
 * change edits no other file of the base. To be called in the base's folder.
 */
export async function withNamedFiles(
  old: PlanSource,
  { values: now }: PlanSource,
  workspace: string,
  planPath: string | null,
): Promise<PlanSource> {
  const changed = sourceIds.filter((id) => !isDeepStrictEqual(old.values[id], now[id]));
  if (changed.length === 0 || changed.some((id) => id !== 'manifests' && id !== 'values'))
    return old;
  const { manifests, values = [] } = now;
  if (![...(manifests?.split('\n') ?? []), ...values].every((path) => existsSync(path))) return old;
  for (const entry of await readdir('.', { recursive: true, withFileTypes: true })) {
    const file = join(entry.parentPath, entry.name);
    if (!entry.isFile() || file.split(sep).includes('.git')) continue;
    const edited = await readFile(join(workspace, file)).catch(() => null);
    if (file !== normalize(planPath ?? '') && !edited?.equals(await readFile(file))) return old;
  }
  const { manifests: _, values: __, ...rest } = old.values;
  return {
    ...old,
    values: { ...rest, ...(manifests && { manifests }), ...(now.values && { values }) },
  };
}
