/** Which of the search's candidates get a plan. */

import { objectName } from '../kube/manifest-source.ts';
import { UsageError } from '../model/errors.ts';
import { usesDefaults } from '../model/release-file.ts';
import { shellWord } from '../model/text/shell-word.ts';
import type { PlanValues } from '../plan/plan-values.ts';
import type { DeclaredSetup } from '../source/parts/declared-setups.ts';
import { releaseName } from '../source/render/chart.ts';
import { outsideReference } from '../source/render/outside-references.ts';
import { asArgument, withCheckedPaths } from './given-paths.ts';
import type { CompletedPlan } from './plan/complete-plan.ts';
import type { Candidate, SearchResult } from './search/candidates.ts';

const defaultsNote =
  "this tests the chart's default values; give production's with --values FILE, or in the plan's setup.values";
const maxNamedInstallers = 10;
const choosingFields = ['selector', 'releaseName', 'site', 'helmfileEnvironment'] as const;

/** A set-up to write a plan for. */
export interface Choice
  extends Pick<Candidate, 'name' | 'paths' | 'inputs' | 'source' | 'description' | 'copies'> {
  /** The source and its Redis, in words. */
  readonly found: string;
  readonly advice: readonly string[];
  /** Why a pass may say little about production. */
  readonly notes: readonly string[];
  /** The values files for all sites that its plan does not use. */
  readonly commonValues: readonly string[];
  readonly isArchived: boolean;
  /** Whether its values come from a chart's `ci/` folder. */
  readonly isCi: boolean;
  /** Whether its `set` switches on a Redis that the repository leaves off, and no flag asked for that. */
  readonly isOff: boolean;
  /** What this choice's plan gets besides the source, unless the flags name manifests. */
  readonly beside: Pick<PlanValues, 'manifests'>;
}

/**
 * The set-ups that the flags leave, production first.
 * @param all whether a chart without `--values` stands for all of its sites, not for its defaults
 * @throws UsageError for a `--set` that switches no Redis on
 */
export function choicesOf(
  root: string,
  given: PlanValues,
  search: SearchResult,
  all: boolean,
): Choice[] {
  const hasSwitches = ({ source }: Candidate) =>
    (given.set ?? []).every((one) => source.set?.includes(one));
  if (given.set && ![...search.candidates, ...search.others].some(hasSwitches)) {
    throw new UsageError(
      '--set: init takes only the values that it prints to switch a Redis on, because another may be a password, and the plan is committed; use --values FILE',
    );
  }
  if ((given.manifests ?? given.chart) === undefined) {
    return search.candidates
      .filter(hasSwitches)
      .filter(({ source, isCi }) => agrees(source, given) && !(isCi && given.values))
      .map((one) => choiceOf([one], one.source, given));
  }
  const { values, paths } = withCheckedPaths(root, given);
  const related = [...search.candidates, ...search.others].filter(
    (one) => one.paths.some((path) => paths.includes(path)) && agrees(one.source, values),
  );
  const same = related.filter(({ source }) => pathsOf(source) === pathsOf(values));
  const sites = same.filter((one) => search.candidates.includes(one));
  if (all && values.values === undefined && sites.some(({ source }) => source.values)) {
    return sites.map((one) => choiceOf([one], one.source, values));
  }
  const exact = same.filter(({ source }) => `${source.values}` === `${values.values}`);
  const fitting = exact.length > 0 ? exact : same.filter(({ source }) => !source.values);
  // One source may hold several set-ups or releases.
  const distinct = Map.groupBy(fitting, ({ source }) =>
    choosingFields.map((id) => source[id]).join(' '),
  );
  if (distinct.size === 0) return [choiceOf(related, {}, values)];
  return [...distinct.values()].map((group) =>
    choiceOf(group.slice(0, 1), group[0]?.source ?? {}, values),
  );
}

/** A release name selects among a file's releases; for a chart it is only a setting. */
function agrees(source: PlanValues, given: PlanValues): boolean {
  return choosingFields.every(
    (id) => source[id] === undefined || given[id] === undefined || source[id] === given[id],
  );
}

function pathsOf({ manifests, chart }: PlanValues): string {
  return JSON.stringify([
    manifests?.split('\n').map(asArgument).sort(),
    chart && asArgument(chart),
  ]);
}

function choiceOf(
  candidates: readonly Candidate[],
  { set, ...searched }: PlanValues,
  given: PlanValues,
): Choice {
  // Values that the user gives decide themselves whether Redis is on.
  const isOff = set !== undefined && (given.set ?? given.values) === undefined;
  const source = { ...searched, ...(isOff && { set }), ...given };
  const named = source.chart ?? source.manifests?.replaceAll('\n', ', ') ?? '';
  const site = source.helmfileEnvironment
    ? `the environment ${source.helmfileEnvironment}`
    : source.site
      ? `the site ${source.site}`
      : source.values?.join(', ');
  const found = candidates.map(
    ({ kind, paths, description }) =>
      `${kind} ${paths.join(', ')}${site ? ` with ${site}` : ''} (${description})`,
  );
  const manifests = candidates[0]?.besideFiles?.join('\n');
  return {
    name: candidates[0]?.name ?? releaseName(named),
    paths: candidates.flatMap(({ paths }) => paths),
    inputs: candidates.flatMap(({ inputs }) => inputs),
    source,
    description: candidates.map(({ description }) => description).join('; '),
    found: found.join('; ') || `${named}, as given`,
    advice: candidates.flatMap(({ advice }) => advice ?? []),
    notes: [
      ...(usesDefaults(source) ? [defaultsNote] : []),
      ...new Set(candidates.flatMap((one) => notesOn(one, source))),
    ],
    copies: candidates.flatMap((one) =>
      `${one.source.values}` === `${source.values}` ? one.copies : [],
    ),
    commonValues: (candidates[0]?.commonValues ?? []).filter(
      (file) => !source.values?.includes(file),
    ),
    isArchived: candidates[0]?.stage === 'archive',
    isCi: candidates[0]?.isCi ?? false,
    isOff,
    beside: manifests ? { manifests } : {},
  };
}

function notesOn(
  { stage, unusedValues = [], warnings = [] }: Candidate,
  { values = [] }: PlanValues,
): string[] {
  const unused = unusedValues.filter((file) => !values.includes(file));
  return [
    ...(stage === 'development' || stage === 'staging'
      ? [`by its name, this set-up is for ${stage}; production may differ`]
      : []),
    ...(unused.length > 0 ? [`values files that the plan does not use: ${unused.join(', ')}`] : []),
    ...warnings,
  ];
}

/** Where a chart's defaults are tested, the choice also names the files that may have its real values. */
export function withInstallers(choice: Choice, search: SearchResult): Choice {
  const { source, notes } = choice;
  const files = usesDefaults(source) ? search.installersOf(source.chart ?? '') : [];
  if (files.length === 0) return choice;
  const more = files.length - maxNamedInstallers;
  const list =
    files.slice(0, maxNamedInstallers).join(', ') + (more > 0 ? ` and ${more} more` : '');
  const note = `these files may give the chart its real values, and the plan does not use them: ${list}`;
  return { ...choice, notes: [...notes, note] };
}

/** One choice for each rendered set-up; null if any set-up has no selector. */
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

/** The line for a chart's test values that `--all` gives no plan; null if they get one. */
export function unreplicatedLine({ source }: Choice, plan: CompletedPlan): string | null {
  if (plan.isReplicated) return null;
  const why =
    plan.isReplicated === undefined
      ? `could not be rendered: ${plan.problem?.split('\n')[0]}`
      : 'renders no replica, Sentinel or cluster';
  return `${flagsOf(source)}  # ${why}`;
}

/** The lines that ask the user to choose. */
export function listLines(choices: readonly Choice[]): string[] {
  return [
    `init: found ${choices.length} Redis set-ups; run init again with the flags of one, or with --all for a plan for each:`,
    ...choices.map(({ source, description }) => {
      const defaults = usesDefaults(source) ? '; default values' : '';
      return `  ${flagsOf(source)}  # ${description.replaceAll('\n', ' ')}${defaults}`;
    }),
  ];
}

/** One line for each source that gets no plan because it equals this choice. */
export function copyLines({ copies, source, paths }: Choice): string[] {
  const original = (source.values ?? paths).join(', ').replaceAll('\n', ' ');
  return copies.map((copy) => `${flagsOf(copy)}  # today the same Redis as ${original}`);
}

/** The flags with which `init` takes this source. */
export function flagsOf(source: PlanValues): string {
  const flags = (name: string, values: readonly (string | undefined)[] = []) =>
    values.flatMap((value) => (value ? `--${name} ${shellWord(asArgument(value))}` : []));
  return [
    ...flags('manifests', source.manifests?.split('\n')),
    ...flags('chart', [source.chart]),
    ...flags('repo', [source.repo]),
    ...flags('chart-version', [source.chartVersion]),
    ...flags('values', source.values),
    ...(source.set ?? []).map((one) => `--set ${shellWord(one)}`),
    ...flags('release-name', [source.releaseName]),
    ...flags('site', [source.site]),
    ...flags('helmfile-environment', [source.helmfileEnvironment]),
    ...flags('selector', [source.selector]),
    ...(source.runHelmfile ? ['--run-helmfile'] : []),
  ].join(' ');
}
