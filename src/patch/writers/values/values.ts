/** Meets a goal with a chart's values. It ranks guesses by name; the engine renders and judges each. */

import { isDeepStrictEqual } from 'node:util';
import { assignments, replaces } from '../../../kube/helm/chart-values.ts';
import {
  assignedValue,
  keyOfPath,
  merged,
  parseValues,
  pathOfKey,
  withValue,
} from '../../../kube/helm/values-tree.ts';
import { type ChartOrigin, chartOriginOf, objectName } from '../../../kube/manifest-source.ts';
import { asList, asMap, canonicalJson, fieldAt, type JsonMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { replicasOf } from '../../../model/kube/workload.ts';
import { type Snippet, yaml } from '../../../model/verdict/fix.ts';
import { readYamlOrEmpty } from '../../../platform/input-text.ts';
import type { SpreadGoal } from '../../../remedy/goal.ts';
import type { Server } from '../../../source/server/server.ts';
import { alignment } from '../../alignment.ts';
import { limitsBudget } from '../../goals/placement.ts';
import { findCurrentServer, readGoal } from '../../goals/read-goal.ts';
import type { Candidate, Writer, WriterTask } from '../../ports.ts';
import { blockYaml } from '../../yaml-splices.ts';
import { appTemplateGuesses } from './app-template.ts';
import { editGuesses } from './edit-guesses.ts';
import {
  budgetGuesses,
  claimGuesses,
  constraintGuesses,
  presetGuesses,
  probeGuesses,
  statefulSetGuesses,
} from './feature-guesses.ts';
import {
  type Layer,
  layersOf,
  lineOf,
  placementsOf,
  spelledIn,
  textWith,
  withGuess,
  writtenIn,
} from './layers.ts';
import {
  type Assignment,
  type ChartNames,
  chartNames,
  type Guess,
  leaves,
  owningChart,
} from './names.ts';
import { settingGuesses } from './setting-guesses.ts';

/** Each takes a run of Helm. */
const maxCandidates = 6;

export const valuesWriter: Writer = async function* (task) {
  const { draft, source, goal, edits } = task;
  const server = 'server' in goal ? findCurrentServer(goal.server, source.objects) : null;
  const [edit] = edits ?? [];
  const object = server?.workload ?? (edit?.kind === 'create' ? edit.beside : edit?.origin.object);
  const origin = object && chartOriginOf(object);
  if (!object || !origin) return;
  const { release, declaration } = origin;
  const layers = layersOf(origin, (file) => draft.read(file));
  if (layers.length === 0) return;
  const chart = owningChart(origin);
  const values = merged(
    chart.defaults,
    asMap(fieldAt(await givenValues(release, layers), chart.prefix)),
  );
  const names = chartNames(chart, values, [
    object.metadata.name,
    ...(server ? [server.kind, server.container.name] : []),
  ]);
  const tried = new Set<string>();
  for await (const whole of guessesFor(task, names, server)) {
    const changed = whole.filter(({ path, value }) => !isDeepStrictEqual(names.at(...path), value));
    const guess = changed.map(({ path, value }) => ({ path: [...chart.prefix, ...path], value }));
    if (guess.length === 0 || tried.has(canonicalJson(guess))) continue;
    if (guess.some((one) => isSuppliedElsewhere(one, origin, layers))) continue;
    if (
      goal.kind !== 'spread' &&
      !declaration &&
      (await namesRelease(task, release.name, names, changed))
    )
      continue;
    for (const [layer, placed] of placementsOf(layers, guess)) {
      const candidate = candidateFor(layer, placed, object);
      if (candidate) yield candidate;
    }
    if (tried.add(canonicalJson(guess)).size === maxCandidates) return;
  }
};

async function* guessesFor(
  task: WriterTask,
  names: ChartNames,
  server: Server | null,
): AsyncGenerator<Guess> {
  const { goal } = task;
  const edits = task.edits ?? [];
  if (server && goal.kind === 'spread') return yield* spreadGuesses(task, goal, names, server);
  if (server) yield* appTemplateGuesses(names, goal, server, edits);
  switch (goal.kind) {
    case 'setting':
      return yield* settingGuesses(names, goal, editGuesses(names, edits));
    case 'stateful-set':
      return yield* statefulSetGuesses(names);
    case 'budget':
      return yield* budgetGuesses(names, replicasOf(server?.workload ?? {}));
    case 'value':
      if (limitsBudget(goal)) yield* budgetGuesses(names, null);
      break;
    case 'claim':
      yield* claimGuesses(names, goal);
      break;
    case 'field':
      yield* probeGuesses(names, goal);
  }
  yield* editGuesses(names, edits);
}

/** A guess's selector has only the labels that the pods have under any release name. */
async function* spreadGuesses(
  task: WriterTask,
  goal: SpreadGoal,
  names: ChartNames,
  server: Server,
): AsyncGenerator<Guess> {
  yield* presetGuesses(names, goal);
  const origin = chartOriginOf(server.workload);
  const twins = origin?.declaration
    ? [server.workload]
    : (await renderAsOtherRelease(task)).filter(
        (one) => chartOriginOf(one)?.template === origin?.template,
      );
  const lasting = Object.entries(goal.server.labels).filter(([key, value]) =>
    twins.some((one) => fieldAt(one, ['spec', 'template', 'metadata', 'labels', key]) === value),
  );
  if (lasting.length === 0) return;
  const labels = Object.fromEntries(lasting);
  const edits =
    readGoal({ ...goal, server: { ...goal.server, labels } }, task.source.objects).edits ?? [];
  yield* appTemplateGuesses(names, goal, server, edits);
  // A copy of the rules that the chart wrote would have the release's name.
  const rules = server.container.pod.affinity;
  const hasRules = leaves([], rules).some(({ value }) => Array.isArray(value));
  if (!hasRules || names.all.some(({ value }) => isDeepStrictEqual(value, rules)))
    yield* editGuesses(names, edits);
  yield* constraintGuesses(names, goal, labels);
}

export const otherRelease = 'other-name';

/** The objects under that release name. */
export async function renderAsOtherRelease({ draft }: WriterTask): Promise<readonly KubeObject[]> {
  return (
    (await draft.render(new Map(), { releaseName: otherRelease, selector: null }))?.objects ?? []
  );
}

/** Whether a guess brings in the name of an object that production's release may call otherwise. */
async function namesRelease(
  task: WriterTask,
  release: string,
  names: ChartNames,
  guess: Guess,
): Promise<boolean> {
  const wordsIn = (value: unknown) =>
    new Set(
      JSON.stringify(value)
        .replaceAll(/\\n|-\d+\b/g, ' ')
        .match(/[\w/-]+/g),
    );
  const old = wordsIn(guess.map(({ path }) => names.at(...path)));
  const now = wordsIn(guess.map(({ value }) => value));
  const namesOf = (objects: readonly KubeObject[]) => objects.map(({ metadata }) => metadata.name);
  const used = namesOf(task.source.objects).filter(
    (name) => name.includes(release) && now.has(name) && !old.has(name),
  );
  const lasting = used.length > 0 ? namesOf(await renderAsOtherRelease(task)) : [];
  return used.some((name) => !lasting.includes(name));
}

const variablesIn = (value: unknown): readonly string[] =>
  JSON.stringify(value)?.match(/\$\{[^}]*\}/g) ?? [];

/** The values that override the chart's defaults. Flux's variables are left unsubstituted. */
async function givenValues(
  { values }: ChartOrigin['release'],
  layers: readonly Layer[],
): Promise<JsonMap> {
  const unsubstituted = leaves([], values.declared ?? {}).flatMap(({ path }) => {
    const value = layers
      .map((layer) => writtenIn(layer, path))
      .findLast((one) => one !== undefined);
    return variablesIn(value).length > 0 ? { path, value } : [];
  });
  const files = await Promise.all((values.values ?? []).map(readYamlOrEmpty));
  return assignments(values.set).reduce(
    (all, { key, value }) => withValue(all, pathOfKey(key) ?? [key], assignedValue(value, true)),
    files
      .map((text) => parseValues(text) ?? {})
      .reduce(merged, asMap(withGuess(values.declared, unsubstituted))),
  );
}

/** Whether a flag, a Secret or a substitution gives this value, so that the files do not decide it. */
function isSuppliedElsewhere(
  { path, value }: Assignment,
  { release, declaration }: ChartOrigin,
  layers: readonly Layer[],
): boolean {
  const { set = [], setString = [], setFile = [] } = release.values;
  const own = keyOfPath(path);
  const keys = [
    ...assignments([...set, ...setString, ...setFile]).map(({ key }) => key),
    ...(declaration?.secretKeys ?? []),
  ];
  if (keys.some((key) => replaces(key, own) || replaces(own, key))) return true;
  const written = layers
    .map((layer) => writtenIn(layer, path))
    .findLast((one) => one !== undefined);
  return variablesIn(written).some((one) => !variablesIn(value).includes(one));
}

function candidateFor(layer: Layer, guess: Guess, object: KubeObject): Candidate | null {
  const spelled = guess.map(({ path, value }) => ({ path: spelledIn(layer, path), value }));
  const text = textWith(layer, spelled);
  if (text === null) return null;
  const path = spelled[0]?.path ?? [];
  return {
    texts: new Map([[layer.file, text]]),
    place: {
      object: objectName(object),
      file: layer.file,
      line: lineOf(layer, path),
      value: keyOfPath(path),
    },
    snippet: snippetFor(layer, spelled),
  };
}

/** Shows only the additions to an existing text or list, because the rest may hold a password. */
function snippetFor(layer: Layer, guess: Guess): Snippet {
  const partsOf = (value: unknown) =>
    typeof value === 'string' && /\s/.test(value) ? value.split('\n') : asList(value);
  const notes: string[] = [];
  const shown = guess.map(({ path, value }) => {
    if (value === undefined) notes.push(`# remove ${keyOfPath(path)}`);
    const [old = [], now = []] = [writtenIn(layer, path), value].map(partsOf);
    const [from = [], to = []] = [old, now].map((parts) => parts.map((one) => canonicalJson(one)));
    const changes = alignment(from, to);
    const parts = changes.flatMap(({ newStart, added }) =>
      now.slice(newStart - Number(/^--\S+$/.test(String(now[newStart - 1]))), newStart + added),
    );
    if (parts.length >= now.filter(Boolean).length) return { path, value };
    notes.push(
      `# ${changes.some(({ removed }) => removed > 0) ? 'change only this in' : 'add this to'} the existing ${path.at(-1)}`,
    );
    return { path, value: Array.isArray(value) ? parts : `${parts.join('\n')}\n` };
  });
  const where = layer.path.length > 0 ? keyOfPath(layer.path) : "the chart's values";
  return yaml(`# in ${where}`, ...notes, blockYaml(withGuess({}, shown), ''));
}
