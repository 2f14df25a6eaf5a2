/** What the live objects must show once one version of the files has replaced the other. */
import { hookEvents, isRewrittenHook } from '../../kube/helm/chart-hooks.ts';
import { withoutHash } from '../../kube/kustomize/words.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { argoHookTypes } from '../../kube/sync-annotations.ts';
import { asMap, asText, isMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { fieldOf, idOf } from '../side-effects.ts';

/** A claim about one field of a live object. */
export interface Probe {
  readonly object: KubeObject;
  /** kubectl's JSONPath, without the braces. */
  readonly path: string;
  readonly relation: 'has' | 'lacks';
  /** Each is a run of whole words. Without any, `has` asks only for some value. */
  readonly phrases: readonly string[];
}

export interface Evidence {
  readonly probes: readonly Probe[];
  /** The changed fields that no probe can cover without quoting a secret. */
  readonly unchecked: readonly string[];
}

/** What a probe may quote. */
export interface Quoting {
  /** The fields that differ at each rendering, as `fieldOf` names them. */
  readonly random: ReadonlySet<string>;
  /** The directives that the patch sets, such as `appendonly yes`. They hold no secret. */
  readonly directives: readonly string[];
  isQuotable(text: string): boolean;
}

interface Field {
  /** The keys of the path, without list items. */
  readonly keys: readonly string[];
  /** Several, if the path leads through a list whose items have no names. */
  readonly texts: readonly string[];
  readonly isNumber: boolean;
}

/**
 * Probes only the fields that differ, because production may have other values for the remaining
 * fields.
 */
export function evidenceOf(
  from: readonly KubeObject[],
  to: readonly KubeObject[],
  quoting: Quoting,
): Evidence {
  const probes: Probe[] = [];
  const unchecked: string[] = [];
  for (const object of to.filter(outlivesDeployment)) {
    const old = from.find(
      (other) =>
        idOf(other) === idOf(object) && other.metadata.namespace === object.metadata.namespace,
    );
    // A generated name has a hash of the content, which may differ in production.
    const isRenamed = old && old.metadata.name !== object.metadata.name;
    const hasOwnName = !quoting.random.has(fieldOf({ object, path: [] }));
    if (!old ? hasOwnName : old.kind !== object.kind)
      probes.push({ object, path: '.metadata.name', relation: 'has', phrases: [] });
    if (!old) continue;
    const [before, after] = [fieldsOf(old), fieldsOf(object)];
    for (const [path, { keys }] of new Map([...before, ...after])) {
      const [was, now] = [before.get(path), after.get(path)];
      if (comparable(was) === comparable(now)) continue;
      const isRandom = quoting.random.has(fieldOf({ object, path: keys }));
      const claim =
        isRandom || object.kind === 'Secret'
          ? claimByDirectives(was, now, quoting.directives)
          : claimByText(was, now, quoting);
      if (claim && !(isRenamed && object.kind === 'Secret'))
        probes.push({ object, path, ...claim });
      else if (!isRandom && now) unchecked.push(`${keys.join('.')} of ${objectName(object)}`);
    }
  }
  return { probes, unchecked: [...new Set(unchecked)] };
}

function outlivesDeployment(object: KubeObject): boolean {
  const isHook = hookEvents(object).length > 0 || argoHookTypes(object).length > 0;
  return object.kind !== 'Job' && (!isHook || isRewrittenHook(object));
}

type Claim = Pick<Probe, 'relation' | 'phrases'>;

const anyValue: Claim = { relation: 'has', phrases: [] };

function claimByText(
  was: Field | undefined,
  now: Field | undefined,
  { isQuotable }: Quoting,
): Claim | null {
  const phrases = (field: Field | undefined): string[] =>
    (field?.texts ?? [])
      .flatMap((text) => text.split(/\n| (?=--\w)/))
      .map(oneLine)
      // If a phrase cannot be quoted (`--requirepass hunter2`), keep the flag, which may still
      // distinguish the versions.
      .map((phrase) => (isQuotable(phrase) ? phrase : (phrase.split(' ')[0] ?? '')))
      .filter((phrase) => /^[^#]/.test(phrase) && isQuotable(phrase));
  // The API server respells quantities, and fills a removed number with a default that may be the same.
  const isQuantity = now?.keys.some((key) => key === 'resources' || key === 'sizeLimit');
  return (
    firstClaim(
      isQuantity ? [] : phrases(now),
      !now && was?.isNumber ? [] : phrases(was),
      was,
      now,
    ) ?? (was ? null : anyValue)
  );
}

function claimByDirectives(
  was: Field | undefined,
  now: Field | undefined,
  directives: readonly string[],
): Claim | null {
  return firstClaim(directives, directives, was, now) ?? (was ? null : anyValue);
}

/**
 * A claim about the `added` phrases unique to the new text, or else the `removed` phrases unique to
 * the old text.
 */
function firstClaim(
  added: readonly string[],
  removed: readonly string[],
  was: Field | undefined,
  now: Field | undefined,
): Claim | null {
  const [old, next] = [activeText(was), activeText(now)];
  const onlyIn = (phrases: readonly string[], text: string, other: string): string[] => [
    ...new Set(
      phrases.filter((words) => text.includes(` ${words} `) && !other.includes(` ${words} `)),
    ),
  ];
  const [gained, lost] = [onlyIn(added, next, old), onlyIn(removed, old, next)];
  if (gained.length > 0) return { relation: 'has', phrases: gained };
  return lost.length > 0 ? { relation: 'lacks', phrases: lost } : null;
}

/** The text as the shell function `live` reads it: without comment lines, on one line. */
function activeText(field: Field | undefined): string {
  return ` ${oneLine((field?.texts ?? []).join(' ').replaceAll(/^[ \t]*#.*/gm, ''))} `;
}

function oneLine(text: string): string {
  return text.replaceAll(/[ \t\r\n]+/g, ' ').trim();
}

function comparable(field: Field | undefined): string {
  return activeText(field && { ...field, texts: field.texts.map(withoutHash) });
}

/** The object's values by their JSONPath. Deployment tools add to its metadata, so that is left out. */
function fieldsOf(object: KubeObject): ReadonlyMap<string, Field> {
  const fields = new Map<string, Field>();
  const add = (path: string, keys: readonly string[], text: string, isNumber = false): void => {
    fields.set(path, { keys, texts: [...(fields.get(path)?.texts ?? []), text], isNumber });
  };
  const visit = (value: unknown, path: string, keys: readonly string[]): void => {
    if (Array.isArray(value)) {
      if (value.some(isMap)) for (const item of value) visit(item, path + selectorOf(item), keys);
      else if (value.length > 0) add(`${path}[*]`, keys, value.join(' '));
    } else if (isMap(value)) {
      // Annotations hold checksums and dates.
      for (const [key, inner] of Object.entries(value))
        if (key !== 'annotations') visit(inner, path + stepTo(key), [...keys, key]);
      // The API server drops most fields that are false, 0 or empty.
    } else if (value) add(path, keys, String(value), typeof value === 'number');
  };
  const { apiVersion, kind, metadata, status, ...content } = object;
  if (kind !== 'Secret') visit(content, '', []);
  else
    for (const part of ['data', 'stringData'])
      for (const [key, value] of Object.entries(asMap(object[part]))) {
        const text = Buffer.from(String(value), part === 'data' ? 'base64' : 'utf8').toString();
        add(`.data${stepTo(key)}`, [part, key], text);
      }
  return fields;
}

function stepTo(key: string): string {
  return `.${key.replaceAll('.', String.raw`\.`)}`;
}

/** Production may have more items in a list, so an index would not do. */
function selectorOf(item: unknown): string {
  for (const keys of [['mountPath'], ['name'], ['metadata', 'name']]) {
    const name = asText(valueAt(item, keys));
    if (name) return `[?(@.${keys.join('.')}==${JSON.stringify(name)})]`;
  }
  return '[*]';
}
