/** The values of a release that only production has: which of them matter, and what fills the rest. */

import { assignments, type ChartValues } from '../../kube/helm/chart-values.ts';
import {
  keyOfPath,
  leavesOf,
  mapTexts,
  parseValues,
  pathOfKey,
} from '../../kube/helm/values-tree.ts';
import { UsageError } from '../../model/errors.ts';
import { asMap, fieldAt, isMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { readYamlOrEmpty } from '../../platform/input-text.ts';
import { withoutUnreadFields } from '../render/unread-fields.ts';
import { markerPattern, type Unknown, unknownsIn } from './declared-release.ts';

/** A value with a part that is not known. */
export interface UnknownValue {
  /** In `--set` syntax. If the unknown part is in a key, this names the enclosing map. */
  readonly key: string;
  readonly path: YamlPath;
  readonly isInKey: boolean;
  readonly unknown: Unknown;
}

/** What stands in a gap. `undefined` leaves the value out, so that the chart's default applies. */
type Filler = string | number | boolean | null | undefined;

const placeholder = 'rkc-placeholder';
/** A template may print a value, test it, or count with it, and a schema may allow only one type. */
const fillers: readonly Filler[] = [placeholder, null, undefined, 7, true, 'rkc-other.invalid'];

/** Whether the user's own values and assignments replace what is at a path. */
export async function overridesOf(chart: ChartValues): Promise<(path: YamlPath) => boolean> {
  const keys = [chart.set, chart.setString, chart.setFile]
    .flatMap((texts) => assignments(texts))
    .map(({ key }) => pathOfKey(key) ?? []);
  const texts = await Promise.all((chart.values ?? []).map(readYamlOrEmpty));
  const files = texts.map((text) => parseValues(text) ?? {});
  const isReplaced = (values: JsonMap, path: YamlPath) =>
    path.some((_, index) => {
      const value = fieldAt(values, path.slice(0, index + 1));
      return value !== undefined && (!isMap(value) || index === path.length - 1);
    });
  return (path) =>
    keys.some((key) => key.length > 0 && key.every((step, index) => step === path[index])) ||
    files.some((values) => isReplaced(values, path));
}

export function gapsIn(values: JsonMap, unknowns: readonly Unknown[]): UnknownValue[] {
  const gaps: UnknownValue[] = [];
  mapTexts(values, (text, path, isInKey) => {
    const [unknown] = unknownsIn(text, unknowns);
    const own = isInKey ? path.slice(0, -1) : path;
    const isBelowGap = own.some((step) => unknownsIn(String(step), unknowns).length > 0);
    if (unknown && !isBelowGap) gaps.push({ key: keyOfPath(own), path: own, isInKey, unknown });
    return text;
  });
  return gaps;
}

/** The values without markers. `fillerAt` gets the key of each gap. */
export function fillUnknownValues(
  values: JsonMap,
  fillerAt: (key: string) => Filler = () => placeholder,
) {
  const isMarker = (text: string) => text !== '' && text.replace(markerPattern, '') === '';
  const result = mapTexts(values, (text, path, isKey) => {
    if (text.search(markerPattern) < 0) return text;
    const filler = fillerAt(keyOfPath(isKey ? path.slice(0, -1) : path));
    if (!isKey && isMarker(text)) return filler;
    return text.replaceAll(markerPattern, String(filler ?? (isKey ? placeholder : '')));
  });
  return asMap(JSON.parse(JSON.stringify(result)));
}

/** Renders the chart with these values, and gives Redis's objects. */
type Trial = (values: JsonMap) => Promise<readonly KubeObject[]>;

/**
 * Renders the chart with different fillers in the gaps, and compares Redis's objects.
 * @returns the gaps that change them, and values for a run if none does
 * @throws UsageError when the chart accepts no filler
 */
export async function tryGaps(
  values: JsonMap,
  gaps: readonly UnknownValue[],
  trial: Trial,
): Promise<{ readonly reaching: readonly UnknownValue[]; readonly values: JsonMap }> {
  let firstError: unknown;
  const attempt = (fillerAt: (key: string) => Filler) =>
    trial(fillUnknownValues(values, fillerAt)).then(fieldsOf, (error: unknown) => {
      if (!(error instanceof UsageError)) throw error;
      firstError ??= error;
      return null;
    });
  for (const base of fillers) {
    const fields = await attempt(() => base);
    if (fields === null) continue;
    // Generated passwords and certificates differ between any two renderings.
    const random = new Set(differences(fields, (await attempt(() => base)) ?? fields));
    const search = async (some: readonly UnknownValue[]): Promise<readonly UnknownValue[]> => {
      const keys = new Set(some.map(({ key }) => key));
      let compared = 0;
      let mustSplit = false;
      let differs = false;
      for (const other of fillers.filter((one) => one !== base)) {
        const changed = await attempt((key) => (keys.has(key) ? other : base));
        // One required value keeps all the others from being tried empty.
        if (changed === null) mustSplit ||= other === null;
        else compared++;
        differs = changed !== null && differences(fields, changed, random).length > 0;
        if (differs) break;
      }
      if (some.length === 1) return differs || compared === 0 ? some : [];
      if (!differs && !mustSplit && compared > 0) return [];
      const half = some.length >> 1;
      const found = [...(await search(some.slice(0, half))), ...(await search(some.slice(half)))];
      return found.length === 0 && differs ? some : found;
    };
    return { reaching: await search(gaps), values: fillUnknownValues(values, () => base) };
  }
  throw firstError;
}

/** A checksum of the application's settings only restarts the pods. */
function fieldsOf(objects: readonly KubeObject[]): ReadonlyMap<string, unknown> {
  const isChecksum = (path: YamlPath) =>
    path.at(-2) === 'annotations' && /checksum|hash/i.test(String(path.at(-1)));
  const leaves = leavesOf(withoutUnreadFields(objects)).filter(([path]) => !isChecksum(path));
  return new Map(leaves.map(([path, value]) => [JSON.stringify(path), value]));
}

/** A field in `random` differs only if it shows a placeholder, as text or as base64. */
function differences(
  a: ReadonlyMap<string, unknown>,
  b: ReadonlyMap<string, unknown>,
  random: ReadonlySet<string> = new Set(),
): string[] {
  const showsPlaceholder = (text: string) =>
    `${text}${Buffer.from(text, 'base64')}`.includes(placeholder);
  return [...new Set([...a.keys(), ...b.keys()])].filter(
    (field) =>
      a.get(field) !== b.get(field) &&
      (!random.has(field) || showsPlaceholder(String(a.get(field)))),
  );
}
