/** Values for what charts offer as a feature with a switch. A switch's own defaults are not trusted. */
import { asList, asMap, isMap, type JsonMap } from '../../../model/json-value.ts';
import type { ClaimGoal, FieldGoal, SpreadGoal } from '../../../remedy/goal.ts';
import { type ChartNames, type Guess, leaves, plain, switchedOn, valuesMatching } from './names.ts';

export function claimGuesses(names: ChartNames, { size, folder }: ClaimGoal): readonly Guess[] {
  return valuesMatching(
    names,
    /^(persist(ence|ent)?(volume(claim)?)?(enabled)?|(data)?storage|pvc)$/,
  ).map(({ path, value }) => {
    if (value === false) return [{ path, value: true }];
    const wanted = Object.entries(asMap(value)).flatMap(([key, old]) => {
      if (size === null) return /^(mount)?path$/i.test(key) ? leaves([...path, key], folder) : [];
      return /size$/i.test(key) && !old ? leaves([...path, key], size) : [];
    });
    return [...switchedOn(names, path), ...wanted];
  });
}

export function statefulSetGuesses(names: ChartNames): readonly Guess[] {
  return names.all.flatMap(({ path, name, value }) => {
    if (value === 'Deployment') return [leaves(path, 'StatefulSet')];
    if (value === 'deployment') return [leaves(path, 'statefulset')];
    const isSwitch =
      value === false
        ? /statefulset(\.?enabled)?$/.test(name)
        : value === true && /usedeployment/.test(name);
    return isSwitch ? [leaves(path, !value)] : [];
  });
}

/** A budget allows only one of minAvailable and maxUnavailable; some templates support only one. */
export function budgetGuesses(names: ChartNames, replicas: number | null): readonly Guess[] {
  return valuesMatching(names, /^(pdb|(pod)?disruptionbudget)$/).flatMap(({ path, value }) => {
    if (value === false) return [leaves(path, true)];
    const own = asMap(value);
    const only = (key: string, count: number, other: string, none: unknown): Guess => [
      ...switchedOn(names, path),
      ...leaves(path, { [key]: count, ...((own[other] ?? '') !== '' && { [other]: none }) }),
    ];
    return [
      ...[null, ''].map((none) => only('maxUnavailable', 1, 'minAvailable', none)),
      ...(replicas === null ? [] : [only('minAvailable', replicas - 1, 'maxUnavailable', null)]),
    ];
  });
}

/** A chart's preset knows the pods' labels. A preset that is in force is never loosened. */
export function presetGuesses(names: ChartNames, { topologyKey }: SpreadGoal): readonly Guess[] {
  if (topologyKey !== 'kubernetes.io/hostname') return [];
  return valuesMatching(names, /^(soft|pod)?antiaffinity(preset|type)?$/).map(({ path, value }) => {
    if (isMap(value)) return switchedOn(names, path);
    return value && value !== 'none' ? [] : leaves(path, value === false || 'soft');
  });
}

/** For a chart whose `affinity` would replace rules of its own. */
export function constraintGuesses(
  names: ChartNames,
  { topologyKey }: SpreadGoal,
  matchLabels: JsonMap,
): readonly Guess[] {
  const rule = { maxSkew: 1, topologyKey, whenUnsatisfiable: 'ScheduleAnyway' };
  return valuesMatching(names, /^topologyspreadconstraints$/).map(({ path, value }) => {
    const switches = switchedOn(names, path);
    if (switches.length > 0) return [...switches, ...leaves(path, rule)];
    return [{ path, value: [...asList(value), { ...rule, labelSelector: { matchLabels } }] }];
  });
}

/** The chart's own probe with our numbers, where those may do, and then a probe in its place. */
export function probeGuesses(names: ChartNames, goal: FieldGoal): readonly Guess[] {
  const field = plain(goal.path.join());
  if (!field.endsWith('probe')) return [];
  const numbers = Object.entries(asMap(goal.value)).filter(([, one]) => typeof one === 'number');
  const timed = valuesMatching(names, /^startupprobe$/)
    .filter(({ key, value }) => key === field && Object.keys(asMap(value)).length > 0)
    .slice(0, 2)
    .map(({ path, value }) => {
      const switches = switchedOn(names, path);
      const isDelayed = switches.length > 0 && Number(asMap(value).initialDelaySeconds) > 0;
      return [
        ...switches,
        ...leaves(path, {
          ...Object.fromEntries(numbers),
          ...(isDelayed && { initialDelaySeconds: 0 }),
        }),
      ];
    });
  return [
    ...timed,
    ...names.all
      .filter(({ key, name }) => key === `custom${field}` || name.endsWith(`${field}.customprobe`))
      .map(({ path }) => leaves(path, goal.value)),
  ];
}
