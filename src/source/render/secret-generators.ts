/**
 * Replaces the generators of Secrets that cannot run here by ones whose values are ciphertext, so
 * that kustomize still renames each Secret and its references. Any other generator stays, and stops
 * the build: it might make a policy or a quota.
 */

import { existsSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { dirname, relative, resolve } from 'node:path';
import { envFilesOf, keyedFile, parsed, textOf } from '../../kube/kustomize/pieces.ts';
import { isKsops, referencesOf } from '../../kube/kustomize/tree.ts';
import { absentValue, isCiphertext, otherKeys } from '../../kube/resolved/declared-secrets.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { asList, asMap, asText, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { confinedPath } from '../../platform/confined-path.ts';

/** New fields for kustomizations, by their real paths. */
export type Replacements = ReadonlyMap<string, JsonMap>;

/** @param root the repository's real root, outside of which nothing is read */
export async function replacedGenerators(root: string, folder: string): Promise<Replacements> {
  const replacements = new Map<string, JsonMap>();
  for await (const { file, path } of referencesOf(folder)) {
    if (file !== path) continue;
    const built = await realpath(folder);
    const pathOf = (name: unknown): string => resolve(dirname(file), String(name));
    const read: Read = (name) =>
      confinedPath(root, pathOf(name)) === null ? [] : documentsOf(textOf(pathOf(name)));
    const absent: Absent = (name) =>
      name.includes('://') || existsSync(pathOf(name)) ? null : relative(built, pathOf(name));
    const fields = withReplacements(documentsOf(textOf(file))[0] ?? {}, read, absent);
    if (fields !== null) replacements.set(file, fields);
  }
  return replacements;
}

/** The documents of a file that a kustomization names; none if it cannot be read. */
type Read = (name: unknown) => readonly JsonMap[];
/** The path of a missing file from the folder that is built; null for any other file. */
type Absent = (name: string) => string | null;

function documentsOf(text: string): readonly JsonMap[] {
  return parsed(text).map(({ value }) => asMap(value));
}

/** Null if there is nothing to replace. */
function withReplacements(fields: JsonMap, read: Read, absent: Absent): JsonMap | null {
  const plugins = asList(fields.generators).map((entry) => {
    const configs = String(entry).includes('\n') ? documentsOf(String(entry)) : read(entry);
    return { entry, made: everyOf(configs.map((config) => ksopsSecrets(config, read))) };
  });
  const own = asList(fields.secretGenerator).map(asMap);
  const all = [...own, ...plugins.flatMap(({ made }) => made ?? [])];
  const secretGenerator = all.map((entry) => withoutAbsentFiles(entry, absent));
  const generators = plugins.filter(({ made }) => made === null).map(({ entry }) => entry);
  const isSame =
    generators.length === plugins.length && own.every((entry) => secretGenerator.includes(entry));
  return isSame ? null : { ...fields, generators, secretGenerator };
}

/** The entries of all lists; null unless there are lists, and each is known. */
function everyOf(lists: readonly (readonly JsonMap[] | null)[]): readonly JsonMap[] | null {
  return lists.length === 0 || lists.includes(null) ? null : lists.flatMap((list) => list ?? []);
}

/** What KSOPS would make, as entries of `secretGenerator`; null unless that is only Secrets. */
function ksopsSecrets(config: JsonMap, read: Read): readonly JsonMap[] | null {
  if (!isKsops(config)) return null;
  const decrypted = asList(config.files).map((name) => everyOf(read(name).map(encryptedSecret)));
  const assembled = asList(config.secretFrom)
    .map(asMap)
    .map(({ metadata, type, files, binaryFiles, envs }) => [
      { ...entryFor(asMap(metadata), type), files: [files, binaryFiles].flatMap(asList), envs },
    ]);
  return everyOf([...decrypted, ...assembled]);
}

function encryptedSecret(document: JsonMap): readonly JsonMap[] | null {
  // SOPS may have encrypted the kind and the name too.
  const { name, namespace } = asMap(document.metadata);
  if (document.kind !== 'Secret' || !asText(name) || [name, namespace].some(isCiphertext))
    return null;
  const literals = [...textsByKey(document as KubeObject)].map(([key, text]) => {
    const written = asMap(document.data)[key];
    // kustomize removes one pair of quotes.
    return `${key}="${isCiphertext(written) ? written : text}"`;
  });
  return [{ ...entryFor(asMap(document.metadata), document.type), literals }];
}

/** A plugin's output says with annotations what an entry says with fields. */
function entryFor({ name, namespace, labels, annotations }: JsonMap, type: unknown): JsonMap {
  const option = (key: string): unknown => asMap(annotations)[`kustomize.config.k8s.io/${key}`];
  const options = { labels, disableNameSuffixHash: String(option('needs-hash')) !== 'true' };
  return { name, namespace, type, behavior: option('behavior'), options };
}

/** The entry itself if all its files exist. */
function withoutAbsentFiles(entry: JsonMap, absent: Absent): JsonMap {
  const files = asList(entry.files).map((given) => {
    const { key, name } = keyedFile(given);
    return { given, key, missing: absent(name) };
  });
  const envs = envFilesOf(entry);
  const missingEnvs = envs.flatMap((name) => absent(name) ?? []);
  const unknown = [
    ...files.flatMap(({ key, missing }) => (missing ? `${key}=${absentValue(missing)}` : [])),
    ...(missingEnvs.length > 0 ? [`${otherKeys}=${absentValue(missingEnvs.join(' and '))}`] : []),
  ];
  if (unknown.length === 0) return entry;
  return {
    ...entry,
    env: undefined,
    envs: envs.filter((name) => absent(name) === null),
    files: files.filter(({ missing }) => !missing).map(({ given }) => given),
    literals: [...asList(entry.literals), ...unknown],
  };
}
