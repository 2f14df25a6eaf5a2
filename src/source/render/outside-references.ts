/** Keeps a plan and the files of a repository from reaching beyond their own checkout. */

import { existsSync, globSync, realpathSync } from 'node:fs';
import { readdir, realpath } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { filesSet } from '../../kube/helm/chart-values.ts';
import { documentsIn, fieldsOf, referencesOf } from '../../kube/kustomize/tree.ts';
import { kustomizationNames } from '../../kube/kustomize/words.ts';
import { asList, type JsonMap } from '../../model/json-value.ts';
import { planField, planFieldIds } from '../../plan/fields.ts';
import type { PlanValues } from '../../plan/plan-values.ts';
import { chartReach, type ReachKind, type Use, usesOf } from '../../plan/reach.ts';
import { confinedPath } from '../../platform/confined-path.ts';
import { isOutside, listFolder, pathKind } from '../../platform/files.ts';
import { hasSecrets, requireOwnCheckout } from '../../platform/own-checkout.ts';
import { runProcess } from '../../platform/process.ts';
import { checkoutsAround } from '../gitops/repository.ts';

/** `helm dependency build` takes the repositories from the lock file, if there is one. */
const dependencyFile = /^(Chart|requirements)\.(yaml|lock)$/;

export const packageAdvice = '; if you trust it, give the archive of helm package';

/** Local sources, by their paths from the repository's root. */
interface DiscoveredSource {
  /** One path on each line. */
  readonly manifests?: string | null | undefined;
  readonly chart?: string | null | undefined;
}

/**
 * Checks a source that was found in a repository, and not named by the user, before it is read.
 * kustomize follows bases and charts out of the repository, and Helm links and dependencies.
 * @returns a sentence about the first reference that leads outside or to an ignored file; null when none does
 */
export async function outsideReference(
  root: string,
  { manifests, chart }: DiscoveredSource,
): Promise<string | null> {
  const real = await realpath(root);
  const seen = new Set<string>();
  const at = (path: string) => resolve(real, relative(root, resolve(root, path)));
  const walks = [
    ...(manifests?.split('\n') ?? []).map((path) => manifestReferences(at(path), seen)),
    ...(chart ? [chartReferences({ path: at(chart) }, new Set(), true)] : []),
  ];
  const references: Reference[] = [];
  for (const walk of walks) {
    for await (const reference of walk) {
      const { file, path, isUnreadable } = reference;
      references.push(reference);
      if (isUnreadable)
        return `${relative(real, path)} is not plain, valid YAML, so its references cannot be checked; correct or simplify it`;
      if (confinedPath(real, path) !== null) continue;
      const shown = relative(real, path);
      return file === undefined || file === path
        ? `${shown} leads outside the repository`
        : `${relative(real, file)} refers to ${shown}, which leads outside the repository`;
    }
  }
  return refusedLink([real], references);
}

/**
 * On an event with secrets, only the repository's own chart or kustomization may look beyond its checkout.
 * @throws UsageError for any other that does, or that may
 */
export async function guardReferences(
  source: string,
  references: AsyncIterable<Reference>,
  signal?: AbortSignal,
): Promise<void> {
  // Outside every checkout, it is the workflow's own, or our draft of one that has passed.
  if (!hasSecrets() || homesOf(source).length === 0) return;
  for await (const { path, file = path, isUnreadable, mayDownload } of references) {
    const shown = relative('.', file);
    await guardPath(path, signal, `${shown} leads outside the checkout`, source);
    if (isUnreadable || mayDownload)
      await requireOwnCheckout(path, signal, `${shown} may name a file elsewhere`);
  }
}

/**
 * A template can print what its chart links to, and a file that Git ignores often holds credentials.
 * @param roots the real folders to which a link may lead
 * @returns a sentence about the first link that is refused; null when none is
 */
export async function refusedLink(
  roots: readonly string[],
  references: AsyncIterable<Reference> | Iterable<Reference>,
): Promise<string | null> {
  for await (const { path, linkOf } of references) {
    const target = linkOf && (await realpath(path).catch(() => null));
    if (!linkOf || !target || confinedPath(linkOf, target) !== null) continue;
    const problem = roots.some((root) => confinedPath(root, target) !== null)
      ? await ignoredIn(path, target)
      : 'outside the repository (without Git, the working folder)';
    if (problem) return `${relative(roots[0] ?? '.', path)} leads ${problem}${packageAdvice}`;
  }
  return null;
}

/** A dependency's archive and the lock file are Helm's own work, which Git usually ignores. */
async function ignoredIn(link: string, target: string): Promise<string | null> {
  if (checkoutsAround(target).length === 0) return null;
  const isFolder = (await pathKind(target)) === 'folder';
  const [cwd, name] = isFolder ? [target, '.'] : [dirname(target), basename(target)];
  // A checkout's own configuration may name programs that watch or fetch its files.
  const git = ['-c', 'core.fsmonitor=', '--literal-pathspecs', 'ls-files', '-z'];
  const args = [...git, '--others', '--ignored', '--exclude-standard', '--', name];
  const env = { ...process.env, GIT_ALLOW_PROTOCOL: 'none', GIT_NO_LAZY_FETCH: '1' };
  const options = { cwd, env, timeoutMs: 60_000, signal: new AbortController().signal };
  const listed = await runProcess('git', args, options).catch(() => null);
  if (listed?.exitCode !== 0) return 'to a file that Git may ignore, and git ls-files fails there';
  // The target's own name counts too, because a link may have any.
  const isHelms = (file: string) =>
    /(\.tgz|(Chart|requirements)\.lock)$/.test(file) &&
    /\/charts\/[^/]+$|\.lock$/.test(isFolder ? join(link, file) : link);
  const file = String(listed.stdout)
    .split('\0')
    .find((one) => one !== '' && !isHelms(one));
  return file === undefined ? null : `to ${file}, which Git ignores`;
}

/** The walks yield each path before they read it, so nothing outside is read. */
interface Reference {
  readonly path: string;
  /** The file that names it; left out for a symbolic link and for the source itself. */
  readonly file?: string;
  readonly isUnreadable?: boolean;
  readonly mayDownload?: boolean;
  /** Only of a symbolic link in a chart: the real folder of that chart. */
  readonly linkOf?: string;
}

export async function* manifestReferences(
  path: string,
  seen: Set<string>,
): AsyncGenerator<Reference> {
  yield { path };
  const folder = kustomizationNames.includes(basename(path)) ? dirname(path) : path;
  const names = await listFolder(folder).catch(() => []);
  if (!names.some((name) => kustomizationNames.includes(name))) {
    for (const name of names) if (/\.(ya?ml|json)$/.test(name)) yield { path: join(folder, name) };
    return;
  }
  for await (const reference of referencesOf(folder)) {
    if (reference.kind === 'chart') yield* chartReferences(reference, seen);
    else yield reference;
  }
}

/**
 * Helm reads every file of a chart's folder, through links too, and templates can print them.
 * @param isTop whether Helm builds its dependencies; a file further down may be a template
 * @param home the chart of which this is a part
 */
export async function* chartReferences(
  chart: Reference,
  seen: Set<string>,
  isTop = false,
  home?: string,
): AsyncGenerator<Reference> {
  yield chart;
  const folder = await realpath(chart.path).catch(() => null);
  if (folder === null || seen.has(folder)) return;
  seen.add(folder);
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  for (const entry of entries) {
    const path = join(folder, entry.name);
    const isWalked = entry.isSymbolicLink() || (entry.isDirectory() && entry.name !== '.git');
    const linkOf = home ?? folder;
    const inner = entry.isSymbolicLink() ? { path, linkOf } : { path };
    if (isWalked) yield* chartReferences(inner, seen, false, linkOf);
    if (!dependencyFile.test(entry.name)) continue;
    const documents = await documentsIn(path);
    if (documents === null && isTop) yield { path, isUnreadable: true };
    const repositories = (documents ?? []).flatMap(repositoriesOf);
    // A Helm plugin downloads with the job's credentials.
    if (isTop && repositories.flatMap(chartReach).some(({ kind }) => kind === 'program'))
      yield { path, mayDownload: true };
    for (const dependency of repositories.flatMap(
      (one) => /^file:\/\/(.*)/s.exec(one)?.[1] ?? [],
    )) {
      // A path through a link may climb from where the link is, or from where it leads.
      for (const from of new Set([chart.path, folder]))
        yield* chartReferences({ file: path, path: resolve(from, dependency) }, seen);
    }
  }
}

function repositoriesOf({ dependencies }: JsonMap): string[] {
  return asList(dependencies).map((one) => String(fieldsOf(one).repository));
}

/** For each kind, why it needs the repository's own commit, or else the paths to confine. */
const rules: Readonly<Record<ReachKind, string | ((text: string) => Iterable<string>)>> = {
  nothing: () => [],
  container: () => [],
  program: 'starts a program',
  variable: 'reads a variable',
  host: 'reaches another host',
  file: (path) => [path],
  download: () => [],
  chart: (name) => (isOutside(name) || existsSync(name) ? [name] : []),
  'set-file': (text) => filesSet([text]),
  *files(text) {
    for (const pattern of text.split('\n')) {
      yield pattern; // before anything outside is listed
      yield* globSync(pattern);
    }
  },
};

/**
 * @param plan the file that has these settings; null for the workflow's own, where only links count
 * @throws UsageError for a setting that a fork could have aimed beyond its checkout
 */
export async function guardSettings(values: PlanValues, plan: string | null, signal?: AbortSignal) {
  for (const id of hasSecrets() ? planFieldIds : []) {
    const { path, codec, reach } = planField(id);
    if (values[id] === undefined) continue;
    await guardUses(usesOf(reach, codec.toYaml(values[id])), path, plan, signal);
  }
}

/** The same for what any `file` names. A path is not repeated, because it may be a misplaced secret. */
export async function guardUses(
  uses: readonly Use[],
  what: string,
  file: string | null,
  signal?: AbortSignal,
): Promise<void> {
  for (const { kind, text } of hasSecrets() ? uses : []) {
    const rule = rules[kind];
    if (typeof rule === 'string' && file !== null)
      for (const one of ['.', file]) await requireOwnCheckout(one, signal, `${what} ${rule}`);
    for (const path of typeof rule === 'string' ? [] : rule(text)) {
      const why = `${what} leads outside the checkout`;
      await guardPath(path, signal, why);
      if (file === null) continue;
      const home = homesOf(dirname(file));
      if (!staysIn(home.length > 0 ? home : homesOf('.'), path))
        await requireOwnCheckout(file, signal, why);
    }
  }
}

/**
 * A link in a checkout is the work of its author, whoever names the path.
 * @param source the path through which this one was found
 */
export async function guardPath(
  path: string,
  signal?: AbortSignal,
  why = `${path} leads outside the checkout`,
  source = path,
): Promise<void> {
  const homes = hasSecrets() ? homesOf(source) : [];
  if (!staysIn(homes, path)) await requireOwnCheckout(homes.at(-1) ?? '.', signal, why);
}

/** Every checkout around a path counts, because a link may lead to one. Without Git, the working folder. */
function homesOf(path: string): readonly string[] {
  const checkouts = checkoutsAround(resolve(path));
  return checkouts.length > 0 || isOutside(relative('.', path)) ? checkouts : [process.cwd()];
}

function staysIn(homes: readonly string[], path: string): boolean {
  const whole = isAbsolute(path) ? path : `${process.cwd()}/${path}`;
  const has = (home: string) => confinedPath(home, whole) !== null;
  // Helm downloads a URL and drops a carriage return, so it would read another file than this one.
  return homes.every((home) => !/:\/\/|\r/.test(path) && (has(home) || has(realpathSync(home))));
}
