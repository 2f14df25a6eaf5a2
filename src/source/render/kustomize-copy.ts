/**
 * Flux, and often Argo CD, let a kustomization load files above itself. kustomize's flag for that
 * would open the whole machine, also to remote bases. So its restriction stays on, and it builds a
 * copy in which each kustomization has those files below itself.
 */

import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { mapTexts } from '../../kube/helm/values-tree.ts';
import { referencesOf } from '../../kube/kustomize/tree.ts';
import { UsageError } from '../../model/errors.ts';
import { asList, asMap, asText, type JsonMap } from '../../model/json-value.ts';
import { parseYaml } from '../../model/yaml/document.ts';
import { confinedPath } from '../../platform/confined-path.ts';
import { readYamlOrEmpty } from '../../platform/input-text.ts';
import { outsideReference } from './outside-references.ts';
import type { Replacements } from './secret-generators.ts';

/** The fields that name files. In any other, kustomize still refuses a file above. */
const fileFields: readonly RegExp[] = [
  /^(resources|bases|crds|configurations|generators|transformers|validators|patchesStrategicMerge)$/,
  /^(patches|patchesJson6902|replacements|openapi)\.path$/,
  /^(configMap|secret)Generator\.(files|envs?)$/,
  /^helmCharts\.(valuesFile|additionalValuesFiles)$/,
];

/**
 * Copies a kustomization with its bases and charts. All paths are real and absolute.
 * @param target an empty folder, which takes the place of the repository's `root`
 * @returns the copy of `folder`
 * @throws UsageError for a reference that leads outside the repository
 */
export async function copyKustomization(
  root: string,
  folder: string,
  target: string,
  replacements: Replacements = new Map(),
): Promise<string> {
  await refuseOutside(root, folder);
  const copy = new Copy(root, target);
  const kustomizations = new Set<string>();
  copy.addTree(folder);
  for await (const { file, path } of referencesOf(folder)) {
    copy.addTree(path);
    kustomizations.add(file);
  }
  for (const file of kustomizations)
    await bringFilesBelow(root, file, copy.of(file), replacements.get(file));
  // A path that climbs out and finds nothing beside the repository may find something beside the copy.
  await refuseOutside(target, copy.of(folder));
  return copy.of(folder);
}

async function refuseOutside(root: string, folder: string): Promise<void> {
  const outside = await outsideReference(root, { manifests: folder });
  if (outside !== null) throw new UsageError(outside);
}

async function bringFilesBelow(
  root: string,
  file: string,
  copy: string,
  replaced: JsonMap | undefined,
): Promise<void> {
  const [document] = parseYaml(await readYamlOrEmpty(file), file, 'kubernetes');
  if (document === undefined) return;
  const fields = withChartValues(dirname(file), replaced ?? asMap(document.value));
  const changed = mapTexts(fields, (text, at, isKey) => {
    const field = at.filter((step) => typeof step === 'string').join('.');
    if (isKey || !fileFields.some((one) => one.test(field))) return text;
    const key = field.endsWith('.files') ? text.slice(0, text.indexOf('=') + 1) : '';
    const path = resolve(dirname(file), text.slice(key.length));
    if (!existsSync(path)) return text;
    const inside = confinedPath(root, path);
    if (inside === null) {
      throw new UsageError(`${text} leads outside the repository, so it is not read`, {
        position: document.positionOf(at),
      });
    }
    if (!statSync(path).isFile() || path.startsWith(dirname(file) + sep)) return text;
    // A generator takes the file's name for its key, so the name stays.
    const below = join('.rkc-repository', inside);
    const destination = join(dirname(copy), below);
    mkdirSync(dirname(destination), { recursive: true });
    if (!existsSync(destination)) copyFileSync(path, destination);
    return key + below;
  });
  rmSync(copy); // It is read-only if its original is.
  writeFileSync(copy, JSON.stringify(changed));
}

/** Names the values.yaml that kustomize loads by default from each chart in a home above it. */
function withChartValues(folder: string, fields: JsonMap): JsonMap {
  const globals = asMap(fields.helmGlobals);
  const home = resolve(folder, asText(globals.chartHome) || 'charts');
  if ((home + sep).startsWith(folder + sep)) return fields;
  const charts = asList(fields.helmCharts).map(asMap);
  const folderOf = ({ name, version, repo }: JsonMap) =>
    join(home, version && repo ? `${name}-${version}` : '', String(name));
  // Charts that are yet to be downloaded can have any home.
  if (charts.every((chart) => chart.repo && !existsSync(folderOf(chart)))) {
    return { ...fields, helmGlobals: { ...globals, chartHome: '.rkc-charts' } };
  }
  const helmCharts = charts.map((chart) => ({
    ...chart,
    valuesFile: chart.valuesFile || relative(folder, join(folderOf(chart), 'values.yaml')),
  }));
  return { ...fields, helmCharts };
}

/** A part of a repository in another folder. It takes nothing from outside, and no link leaves it. */
class Copy {
  readonly #root: string;
  readonly #target: string;
  readonly #walked = new Set<string>();

  constructor(root: string, target: string) {
    this.#root = root;
    this.#target = target;
  }

  of(path: string): string {
    const inside = confinedPath(this.#root, path);
    if (inside === null)
      throw new UsageError(`${relative(this.#root, path)} leads outside the repository`);
    return join(this.#target, inside);
  }

  addTree(path: string): void {
    if (!existsSync(path) || confinedPath(this.#root, path) === null) return;
    this.#add(path);
    const real = realpathSync(path);
    if (this.#walked.has(real) || !statSync(real).isDirectory()) return;
    this.#walked.add(real);
    for (const name of readdirSync(real))
      if (name !== 'node_modules') this.addTree(join(real, name));
  }

  /** A link to a folder stays one, because kustomize starts a base's paths at its real folder. */
  #add(path: string): void {
    const copy = this.of(path);
    if (existsSync(copy)) return;
    this.#add(dirname(path));
    if (existsSync(copy)) return;
    const real = realpathSync(path);
    const found = statSync(real);
    if (found.isFile()) copyFileSync(real, copy);
    if (!found.isDirectory()) return;
    if (real === join(realpathSync(dirname(path)), basename(path))) mkdirSync(copy);
    else {
      this.#add(real);
      symlinkSync(this.of(real), copy);
    }
  }
}
