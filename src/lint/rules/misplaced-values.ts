/** Finds the supplied values that a chart ignores, because it has their key at another level. */

import { isDeepStrictEqual } from 'node:util';
import { chartContent, defaultsIn, subchartFiles } from '../../kube/helm/chart-content.ts';
import { assignments, replaces } from '../../kube/helm/chart-values.ts';
import { type ChartOrigin, chartOriginOf, objectName } from '../../kube/manifest-source.ts';
import { asMap, fieldAt, isMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { RenderedChart } from '../../source/render/chart.ts';
import type { LintFinding } from '../result.ts';

export const misplacedValueRule = {
  id: 'value-misplaced',
  severity: 'warning',
  description: 'a supplied value changes no rendering, and the chart has its key at another level',
  fix: { summary: 'Move the value to the level at which the chart reads it, or remove it' },
  confirm: 'helm show values CHART',
  of: 'chart',
} as const;

type Path = readonly string[];

interface Suspect {
  readonly name: string;
  /** The names under which the chart has the same key. */
  readonly meant: readonly string[];
}

const maxNamesShown = 3;

/** Renders the chart only for a suspect value. `server` is a server's workload from that chart. */
export async function misplacedValues(
  chart: RenderedChart,
  server: KubeObject,
): Promise<readonly LintFinding[]> {
  const origin = chartOriginOf(server);
  if (!origin) return [];
  const { id, severity, fix, confirm } = misplacedValueRule;
  const first = byName((chart.whole ?? chart).objects);
  const findings: LintFinding[] = [];
  for (const { name, meant } of suspectsOf(origin)) {
    if (await changesRendering(origin, name, first)) continue;
    findings.push({
      id,
      severity,
      message: `the value ${name} changes nothing that the chart renders; the chart has ${meant.slice(0, maxNamesShown).join(', ')}`,
      fix: {
        ...fix,
        place: { object: objectName(server), ...origin.valuesFile(name), value: name },
      },
      confirm,
    });
  }
  return findings;
}

function suspectsOf({ release, template, values }: ChartOrigin): readonly Suspect[] {
  const files = chartContent(release.chart);
  const own = defaultsIn(files);
  const supplied = [...values.keys()]
    .filter((name) => /^[\w.-]+$/.test(name) && !/^(global|tags)\b/.test(name))
    .map((name) => name.split('.'))
    .filter((path) => fieldAt(own, path) === undefined);
  if (supplied.length === 0) return [];
  // Helm names a subchart's template after its key: shop/charts/redis/templates/master.yaml.
  const [, subchart] = /^[^/]+\/charts\/([^/]+)\//.exec(template) ?? [];
  const inner = subchart ? subchartFiles(files, subchart) : new Map();
  const ofSubchart = subchart ? { [subchart]: defaultsIn(inner) } : {};
  const defaultAt = (path: Path) =>
    [fieldAt(ofSubchart, path), fieldAt(own, path)].find((one) => one !== undefined);
  const keysAt = (path: Path) =>
    Object.keys({ ...asMap(fieldAt(own, path)), ...asMap(fieldAt(ofSubchart, path)) });
  const suspects = new Map<string, Suspect>();
  for (const path of supplied) {
    const at = path.findIndex((_, index) => defaultAt(path.slice(0, index + 1)) === undefined);
    const [parent, rest] = [path.slice(0, at), path.slice(at)];
    // An empty default takes any key, and a map is judged by what is in it.
    if (at < 0 || keysAt(parent).length === 0 || isMap(values.get(path.join('.')))) continue;
    const name = path.slice(0, at + 1).join('.');
    // Values for a subchart stand below its name, which the chart on its own does not read.
    if (at === 0 && template.startsWith(`${name}/`) && defaultAt(rest.slice(1, 2)) !== undefined) {
      suspects.set(name, { name, meant: rest.slice(1, 2) });
      continue;
    }
    const levels = [
      ...parent.map((_, index) => parent.slice(0, index)).reverse(),
      ...keysAt(parent).map((key) => [...parent, key]),
    ].filter((level) => !subchart || [level, parent].some(([key]) => key === subchart));
    const fitting = levels.filter(
      (level) =>
        defaultAt([...level, ...rest.slice(0, 2)]) !== undefined ||
        isDeepStrictEqual(defaultAt([...level, ...rest.slice(0, 1)]), {}),
    );
    // A key such as `enabled` is in many places, and means something else in each.
    if (fitting.length === 0 || (rest.length === 1 && fitting.length > 1)) continue;
    suspects.set(name, { name, meant: fitting.map((level) => [...level, rest[0]].join('.')) });
  }
  if (suspects.size === 0) return [];
  // A template may read a value only while a feature is on.
  const isNamedIn = (chart: typeof files, name: string): boolean => {
    const pattern = new RegExp(`(Values\\.|condition:.*\\b)${name}(?![\\w-])`);
    return [...chart].some(
      ([path, read]) => !/^(charts\/|values\.yaml)/.test(path) && pattern.test(read().toString()),
    );
  };
  const isNamed = (name: string): boolean => {
    const local = name.startsWith(`${subchart}.`) ? name.slice(`${subchart}.`.length) : null;
    return isNamedIn(files, name) || (local !== null && isNamedIn(inner, local));
  };
  // Helm applies --set-string and --set-file last, so no trial rendering can override their values.
  const last = assignments([
    ...(release.values.setString ?? []),
    ...(release.values.setFile ?? []),
  ]);
  return [...suspects.values()].filter(
    ({ name }) =>
      !isNamed(name) && !last.some(({ key }) => replaces(name, key)) && isOfReadChart(name),
  );

  /** The defaults of other subcharts are not read, so their keys only seem unknown. */
  function isOfReadChart(name: string): boolean {
    const [key = '', next = ''] = name.split('.');
    return (key === subchart ? subchartFiles(inner, next) : subchartFiles(files, key)).size === 0;
  }
}

async function changesRendering(
  { renderWith }: ChartOrigin,
  name: string,
  first: JsonMap,
): Promise<boolean> {
  const without = await renderWith({ [name]: null });
  if (without === null) return true;
  if (isDeepStrictEqual(byName(without), first)) return false;
  const again = await renderWith({});
  return again === null || differs(first, byName(again), byName(without));
}

/** What differs between two renderings of the same values is random, as a generated password is. */
function differs(first: unknown, again: unknown, changed: unknown): boolean {
  if (isDeepStrictEqual(again, changed)) return false;
  if (typeof first === 'string' && typeof again === 'string') return first === again;
  if (![again, changed].every((one) => typeof one === 'object' && one !== null)) return true;
  return Object.keys({ ...Object(again), ...Object(changed) }).some((key) =>
    differs(Object(first)[key], Object(again)[key], Object(changed)[key]),
  );
}

function byName(objects: readonly KubeObject[]): JsonMap {
  return Object.fromEntries(objects.map((object) => [objectName(object), object]));
}
