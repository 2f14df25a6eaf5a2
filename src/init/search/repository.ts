import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { kustomizationNames } from '../../kube/kustomize/words.ts';
import { parseManifests, throwParseError } from '../../kube/manifest-text.ts';
import { imagesOf } from '../../kube/pod-template.ts';
import { UsageError } from '../../model/errors.ts';
import { asMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { parseYaml } from '../../model/yaml/document.ts';
import { encodingOf } from '../../platform/input-text.ts';

const manifestStart = /^(apiVersion *:| {0,4}\{? *"apiVersion" *:)/m;
/** An action of a Go template where YAML expects a key or a value. */
const templateAction = /(^|[:-] )[ \t]*\{\{/m;
/** What SOPS adds to a file, and what only kustomize or Flux reads. */
const otherFormat = /^(sops *:|\s*"sops" *:|apiVersion *: *["']?kustomize\.)/m;
export const archiveFile = /\.(tgz|tar\.gz)$/i;
export const valuesFile = /(^|[/._-])values([._-][^/]*)?\.ya?ml$/i;

/**
 * The listed files of a repository, by their paths from its root. Each is read once. No other path
 * is ever opened, so no reference leads outside.
 */
export class Repository {
  readonly root: string;
  readonly files: readonly string[];
  /** Why a file that looks like a manifest is none: `FILE:LINE:COLUMN: …`. */
  readonly errors = new Map<string, string>();
  /** Why a kustomization, a chart's file or possible values cannot be parsed, in the same form. */
  readonly settingsErrors = new Map<string, string>();
  readonly #listed: ReadonlySet<string>;
  readonly #below = new Map<string, string[]>();
  readonly #texts: Map<string, string>;
  readonly #documents = new Map<string, readonly JsonMap[]>();
  readonly #objects = new Map<string, readonly KubeObject[] | null>();

  /** @param texts those of the listed files that are not on disk */
  constructor(root: string, files: readonly string[], texts?: ReadonlyMap<string, string>) {
    this.#texts = new Map(texts);
    this.root = root;
    this.files = files;
    this.#listed = new Set(files);
    for (const file of files) {
      for (const folder of foldersAbove(file)) addTo(this.#below, folder, file);
    }
  }

  has(file: string): boolean {
    return this.#listed.has(file);
  }

  /** The files in a folder and its subfolders. */
  filesBelow(folder: string): readonly string[] {
    return this.#below.get(folder) ?? [];
  }

  /** Empty for an archive, and for a file that is not listed. */
  text(file: string): string {
    if (!this.has(file) || archiveFile.test(file)) return '';
    let text = this.#texts.get(file);
    if (text === undefined) {
      const bytes = readFileSync(join(this.root, file));
      text = new TextDecoder(encodingOf(bytes)).decode(bytes);
      this.#texts.set(file, text);
    }
    return text;
  }

  /** The first document, which is all that Helm and kustomize read of their own files. */
  map(file: string): JsonMap {
    return this.documents(file)[0] ?? {};
  }

  /** None for a file that cannot be parsed, which `settingsErrors` then has. */
  documents(file: string): readonly JsonMap[] {
    const documents = this.#documents.get(file) ?? this.#parseDocuments(file);
    this.#documents.set(file, documents);
    return documents;
  }

  #parseDocuments(file: string): readonly JsonMap[] {
    const text = this.text(file);
    const isSettings = valuesFile.test(file) || kustomizationNames.includes(posix.basename(file));
    const documents = unlessInvalid(
      () => parseYaml(text, file, 'kubernetes'),
      ({ message }) => {
        // The search also tries other programs' templates as values.
        if (isSettings || !templateAction.test(text)) this.settingsErrors.set(file, message);
      },
    );
    return (documents ?? []).map(({ value }) => asMap(value));
  }

  /** Null for a file that is not a valid manifest. */
  objects(file: string): readonly KubeObject[] | null {
    if (!this.#objects.has(file)) this.#objects.set(file, this.#parse(file));
    return this.#objects.get(file) ?? null;
  }

  #parse(file: string): readonly KubeObject[] | null {
    const text = this.text(file);
    if (!text.includes('apiVersion')) return null;
    return unlessInvalid(
      () => parseWithoutDefinitions(text, file),
      ({ kind, message }) => {
        const isManifest =
          manifestStart.test(text) && text.includes('metadata') && kind !== 'not-a-manifest';
        const isOther =
          templateAction.test(text) || otherFormat.test(text) || valuesFile.test(file);
        if (isManifest && !isOther) this.errors.set(file, message);
      },
    );
  }
}

/** Custom resource definitions are most of an install file, and say nothing about its servers. */
export function parseWithoutDefinitions(text: string, file: string): KubeObject[] {
  const documents = text
    .split(/^(?=---)/m)
    .map((document) =>
      /^kind: CustomResourceDefinition\s*$/m.test(document)
        ? document.replaceAll(/.+/g, '')
        : document,
    );
  return withoutMalformed(parseManifests(documents.join(''), file, 'lenient'));
}

/**
 * A malformed object is left out with the rest of the application.
 * @throws UsageError for one that may be a part of Redis, and when there is no other
 */
function withoutMalformed(objects: readonly KubeObject[]): KubeObject[] {
  const isWellFormed = (one: KubeObject) => unlessInvalid(() => throwParseError(one)) !== null;
  const kept = objects.filter(isWellFormed);
  for (const one of objects) {
    const names = [one.metadata.name, ...imagesOf(one)];
    if (kept.length === 0 || names.some((name) => /redis|valkey/i.test(name))) throwParseError(one);
  }
  return kept;
}

export function unlessInvalid<T>(load: () => T, onInvalid?: (error: UsageError) => void): T | null {
  try {
    return load();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    onInvalid?.(error);
    return null;
  }
}

/** The nearest first, and the root last. */
export function foldersAbove(path: string): string[] {
  const parts = path.split('/');
  return parts.map((_, index) => parts.slice(0, -index - 1).join('/') || '.');
}

/** The path that a file in `folder` refers to; null when it is outside the repository. */
export function pathFrom(folder: string, reference: string): string | null {
  const path = posix.join(folder, reference).replace(/\/$/, '');
  return posix.isAbsolute(reference) || path.split('/')[0] === '..' ? null : path;
}

export function addTo<T>(lists: Map<string, T[]>, key: string, item: T): void {
  const list = lists.get(key);
  if (list) list.push(item);
  else lists.set(key, [item]);
}
