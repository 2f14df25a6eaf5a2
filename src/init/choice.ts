/** Which of the search's candidates get a plan. */
import { objectName } from '../kube/manifest-source.ts';
import type { PlanValues } from '../plan/plan-values.ts';
import { shellWord } from '../report/replay.ts';
import type { DeclaredSetup } from '../source/parts/declared-setups.ts';
import { releaseName } from '../source/render/chart.ts';
import { outsideReference } from '../source/render/outside-references.ts';
import { asArgument, withCheckedPaths } from './given-paths.ts';
import type { Candidate, SearchResult } from './search/candidates.ts';

/** A set-up to write a plan for. */
export interface Choice extends Pick<Candidate, 'name' | 'paths' | 'source' | 'description'> {
  /** The source and its Redis, in words. */
  readonly found: string;
  readonly advice: readonly string[];
}

/** The set-ups that the flags leave, production first. */
export function choicesOf(root: string, given: PlanValues, search: SearchResult): Choice[] {
  if ((given.manifests ?? given.chart) === undefined) {
    return search.candidates
      .filter(({ source }) => agrees(source, given))
      .map((one) => choiceOf([one], { ...one.source, ...given }));
  }
  const { values, paths } = withCheckedPaths(root, given);
  const related = [...search.candidates, ...search.others].filter(
    (one) => one.paths.some((path) => paths.includes(path)) && agrees(one.source, values),
  );
  const same = related.filter(({ source }) => pathsOf(source) === pathsOf(values));
  // One source may hold several set-ups or releases.
  const distinct = Map.groupBy(same, ({ source }) => `${source.selector} ${source.releaseName}`);
  if (distinct.size === 0) return [choiceOf(related, values)];
  return [...distinct.values()].map((group) => {
    const exact = group.find(({ source }) => `${source.values}` === `${values.values}`);
    const one = exact ?? group[0];
    const { set, selector, releaseName: name } = one?.source ?? {};
    return choiceOf(one ? [one] : [], {
      ...(set && { set }),
      ...(selector && { selector }),
      ...(name && { releaseName: name }),
      ...values,
    });
  });
}

/** A release's name picks one of those in a file; for a chart it is a setting. */
function agrees(source: PlanValues, given: PlanValues): boolean {
  return (['selector', 'releaseName'] as const).every(
    (id) => source[id] === undefined || given[id] === undefined || source[id] === given[id],
  );
}

function pathsOf({ manifests, chart }: PlanValues): string {
  return JSON.stringify([
    manifests?.split('\n').map(asArgument).sort(),
    chart && asArgument(chart),
  ]);
}

function choiceOf(candidates: readonly Candidate[], source: PlanValues): Choice {
  const named = source.chart ?? source.manifests?.replaceAll('\n', ', ') ?? '';
  const found = candidates.map(
    ({ kind, paths, description }) => `${kind} ${paths.join(', ')} (${description})`,
  );
  return {
    name: candidates[0]?.name ?? releaseName(named),
    paths: candidates.flatMap(({ paths }) => paths),
    source,
    description: candidates.map(({ description }) => description).join('; '),
    found: found.join('; ') || `${named}, as given`,
    advice: candidates.flatMap(({ advice }) => advice ?? []),
  };
}

/** One choice for each of the set-ups that a rendering showed; null when one has no selector. */
export function splitChoice(choice: Choice, setups: readonly DeclaredSetup[]): Choice[] | null {
  const parts = setups.flatMap(({ selector, workloads }) => {
    if (selector === null) return [];
    const description = workloads.map(objectName).join(', ');
    return {
      ...choice,
      name: `${choice.name}-${releaseName(workloads[0]?.metadata.name ?? '')}`,
      source: { ...choice.source, selector },
      description,
      found: `${description} in ${choice.found}`,
    };
  });
  return parts.length > 1 && parts.length === setups.length ? parts : null;
}

/** Why a source that the search found must not be read or named; null when it may. */
export async function obstacleOf(root: string, { paths, source }: Choice): Promise<string | null> {
  const unusable = [...paths, ...(source.values ?? [])].find(
    (path) => path.includes('\n') || path !== path.trim(),
  );
  return unusable === undefined
    ? outsideReference(root, source)
    : `a plan cannot name ${JSON.stringify(unusable)}, which has a line break, or a space at one end; rename it`;
}

/** The lines that ask the user to choose. Their flags are `init`'s, which adds `set` itself. */
export function listLines(choices: readonly Choice[]): string[] {
  const lines = choices.map(({ source, description }) => {
    const flags = (name: string, values: readonly (string | undefined)[] = []) =>
      values.flatMap((value) => (value ? `--${name} ${shellWord(asArgument(value))}` : []));
    const words = [
      ...flags('manifests', source.manifests?.split('\n')),
      ...flags('chart', [source.chart]),
      ...flags('repo', [source.repo]),
      ...flags('chart-version', [source.chartVersion]),
      ...flags('values', source.values),
      ...flags('release-name', [source.releaseName]),
      ...flags('selector', [source.selector]),
    ];
    return `  ${words.join(' ')}  # ${description.replaceAll('\n', ' ')}`;
  });
  return [
    `init: found ${choices.length} Redis set-ups; run init again with the flags of one, or with --all for a plan for each:`,
    ...lines,
  ];
}
