/** Which files a draft copies, and which of them it may edit. */
import { isUtf8 } from 'node:buffer';
import {
  copyFileSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, matchesGlob, relative, resolve } from 'node:path';
import { isReportFolder } from '../kube/helm/chart-view.ts';
import { mapTexts } from '../kube/helm/values-tree.ts';
import { documentsIn } from '../kube/kustomize/tree.ts';
import { isFile } from '../kube/place.ts';
import { UsageError } from '../model/errors.ts';
import { asList, asMap, canonicalJson } from '../model/json-value.ts';
import { confinedPath } from '../platform/confined-path.ts';
import { readYamlOrEmpty } from '../platform/input-text.ts';
import type { DeclaredRelease } from '../source/gitops/declared-release.ts';
import { chooseRelease, type ReleaseChoice } from '../source/gitops/find-releases.ts';
import { checkoutsAround, foldersAbove, Repository } from '../source/gitops/repository.ts';
import { chartReferences, manifestReferences } from '../source/render/outside-references.ts';
import { documentsOf } from './yaml-edit.ts';

/** Copies below one folder, each at its absolute path, so that relative references still hold. */
export class Mirror {
  readonly folder: string;
  readonly #walked = new Set<string>();

  constructor(folder: string) {
    this.folder = folder;
  }

  of(path: string): string {
    return join(this.folder, resolve(path));
  }

  /** A file, or a folder without its content. A link leads to the copy of its target. */
  add(given: string): string {
    const [path, copy] = [resolve(given), this.of(given)];
    if (existsSync(copy) || !existsSync(path)) return copy;
    this.add(dirname(path));
    const real = realpathSync(path);
    if (existsSync(copy) || real.split('/').includes('.git')) return copy;
    if (real !== join(realpathSync(dirname(path)), basename(path)))
      symlinkSync(this.add(real), copy);
    else if (isFile(real)) copyFileSync(real, copy);
    else if (statSync(real).isDirectory()) {
      mkdirSync(copy);
      if (existsSync(join(real, '.git'))) this.#markRoot(real);
    }
    return copy;
  }

  async addManifests(pattern: string): Promise<string> {
    for (const match of existsSync(pattern) ? [pattern] : globSync(pattern)) {
      this.#markRoot(Repository.around(match).root);
      for await (const { path, file } of manifestReferences(match, new Set())) {
        this.add(path);
        if (isFile(join(path, 'Chart.yaml'))) this.#addTree(path);
        if (file === undefined || !isFile(path)) continue;
        if (file === path || (await readYamlOrEmpty(path)).includes('apiVersion: builtin'))
          await this.#addNamedIn(path, dirname(file));
      }
    }
    return this.of(pattern);
  }

  async addChart(chart: string): Promise<string> {
    for await (const { path, file } of chartReferences({ path: chart }, new Set()))
      if (path === chart || file !== undefined) this.#addTree(path);
    return this.of(chart);
  }

  /** The release's known inputs; the repository's other YAML only if it reads differently without. */
  async addRelease(choice: ReleaseChoice, signal: AbortSignal): Promise<string> {
    const search = { env: process.env, signal };
    const { repository, release } = await chooseRelease(choice, search);
    this.#markRoot(repository.root);
    for (const input of release.inputs) this.#addTree(repository.shown(input));
    if (release.isChartLocal && release.chart)
      await this.addChart(repository.shown(release.chart.chart));
    const path = this.add(choice.path);
    const copied = await chooseRelease({ ...choice, path }, search).catch(nullIfRefused);
    const essence = ({ problems, unknowns, remarks: _, sites, ...rest }: DeclaredRelease) =>
      canonicalJson([rest, problems.length, unknowns.length]);
    if (copied === null || essence(copied.release) !== essence(release)) {
      for (const file of repository.files)
        if (/\.(ya?ml|gotmpl|env)$/i.test(file)) this.add(repository.shown(file));
    }
    return path;
  }

  #addTree(path: string): void {
    if (!existsSync(this.add(path))) return;
    const real = realpathSync(path);
    if (this.#walked.has(real) || real === this.folder || !statSync(real).isDirectory()) return;
    this.#walked.add(real);
    for (const name of readdirSync(real)) {
      const inner = join(real, name);
      if (name !== '.git' && name !== 'node_modules' && !isReportFolder(inner))
        this.#addTree(inner);
    }
  }

  /** Many fields of a kustomization and of its plugins name files, some as `KEY=FILE`. */
  async #addNamedIn(file: string, folder: string): Promise<void> {
    const { root } = Repository.around(folder);
    mapTexts(await documentsIn(file), (text) => {
      for (const name of [text, text.slice(text.indexOf('=') + 1)]) {
        const path = resolve(folder, name);
        if (isFile(path) && confinedPath(root, path) !== null) this.add(path);
      }
      return text;
    });
  }

  /** Readers stay below `.git` and take the remotes from it. It may hold a token, so it is not copied. */
  #markRoot(root: string): void {
    const dotGit = resolve(root, '.git');
    const link = /^gitdir: (.+)/.exec(plainText(dotGit) ?? '')?.[1] ?? dotGit;
    if (existsSync(dotGit) || resolve(root) === resolve('.'))
      writeFileSync(join(this.add(root), '.git'), `gitdir: ${resolve(root, link)}\n`);
  }
}

export function nullIfRefused(error: unknown): null {
  if (error instanceof UsageError) return null;
  throw error;
}

/** Null for a file that is absent, or that git would not patch as text. */
export function plainText(file: string): string | null {
  const bytes = isFile(file) ? readFileSync(file) : null;
  return bytes && isUtf8(bytes) && !bytes.includes(0) ? bytes.toString('utf8') : null;
}

/** Why the owners of `root` do not edit a real path by hand; null if they do. It need not exist. */
export function whyNotOwn(root: string, file: string): string | null {
  const path = confinedPath(root, file);
  if (path === null) return 'is outside the repository';
  const [checkout = root] = checkoutsAround(file);
  if (checkout !== root)
    return isSubmodule(checkout) ? 'is in a Git submodule' : 'is in another Git repository';
  const macros = filterRules(root, []).flatMap((one) => /^\[attr\](.+)/.exec(one)?.[1] ?? []);
  for (const above of foldersAbove(path)) {
    const [folder, rest] = [join(root, above), relative(above, path)];
    if (isDownloaded(folder, rest)) return 'belongs to a downloaded chart';
    if (isFiltered(folder, rest, macros)) return 'has a Git filter and may be stored encrypted';
  }
  return null;
}

/** A worktree or a clone may lie within another checkout too, but .gitmodules does not list it. */
export function isSubmodule(checkout: string): boolean {
  const [outer] = checkoutsAround(dirname(checkout));
  if (outer === undefined) return false;
  const modules = plainText(join(outer, '.gitmodules')) ?? '';
  return [...modules.matchAll(/^\s*path\s*=\s*"?(.*?)"?\s*$/gm)].some(
    ([, path = '']) => resolve(outer, path) === checkout,
  );
}

/** `helm dependency update` overwrites a subchart that comes from anywhere else. */
function isDownloaded(chart: string, path: string): boolean {
  const subchart = /^charts\/[^/]+(?=\/)/.exec(path)?.[0];
  if (subchart === undefined) return false;
  const fieldsIn = (...parts: string[]) =>
    asMap(documentsOf(plainText(join(chart, ...parts)) ?? '')?.[0]);
  const own = fieldsIn(subchart, 'Chart.yaml').name;
  const isElsewhere = (url: string) =>
    resolve(chart, url.replace(/^file:\/\//, '')) !== join(chart, subchart);
  return ['Chart.yaml', 'requirements.yaml']
    .flatMap((name) => asList(fieldsIn(name).dependencies).map(asMap))
    .some(({ name, repository }) => name === own && repository && isElsewhere(String(repository)));
}

/** git-crypt and its kin show an encrypted file as plain text in an unlocked checkout. */
function isFiltered(folder: string, path: string, macros: readonly string[]): boolean {
  // In Git's patterns, a wildcard also matches a leading dot.
  const undotted = (text: string) => text.replaceAll(/(?<=^|\/)\./g, '_.');
  return filterRules(folder, macros).some((glob) =>
    matchesGlob(
      undotted(glob.includes('/') ? path : basename(path)),
      undotted(glob.replace(/^\//, '')),
    ),
  );
}

/** The patterns and macro definitions in a folder's .gitattributes that set a filter. */
function filterRules(folder: string, macros: readonly string[]): readonly string[] {
  const lines = plainText(join(folder, '.gitattributes'))?.split('\n') ?? [];
  return lines.flatMap((line) => {
    const [pattern = '', ...attributes] = line.trim().split(/\s+/);
    const filters = attributes.some((one) => one.startsWith('filter=') || macros.includes(one));
    return filters && !pattern.startsWith('#') ? pattern : [];
  });
}
