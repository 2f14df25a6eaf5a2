import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, sep } from 'node:path';
import type { CauseId } from '../checker/causes/catalogue.ts';
import { placeOf } from '../kube/place.ts';
import { asList, asMap, canonicalJson, fieldAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Plan } from '../model/plan.ts';
import type { Finding } from '../model/verdict/finding.ts';
import type { PatchReport } from '../model/verdict/fix.ts';
import type { Redact } from '../redact/redact.ts';
import { serversUnderTest } from '../source/places.ts';
import type { Setup } from '../source/setup.ts';
import { unifiedDiff } from './diff.ts';
import type { Edit } from './edits.ts';
import { patchRules } from './rules.ts';
import { documentsOf, editYaml, type YamlEdit } from './yaml-edit.ts';

export interface Patch {
  readonly report: PatchReport;
  /** The content of fix.patch. */
  readonly diff: string;
  /** The patched text of each file, by its path as the user gave it. It may contain secrets. */
  readonly texts: ReadonlyMap<string, string>;
}

/** For each file its text as it is, and after each edit. */
type Versions = ReadonlyMap<string, readonly string[]>;

/**
 * The patch for the causes of the failed checks; null when none has a certain correction. It only
 * reads the user's files.
 */
export function patchFor(
  { plan, setup, redact }: { readonly plan: Plan; readonly setup: Setup; readonly redact: Redact },
  checks: readonly Finding[],
): Patch | null {
  // After steps or an upgrade, the servers that failed are not those of the manifests.
  if (plan.setup.manifests === null || plan.setup.steps || setup.upgrade || setup.existing)
    return null;
  const failed = checks.filter(({ verdict, expectedRed }) => verdict === 'fail' && !expectedRed);
  const servers = serversUnderTest(setup);
  const changes: PatchReport['changes'][number][] = [];
  const done = new Set<string>();
  /** Causes with an edit in the patch, and causes with one that cannot be made. */
  const [corrected, withheld] = [new Set<string>(), new Set<string>()];
  let versions: Versions = new Map();
  for (const cause of new Set(failed.flatMap((finding) => finding.cause?.id ?? []))) {
    for (const rule of patchRules[cause as CauseId] ?? []) {
      const found = servers.flatMap((one) => rule(one, { plan, setup, servers }) ?? []);
      // Servers may share a ConfigMap, and causes a rule.
      const edits = new Map(found.flatMap((one) => one.edits).map((edit) => [keyOf(edit), edit]));
      const fresh = [...edits].flatMap(([key, edit]) => (done.has(key) ? [] : edit));
      const next = fresh.reduce<Versions | null>(withEdit, versions);
      if (edits.size === 0) continue;
      const isMade = next !== null && diffOf(next, redact) !== null;
      (isMade ? corrected : withheld).add(cause);
      if (!isMade || fresh.length === 0) continue;
      versions = next;
      for (const key of edits.keys()) done.add(key);
      for (const summary of new Set(found.map((one) => one.summary)))
        changes.push({ cause, summary });
    }
  }
  const made = changes.length > 0 ? diffOf(versions, redact) : null;
  if (made === null) return null;
  const texts = new Map([...versions].map(([file, all]) => [file, all.at(-1) ?? '']));
  const left = failed
    .filter(({ cause }) => !cause || !corrected.has(cause.id) || withheld.has(cause.id))
    .map(({ id, cause }) => ({ check: id, ...(cause && { cause: cause.id }) }));
  const notAddressed = [...new Map(left.map((one) => [canonicalJson(one), one])).values()];
  const report = { file: 'fix.patch', files: made.files, diff: made.diff, changes, notAddressed };
  return { report, diff: made.diff, texts };
}

function keyOf({ origin: { object, ...place }, ...edit }: Edit): string {
  return canonicalJson([object.kind, object.metadata.name, place, edit]);
}

function withEdit(versions: Versions | null, edit: Edit): Versions | null {
  const { object, path } = edit.origin;
  const { file, line } = placeOf(object);
  if (versions === null || file === undefined || line === undefined) return null;
  const [original = readText(file), ...later] = versions.get(file) ?? [];
  if (original === null || object.kind === 'Secret') return null;
  // The file may have changed during the run.
  const [loaded, onDisk] = [object, locate(original, object)?.value].map((one) =>
    canonicalJson(fieldAt(one, path) ?? null),
  );
  const text = later.at(-1) ?? original;
  const now = locate(text, object);
  const step = now && loaded === onDisk ? valueAfter(edit, fieldAt(now.value, path)) : null;
  const edited =
    now && step && editYaml(text, { ...step, ...now.at, path: [...now.at.path, ...step.path] });
  return edited ? new Map(versions).set(file, [original, ...later, edited]) : null;
}

function valueAfter(edit: Edit, old: unknown): Omit<YamlEdit, 'document'> | null {
  const { path, line = 0 } = edit.origin;
  switch (edit.kind) {
    case 'set':
      return { path, value: edit.value };
    case 'remove':
      return { path, value: undefined };
    case 'append':
      return Array.isArray(old)
        ? { path: [...path, old.length], value: edit.item }
        : { path, value: [edit.item] };
    case 'line': {
      const lines = String(old).split('\n');
      if (lines[line] !== edit.from) return null;
      return { path, value: lines.toSpliced(line, 1, ...edit.to).join('\n') };
    }
  }
}

/** The only document or item of a List that is this object. */
function locate(text: string, { kind, metadata }: KubeObject) {
  const [found, another] = (documentsOf(text) ?? [])
    .flatMap((value, document) => [
      { value, at: { document, path: [] } },
      ...asList(asMap(value).items).map((item, index) => ({
        value: item,
        at: { document, path: ['items', index] },
      })),
    ])
    .filter(({ value }) => asMap(value).kind === kind)
    .filter(({ value }) => fieldAt(value, ['metadata', 'name']) === metadata.name);
  return another ? null : (found ?? null);
}

/** Null for a file that is gone, or that git would not patch as text. */
function readText(file: string): string | null {
  try {
    const bytes = readFileSync(file);
    return isUtf8(bytes) && !bytes.includes(0) ? bytes.toString('utf8') : null;
  } catch {
    return null;
  }
}

function diffOf(versions: Versions, redact: Redact) {
  const roots = new Set<string>();
  const files: string[] = [];
  let diff = '';
  for (const [file, texts] of versions) {
    // Git does not patch through a symbolic link.
    const real = realpathSync(file);
    const root = repositoryOf(dirname(real)) ?? realpathSync('.');
    const path = relative(root, real).replaceAll(sep, '/');
    const part = unifiedDiff(path, [texts[0] ?? '', texts.at(-1) ?? ''], redact);
    if (part === null || roots.add(root).size > 1 || path.startsWith('../') || isAbsolute(path))
      return null;
    files.push(path);
    diff += part;
  }
  return { files, diff };
}

function repositoryOf(folder: string): string | null {
  if (existsSync(join(folder, '.git'))) return folder;
  return dirname(folder) === folder ? null : repositoryOf(dirname(folder));
}
