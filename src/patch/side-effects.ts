/** What a change of the files does to the rendered objects besides meeting its goal. */
import { isDeepStrictEqual } from 'node:util';
import { withoutHash } from '../kube/kustomize/words.ts';
import { objectName } from '../kube/manifest-source.ts';
import type { Origin } from '../kube/resolved/origin.ts';
import { asList, asMap, canonicalJson, isMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { YamlPath } from '../model/yaml/document.ts';
import type { Goal, SettingGoal } from '../remedy/goal.ts';
import { serversOf } from '../source/server/server.ts';
import type { Source } from '../source/source.ts';
import { alignment } from './alignment.ts';
import { applyEdits } from './edits.ts';
import { findCurrentServer, readGoal } from './goals/read-goal.ts';

interface ValueDifference {
  /** The path in the new value; for a removal, in the old value. */
  readonly path: YamlPath;
  readonly before: unknown;
  readonly after: unknown;
}

type Difference = ValueDifference & Origin;
type Objects = Pick<Source, 'objects' | 'leftOut'>;

export function idOf({ kind, metadata }: KubeObject): string {
  return `${kind === 'Deployment' ? 'StatefulSet' : kind} ${withoutHash(metadata.name)}`;
}

/** The fields in which two renderings of the same files differ. */
export function randomFields(one: Objects, other: Objects): ReadonlySet<string> {
  return new Set(differences(one, other).map(fieldOf));
}

/** Without indexes, which other changes move. An object with a random name has only its kind. */
export function fieldOf({ object, path }: Origin): string {
  return path.length === 0
    ? object.kind
    : [idOf(object), ...path.filter((step) => typeof step === 'string')].join();
}

/** One line for each change that the goal does not need, without values, which may be secret. */
export interface SideEffects {
  /** Changes within the servers' workloads that lose nothing. */
  readonly accepted: readonly string[];
  readonly refused: readonly string[];
}

const none: SideEffects = { accepted: [], refused: [] };

export function sideEffectsOf(
  goal: Goal,
  before: Objects,
  after: Objects,
  random: ReadonlySet<string>,
): SideEffects {
  const since = (objects: readonly KubeObject[]) =>
    differences({ ...before, objects }, after).filter((one) => !random.has(fieldOf(one)));
  const { edits, mayChange, mayFollow = [] } = readGoal(goal, before.objects);
  if (edits && since(applyEdits(before.objects, edits)).length === 0) return none;
  const allowed = [...mayChange, ...readGoal(goal, after.objects).mayChange];
  const { inside = [], outside = [] } = Object.groupBy(since(before.objects), (one) =>
    isAllowed(one, allowed) ? 'inside' : 'outside',
  );
  if (
    goal.kind === 'setting' &&
    (losesMoreThan(goal.name, inside) || !keepsOthers(goal, before, after))
  )
    return {
      accepted: [],
      refused: [
        `changes other settings than ${goal.name}, in ${[...inside, ...outside].map(placeText).join(', ')}`,
      ],
    };
  if ((goal.kind === 'entry' || goal.kind === 'spread') && inside.some(isRemoval))
    return { accepted: [], refused: inside.filter(isRemoval).map(effectText) };
  if (outside.length === 0) return none;
  // A chart may turn persistence off for as long as it has no claim.
  const isLoss = (one: Difference) =>
    isRemoval(
      goal.kind === 'claim' && typeof one.before === 'string'
        ? { ...one, before: one.before.replaceAll(/^\s*(save (""|'')|appendonly no)\s*$/gm, '') }
        : one,
    );
  const own = 'server' in goal ? findCurrentServer(goal.server, after.objects) : null;
  const pods = [...serversOf(after.objects), ...(own ? [own] : [])].flatMap(
    ({ workload, containers }) => [
      { object: workload, path: ['spec', 'template'] },
      ...containers.flatMap(({ files }) =>
        [...files.values()].map(({ origin }) => ({ ...origin, path: [] })),
      ),
    ],
  );
  // Some charts give each pod a Service of its own.
  if (goal.kind === 'field' && goal.path.join() === 'replicas')
    pods.push(
      ...outside
        .filter(({ object, path }) => object.kind === 'Service' && !path.length)
        .map(({ object }) => ({ object, path: [] })),
    );
  const { accepted = [], refused = [] } = Object.groupBy(outside, (one) => {
    const isHarmless = !isLoss(one) && one.path.at(-1) !== 'image' && isAllowed(one, pods);
    return isHarmless || isAllowed(one, mayFollow) ? 'accepted' : 'refused';
  });
  return { accepted: accepted.map(effectText), refused: refused.map(effectText) };
}

function effectText(one: Difference): string {
  if (one.before === undefined) return `adds ${placeText(one)}`;
  if (one.after === undefined) return `removes ${placeText(one)}`;
  return `${isRemoval(one) ? 'removes lines from' : 'changes'} ${placeText(one)}`;
}

function placeText({ object, path }: Origin): string {
  const field = path
    .map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`))
    .join('')
    .slice(1);
  return `${field && `${field} of `}${objectName(object)}`;
}

function isAllowed(one: Difference, origins: readonly Origin[]): boolean {
  const own = origins.filter(({ object }) => idOf(object) === idOf(one.object));
  if (own.some(({ path }) => path.every((step, index) => one.path[index] === step))) return true;
  // A field brings the maps above it.
  const inner = one.before === undefined ? Object.entries(asMap(one.after)) : [];
  return (
    inner.length > 0 &&
    inner.every(([key, after]) => isAllowed({ ...one, path: [...one.path, key], after }, own))
  );
}

function isRemoval({ before, after }: ValueDifference): boolean {
  return after === undefined || linesOf(after).length < linesOf(before).length;
}

function keepsOthers({ server, name }: SettingGoal, ...both: readonly Objects[]): boolean {
  const [old, now] = both.map(
    ({ objects }) =>
      new Map(
        findCurrentServer(server, objects)?.settings.directives.map((one) => [one.name, one.words]),
      ),
  );
  // A chart may draw a new password at each rendering.
  return [...(old ?? [])].every(
    ([other, words]) =>
      other === name ||
      (/pass|auth|user/.test(other) ? now?.has(other) : isDeepStrictEqual(words, now?.get(other))),
  );
}

/** A value that replaces a chart's default may drop other directives, or a whole script. */
function losesMoreThan(setting: string, all: readonly ValueDifference[]): boolean {
  const wordsOf = (line: string) => line.split(/[\s"']+/).filter(Boolean);
  const kept = all.flatMap(({ after }) => linesOf(after)).map(wordsOf);
  const name = setting.split(' ').at(-1) ?? '';
  const isOtherValue = ({ before, after }: ValueDifference) =>
    [before, after].every((value) => typeof value === 'string' && /^(?!-)\S*$/.test(value));
  return all
    .flatMap((one) => (isOtherValue(one) ? [] : linesOf(one.before)))
    .map((line) => {
      const at = line.toLowerCase().replaceAll('slave', 'replica').includes(name);
      // Of a line with the setting, only the other flags have to stay.
      return wordsOf(line).filter(
        (word) =>
          !at || (word.startsWith('--') && !word.replace('slave', 'replica').includes(name)),
      );
    })
    .some(
      (words) =>
        words.length > 0 && !kept.some((line) => words.every((word) => line.includes(word))),
    );
}

/** Without comments and empty lines. */
function linesOf(value: unknown): readonly string[] {
  if (typeof value === 'object') return Object.values(value ?? {}).flatMap(linesOf);
  return String(value ?? '')
    .split('\n')
    .filter((line) => !/^\s*(#|$)/.test(line));
}

export function differences(before: Objects, after: Objects): readonly Difference[] {
  const byId = ({ objects, leftOut = [] }: Objects) => Map.groupBy([...objects, ...leftOut], idOf);
  const [old, now] = [byId(before), byId(after)];
  return [...new Set([...old.keys(), ...now.keys()])].flatMap((id) => {
    const [a = [], b = []] = [old.get(id), now.get(id)];
    return (b.length < a.length ? a : b).flatMap((object, index) =>
      compared(a[index], b[index], []).map((one) => ({ ...one, object })),
    );
  });
}

function compared(before: unknown, after: unknown, path: YamlPath): readonly ValueDifference[] {
  const both = [before, after];
  const isEmpty = (value: unknown) =>
    value === undefined || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);
  if (isDeepStrictEqual(before, after) || both.every(isEmpty)) return [];
  if (isMap(before) && isMap(after))
    return Object.keys({ ...before, ...after }).flatMap((key) =>
      compared(before[key] ?? undefined, after[key] ?? undefined, [...path, key]),
    );
  if (Array.isArray(before) && Array.isArray(after)) return comparedLists(before, after, path);
  const isChecksum = path.at(-2) === 'annotations' && /^[\da-f]{32,}$/.test(String(after));
  const isRenamed =
    typeof before === 'string' &&
    typeof after === 'string' &&
    withoutHash(before) === withoutHash(after);
  return isChecksum || isRenamed ? [] : [{ path, before, after }];
}

function comparedLists(
  before: readonly unknown[],
  after: readonly unknown[],
  path: YamlPath,
): readonly ValueDifference[] {
  const namesOf = (list: unknown) =>
    asList(list).map((item) => asMap(item).mountPath ?? asMap(item).name);
  const [old, now] = [namesOf(before), namesOf(after)];
  if (
    [old, now].every((names) => !names.includes(undefined) && new Set(names).size === names.length)
  ) {
    return [...new Set([...old, ...now])].flatMap((name) => {
      const [from, to] = [old.indexOf(name), now.indexOf(name)];
      return compared(before[from], after[to], [...path, to < 0 ? from : to]);
    });
  }
  const texts = (list: readonly unknown[]) => list.map((item) => canonicalJson(item));
  return alignment(texts(before), texts(after)).flatMap(({ start, removed, newStart, added }) =>
    Array.from({ length: Math.max(removed, added) }, (_, at) =>
      compared(
        at < removed ? before[start + at] : undefined,
        at < added ? after[newStart + at] : undefined,
        [...path, newStart + at],
      ),
    ).flat(),
  );
}
