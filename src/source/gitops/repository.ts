import { existsSync, globSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, posix, relative, resolve } from 'node:path';
import { describeError, type Position, UsageError } from '../../model/errors.ts';
import { inputLimits } from '../../model/input-limits.ts';
import { asMap, asText, isMap, type JsonMap } from '../../model/json-value.ts';
import { parseYaml, type YamlPath } from '../../model/yaml/document.ts';
import { confinedPath } from '../../platform/confined-path.ts';
import { decodeText, tooLarge } from '../../platform/input-text.ts';

/** A YAML document of the repository that is a map. */
export interface Declaration {
  /** From the root of the repository. */
  readonly file: string;
  readonly value: JsonMap;
  /** The files with the patches that `value` includes. */
  readonly patchedBy?: readonly string[];
  at(path: YamlPath, textLine?: number): Position;
}

/** A folder without Git may be a home folder, which is not searched to its end. */
const maxFolders = 50_000;

export function nameOf({ value }: Pick<Declaration, 'value'>): string {
  return asText(asMap(value.metadata).name) ?? '';
}

export function isKind({ value }: Declaration, kind: string, group: string): boolean {
  const version = asText(value.apiVersion) ?? '';
  return value.kind === kind && (group === '' ? version === 'v1' : version.startsWith(`${group}/`));
}

/**
 * The files of one checkout, each read and parsed at most once. Paths are from its root, and none
 * leads outside it.
 */
export class Repository {
  readonly root: string;
  readonly #isCheckout: boolean;
  #files: readonly string[] | null;
  readonly #texts = new Map<string, string | null>();
  readonly #refusals = new Map<string, string>();
  readonly #parsed = new Map<string, readonly Declaration[] | UsageError>();
  readonly #kinds = new Map<string, ReadonlyMap<string, readonly Declaration[]>>();

  constructor(root: string, files: readonly string[] | null = null) {
    this.root = root;
    this.#files = files;
    this.#isCheckout = existsSync(join(root, '.git'));
  }

  /** The checkout that has `path`; without Git the working folder, or else the path's own. */
  static around(path: string): Repository {
    const start = statSync(path, { throwIfNoEntry: false })?.isDirectory() ? path : dirname(path);
    const spelled = (folder: string) => (isAbsolute(path) ? folder : relative('.', folder) || '.');
    const [checkout] = checkoutsAround(resolve(start));
    if (checkout !== undefined) return new Repository(spelled(checkout));
    const isBelow = relative('.', start).split('/')[0] !== '..';
    return new Repository(spelled(resolve(isBelow ? '.' : start)));
  }

  /** The path by which the user and Helm reach a file. */
  shown(path: string): string {
    return join(this.root, path);
  }

  /** `path` from `folder`; null when it leads outside, also by a link. */
  inside(folder: string, path: string): string | null {
    if (path.includes('\0')) return null;
    const inside = confinedPath(this.root, isAbsolute(path) ? path : posix.join(folder, path));
    return inside === '' ? '.' : inside;
  }

  /**
   * A path that `referrer` gives from the root. Without Git the root is not known, and a folder may
   * hold two copies, so it is the nearest folder above `referrer` that has the path.
   */
  fromRoot(path: string, referrer: string): string | null {
    const rest = path.replace(/^\/+/, '');
    if (this.#isCheckout || /^\.?\/?$/.test(rest)) return this.inside('.', rest);
    for (const folder of foldersAbove(referrer)) {
      const inside = this.inside(folder, rest);
      if (inside !== null && this.has(inside)) return inside;
    }
    return this.inside('.', rest);
  }

  has(path: string): boolean {
    return existsSync(this.shown(path));
  }

  /** Null for what is missing, too large, or no regular file. */
  text(path: string): string | null {
    if (!this.#texts.has(path)) this.#texts.set(path, this.#read(path));
    return this.#texts.get(path) ?? null;
  }

  /** The message for a file that exists but has no `text`; null for any other. */
  refusal(path: string): string | null {
    return this.text(path) === null ? (this.#refusals.get(path) ?? null) : null;
  }

  /** The files that match, a folder's own before those of its subfolders. */
  matching(pattern: string): readonly string[] {
    const order = (path: string) =>
      `${posix.dirname(path).replaceAll('/', '\x01')}\0${posix.basename(path)}`;
    return globSync(pattern, { cwd: this.root }).sort((a, b) => (order(a) < order(b) ? -1 : 1));
  }

  get files(): readonly string[] {
    this.#files ??= this.#list();
    return this.#files;
  }

  /** @throws UsageError for a file that is not YAML */
  parse(file: string): readonly Declaration[] {
    const parsed = this.#parse(file);
    if (parsed instanceof UsageError) throw parsed;
    return parsed;
  }

  /** Nothing for a file that is not YAML, such as a template. */
  declarations(file: string): readonly Declaration[] {
    const parsed = this.#parse(file);
    return parsed instanceof UsageError ? [] : parsed;
  }

  /** The objects of a kind anywhere in the repository, by their names. */
  byName(kind: string, group: string): ReadonlyMap<string, readonly Declaration[]> {
    const key = `${group}/${kind}`;
    const known = this.#kinds.get(key);
    if (known) return known;
    const mentions = (text: string) => text.includes(kind) && text.includes(group);
    const all = this.files
      .filter((file) => /\.ya?ml$/i.test(file) && mentions(this.text(file) ?? ''))
      .flatMap((file) => this.declarations(file))
      .filter((one) => isKind(one, kind, group));
    const found = Map.groupBy(all, nameOf);
    this.#kinds.set(key, found);
    return found;
  }

  /**
   * Whether a Git URL is this repository. A fork has another owner, so the last part decides; null
   * when the checkout names no remote on a server.
   */
  isAt(url: string): boolean | null {
    const name = (one: string) => /([^/:]+?)(\.git)?\/*$/.exec(one.toLowerCase())?.[1];
    const remotes = [...this.#gitConfig().matchAll(/^\s*url\s*=\s*((?!file:)[\w.@+-]+:\S+)/gm)];
    return remotes.length === 0 ? null : remotes.some(([, one = '']) => name(one) === name(url));
  }

  #gitConfig(): string {
    const dotGit = this.shown('.git');
    const link = /^gitdir: (.+)/.exec(regularText(dotGit) ?? '')?.[1];
    // A worktree's folder is .git/worktrees/NAME, and a submodule's has its own configuration.
    const folder = link === undefined ? dotGit : resolve(this.root, link);
    return regularText(join(folder.replace(/\/worktrees\/[^/]+$/, ''), 'config')) ?? '';
  }

  #read(path: string): string | null {
    if (this.inside('.', path) === null) return null;
    const shown = this.shown(path);
    return regularText(shown, (why) => this.#refusals.set(path, `cannot read ${shown}: ${why}`));
  }

  #parse(file: string): readonly Declaration[] | UsageError {
    let parsed = this.#parsed.get(file);
    if (parsed !== undefined) return parsed;
    try {
      const refusal = this.refusal(file);
      if (refusal !== null) throw new UsageError(refusal);
      parsed = declarationsIn(this.text(file) ?? '', file, this.shown(file));
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      parsed = error;
    }
    this.#parsed.set(file, parsed);
    return parsed;
  }

  /** Other checkouts below this one are left out: the two sides of an upgrade stay apart. */
  #list(): readonly string[] {
    const files: string[] = [];
    const folders = ['.'];
    for (const [index, folder] of folders.entries()) {
      if (index >= maxFolders) break;
      const entries = entriesOf(this.shown(folder));
      if (folder !== '.' && entries.some(({ name }) => name === '.git')) continue;
      for (const entry of entries) {
        const path = posix.join(folder, entry.name);
        if (entry.isFile()) files.push(path);
        else if (entry.isDirectory() && !/^(\.git|node_modules)$/.test(entry.name)) {
          folders.push(path);
        }
      }
    }
    return files.sort();
  }
}

/** The roots of the checkouts that have an absolute path, from the innermost outwards. */
export function checkoutsAround(path: string): string[] {
  const outer = path === dirname(path) ? [] : checkoutsAround(dirname(path));
  return existsSync(join(path, '.git')) ? [path, ...outer] : outer;
}

/** @throws UsageError for a text that is not YAML */
export function declarationsIn(text: string, file: string, shown: string): Declaration[] {
  // Flux builds every file with kustomize.
  const dialect = text.includes('toolkit.fluxcd.io/') ? 'kustomize' : 'kubernetes';
  return parseYaml(text, shown, dialect).flatMap(({ value, positionOf }) =>
    isMap(value) ? { file, value, at: positionOf } : [],
  );
}

/** From the file's own folder up to `.`. */
export function foldersAbove(file: string): string[] {
  const folder = posix.dirname(file);
  return folder === '.' || folder === file ? ['.'] : [folder, ...foldersAbove(folder)];
}

/** Those that share the most folders with `file`. */
export function nearest<T extends { readonly file: string }>(all: readonly T[], file: string): T[] {
  for (const folder of foldersAbove(file)) {
    const below = all.filter((one) => one.file.startsWith(`${folder}/`));
    if (below.length > 0) return below;
  }
  return [...all];
}

function regularText(path: string, onRefusal?: (why: string) => void): string | null {
  try {
    const found = statSync(path);
    if (found.size > inputLimits.fileBytes) throw new Error(tooLarge);
    return found.isFile() ? decodeText(readFileSync(path)) : null;
  } catch (error) {
    if (existsSync(path)) onRefusal?.(describeError(error));
    return null;
  }
}

function entriesOf(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}
