/** kustomize expands aliases without a bound, so a small file can take all of the machine's memory. */

import { realpath, stat } from 'node:fs/promises';
import { dirname, isAbsolute, relative, resolve } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { inputLimits } from '../../model/input-limits.ts';
import { asList, type JsonMap } from '../../model/json-value.ts';
import { parseYaml } from '../../model/yaml/document.ts';
import { confinedPath } from '../../platform/confined-path.ts';
import { readYamlOrEmpty, tooLarge } from '../../platform/input-text.ts';
import { fieldsOf, pathFields, referencesOf } from './tree.ts';

/**
 * Checks the local YAML that a build would read, at any depth. Other mistakes are left for kustomize
 * to report, and so is a file that is neither in the repository's `root` nor below its kustomization.
 * @throws UsageError with the file and the limit that the file exceeds
 */
export async function requireWithinLimits(root: string, folder: string): Promise<void> {
  const shown = (file: string) => (isAbsolute(folder) ? file : relative('.', file));
  const realRoot = await realpath(root);
  for await (const { file, path } of referencesOf(folder)) {
    if (file !== path) continue;
    const entries = new Set([file]);
    for (const entry of entries) {
      const named = resolve(dirname(file), entry);
      const found = await stat(named).catch(() => null);
      const isOwn = (home: string) => confinedPath(home, named) !== null;
      if (found && !(found.isFile() && [realRoot, dirname(file)].some(isOwn))) continue;
      if (found && found.size > inputLimits.fileBytes)
        throw new UsageError(`${shown(named)}: ${tooLarge}`, { kind: 'over-limit' });
      const documents = found
        ? limitedDocuments(await readYamlOrEmpty(named), shown(named), false)
        : limitedDocuments(entry, shown(file), true);
      for (const fields of documents)
        if (entry === file || fields.apiversion === 'builtin')
          for (const inner of yamlEntries(fields)) entries.add(inner);
    }
  }
}

/** None after a syntax error. */
function limitedDocuments(text: string, file: string, isInline: boolean): JsonMap[] {
  try {
    return parseYaml(text, file, 'kubernetes').map(({ value }) => fieldsOf(value));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    if (error.kind !== 'over-limit') return [];
    if (!isInline) throw error;
    throw new UsageError(`${file}: in its inline YAML: ${error.problem}`, { kind: error.kind });
  }
}

/**
 * The paths and inline texts of YAML in a kustomization, or in the settings of a built-in plugin. A
 * generator's files are plain data, and a cluster's OpenAPI schema may be larger than our limit.
 */
function yamlEntries(fields: JsonMap): string[] {
  const lists = ['patches', 'patchesjson6902', 'replacements', 'helmcharts'];
  const items = [fields, ...lists.flatMap((name) => asList(fields[name])).map(fieldsOf)];
  return [
    ...[...pathFields, 'patchesstrategicmerge', 'patches', 'paths'].map((name) => fields[name]),
    ...items.flatMap((one) => [one.path, one.patch, one.valuesfile, one.additionalvaluesfiles]),
  ]
    .flat()
    .filter((entry) => typeof entry === 'string');
}
