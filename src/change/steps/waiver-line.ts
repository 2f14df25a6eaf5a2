/** Tells the user which line accepts a change, and where it goes. */

import {
  annotationPaths,
  entriesAt,
  type IgnoreEntry,
  ignoreAnnotation,
  ignoreLine,
  reasonPlaceholder,
} from '../../kube/ignore-annotation.ts';
import { type ChartOrigin, chartOriginOf, objectName } from '../../kube/manifest-source.ts';
import { annotationSpot, placeOf } from '../../kube/place.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { isComparison, serverRules } from '../../lint/catalogue.ts';
import type { LintFinding, LintResult } from '../../lint/result.ts';
import { asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { type Place, yaml } from '../../model/verdict/fix.ts';
import { owningChart } from '../../patch/writers/values/names.ts';
import { placeText } from '../../report/text/fix-text.ts';
import { allObjects } from '../../source/select/left-out.ts';
import type { Source } from '../../source/source.ts';
import { idsOf } from '../../trials/trial.ts';
import type { Change, Side } from '../change.ts';
import type { ChangeRun, UnblockingAdvice } from '../result.ts';
import { entriesFor, entriesOfPlan } from './waivers.ts';

interface Blocking {
  readonly findings: readonly Finding[];
  readonly violations: readonly Finding[];
  readonly stage: ChangeRun['stage'];
  readonly isBlamed: boolean;
}

/** The way through for the failures of a run. */
export async function waysAfter(
  { findings, violations, stage, isBlamed }: Blocking,
  { head, base }: Change,
  result: LintResult | undefined,
): Promise<readonly UnblockingAdvice[]> {
  const unwaivable = idsOf(findings.filter((one) => violations.includes(one)));
  if (unwaivable !== '' || 'error' in head || !result) {
    const why = unwaivable && `A consistency violation (${unwaivable}) cannot be waived. `;
    return [
      {
        text: `${why}Apply the fix that the report names, or split the change into steps that each pass.`,
      },
    ];
  }
  const rules =
    stage === 'upgrade'
      ? predictingRules([...result.findings, ...result.suppressed], head.source)
      : [];
  return waiverLines(entriesFor(findings, rules, base), head, result, isBlamed);
}

/** The comparing rules that can explain a failure of the upgrade. A workload that is left out never ran. */
export function predictingRules(
  findings: readonly LintFinding[],
  { objects, leftOut = [] }: Source,
): readonly string[] {
  const deployed = objects.map(objectName);
  const absent = leftOut
    .filter(isWorkload)
    .map(objectName)
    .filter((name) => !deployed.includes(name));
  return findings
    .filter((one) => isComparison(one) && !absent.includes(one.fix.place.object))
    .map(({ id }) => id);
}

/** A rule's entry goes on each object that its findings name, and a check's on the servers. */
export async function waiverLines(
  entries: readonly IgnoreEntry[],
  head: Side,
  { findings, suppressed, servers }: LintResult,
  isBlamed: boolean,
): Promise<readonly UnblockingAdvice[]> {
  const objects = allObjects(head.source);
  const opening = isBlamed
    ? 'Fix the change. If you accept its effect, or have dealt with it in production,'
    : 'Cure this, or accept it for this change. To accept it,';
  const named = (name: string | undefined) => objects.find((one) => objectName(one) === name);
  const ofServers = named(servers[0]?.workload) ?? objects.find(isCustomResource) ?? objects[0];
  const holdersOf = ({ id, fix }: LintFinding) => {
    // Two namespaces may each have an object of that name.
    const namesakes = objects.filter((one) => objectName(one) === fix.place.object);
    const object = namesakes.find((one) => placeOf(one).file === fix.place.file) ?? namesakes[0];
    const of = serverRules.find((rule) => rule.id === id)?.of;
    if (!of || !object || !chartOriginOf(object) || podTemplatePath(object)) return [object];
    // Charts seldom have a value that annotates a ConfigMap, and the server's workload does as well.
    return servers
      .filter(({ kind }) => [kind, 'both'].includes(of))
      .map((one) => named(one.workload));
  };
  const placed = entries.flatMap((entry) => {
    const ofRule = [findings, suppressed]
      .map((some) => some.filter(({ id }) => id === entry.id))
      .find(({ length }) => length > 0);
    const holders = ofRule?.flatMap(holdersOf) ?? [ofServers];
    return holders.flatMap((object) => (object ? { object, entry } : []));
  });
  const ways: UnblockingAdvice[] = [];
  const forPlan: IgnoreEntry[] = [];
  const lead = () => (ways.length === 0 ? opening : 'Also');
  const withReason = (some: readonly IgnoreEntry[]) =>
    some.some(({ reason }) => reason !== null)
      ? `, with a new reason in place of ${reasonPlaceholder}`
      : '';
  for (const [object, own] of Map.groupBy(placed, (one) => one.object)) {
    const added = own.map(({ entry }) => entry);
    const spot = await waiverLocationOf(object);
    if (spot === null) {
      forPlan.push(...added);
      continue;
    }
    const { keys, path, place, note, where = place.object } = spot;
    const lines = [
      ...keys.map((key) => `${key}:`),
      ignoreLine([...entriesAt(object, path), ...added]),
    ];
    ways.push({
      text: `${lead()} set this in ${where === place.object ? placeText(place) : where}${withReason(added)}.${note}`,
      snippet: yaml(...lines.map((line, depth) => `${'  '.repeat(depth)}${line}`)),
      place,
    });
  }
  if (forPlan.length === 0) return ways;
  const text = `${lead()} set this in the plan file${withReason(forPlan)}. No value of the chart can carry the waiver.`;
  const line = ignoreLine([...entriesOfPlan(head), ...forPlan], 'acceptRegression');
  return [...ways, { text, snippet: yaml('assert:', `  ${line}`) }];
}

interface WaiverLocation {
  /** The keys above the line in the user's file. */
  readonly keys: readonly string[];
  /** Where the annotation then is in the object. */
  readonly path: readonly string[];
  readonly place: Place;
  readonly where?: string;
  readonly note: string;
}

/** Null where only a template of somebody else's chart could have the line. */
async function waiverLocationOf(object: KubeObject): Promise<WaiverLocation | null> {
  const [own = [], ...ofPods] = annotationPaths(object);
  const inObject = { ...annotationSpot(object), path: own, note: '' };
  const chart = chartOriginOf(object);
  if (chart === null) return inObject;
  const isEditable = chart.templateFile !== null;
  for (const path of isEditable ? [own] : [own, ...ofPods]) {
    const value = await valueThatAnnotates(chart, object, path);
    if (value === null) continue;
    // The last values file wins, and the chart's defaults may serve other releases too.
    const [last, setIn] = [chart.valuesFile(null), chart.valuesFile(value)];
    const place = {
      object: objectName(object),
      ...(setIn?.file === last?.file ? setIn : last),
      value,
    };
    const note = path === own ? '' : ' A new annotation of the pods restarts them.';
    return { keys: value.split('.'), path, place, note };
  }
  return isEditable ? inObject : null;
}

/** Each try is a run of Helm. */
const maxTries = 24;
const usualValues = ['annotations', 'commonAnnotations', 'podAnnotations', 'master.podAnnotations'];

/** The chart's value that puts the annotation at `path`, shown by rendering the chart with it. */
async function valueThatAnnotates(
  chart: ChartOrigin,
  object: KubeObject,
  path: readonly string[],
): Promise<string | null> {
  // `chart.values` lacks the defaults of a subchart.
  const { prefix, defaults, references } = owningChart(chart);
  const ofChart = [...references.own, ...references.shared, ...namesIn(defaults), ...usualValues];
  const names = [
    ...new Set([...chart.values.keys(), ...ofChart.map((name) => [...prefix, name].join('.'))]),
  ].filter((name) => /^[\w.-]*annotations$/i.test(name));
  // One rendering with all of them decides, unless the chart's schema refuses one.
  for (const tried of [names, ...names.slice(0, maxTries).map((name) => [name])]) {
    const rendered = await chart.renderWith(
      Object.fromEntries(tried.map((name) => [`${name}.${ignoreAnnotation}`, name])),
    );
    const same = rendered?.find((one) => objectName(one) === objectName(object));
    const found = same && tried.find((name) => name === valueAt(same, path));
    if (found || (same && tried === names)) return found ?? null;
  }
  return null;
}

function namesIn(values: unknown): readonly string[] {
  return Object.entries(asMap(values)).flatMap(([key, inner]) => [
    key,
    ...namesIn(inner).map((name) => `${key}.${name}`),
  ]);
}
