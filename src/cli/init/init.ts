import { existsSync, lstatSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { UsageError, WriteError } from '../../model/errors.ts';
import { checkConsistency } from '../../plan/consistency.ts';
import type { PlanSource } from '../../plan/plan-source.ts';
import type { PlanValues } from '../../plan/plan-values.ts';
import { toolVersion } from '../../platform/tool-version.ts';
import { shellWord } from '../../report/replay.ts';
import { type Candidate, findCandidates, isBelow } from './candidates.ts';
import { repositoryFiles, requireRepositoryRoot } from './repository-files.ts';
import { planPath, planText, workflowPath, workflowText } from './starter-files.ts';

export interface InitOptions {
  /** The source as the flags name it; without one, the repository is searched. */
  readonly flags: PlanSource;
  /** What the workflow `uses`; null for this release. */
  readonly action: string | null;
}

export interface InitResult {
  /** The set-up in words. */
  readonly found: string;
  /** Why files that may belong to a Redis set-up could not be parsed: `FILE:LINE:COLUMN: …`. */
  readonly invalid: readonly string[];
  readonly written: readonly string[];
  readonly next: readonly string[];
}

const actionReference = /^(\.\/[\w./-]*|[\w.-]+\/[\w./-]+@[\w./-]+)$/;

/**
 * Writes a plan and a pull-request workflow for the Redis in the repository at `root`.
 * @throws UsageError, with nothing written, when either file exists or the set-up is not clear
 */
export async function init(
  root: string,
  options: InitOptions,
  signal: AbortSignal,
): Promise<InitResult> {
  const action = options.action ?? `org/redis-k8s-chaos@v${toolVersion}`;
  if (!actionReference.test(action)) {
    throw new UsageError(
      `--action: expected OWNER/REPO@REF or ./PATH, got ${JSON.stringify(action)}`,
    );
  }
  requireRepositoryRoot(root);
  for (const path of [planPath, workflowPath]) requireAbsent(root, path);
  const { candidates, invalid } = findCandidates(root, await repositoryFiles(root, signal));
  const { manifests, chart } = options.flags.values;
  const isSearched = (manifests ?? chart) === undefined;
  const messages = invalid.map(({ message }) => message);
  const source = isSearched ? sourceOf(onlyOne(candidates, messages)) : {};
  const { values, paths } = withCheckedPaths(root, { ...options.flags.values, ...source });
  checkConsistency(values, options.flags.origins);
  const chosen = candidates.filter((one) => one.paths.some((path) => paths.includes(path)));
  const set = values.chart === undefined ? [] : chosen.flatMap((one) => one.set ?? []);
  const plan = planText({ ...values, ...(set.length > 0 && { set }) });
  const watched = [...paths, ...chosen.flatMap(({ inputs }) => inputs)]
    .filter((path) => isInside(path) && existsSync(join(root, path)))
    .map((path) => ({ path, isFolder: statSync(join(root, path)).isDirectory() }));
  signal.throwIfAborted();
  writeNew(root, { [planPath]: plan, [workflowPath]: workflowText(action, watched) });
  const named = values.chart ?? values.manifests?.replaceAll('\n', ', ');
  return {
    found: chosen.map(describe).join('; ') || `${named}, as given; not checked for Redis`,
    invalid: invalid
      .filter(
        ({ file }) => isSearched || paths.some((path) => file === path || isBelow(file, path)),
      )
      .map(({ message }) => message),
    written: [planPath, workflowPath],
    next: [
      ...chosen.flatMap(({ advice }) => advice ?? []),
      `Find known mistakes: redis-k8s-chaos lint ${planPath}`,
      `Try it: redis-k8s-chaos run ${planPath}`,
      ...(options.action === null
        ? [`In the workflow, replace ${action} by the repository and commit that you trust.`]
        : []),
      'Commit both files and open a pull request.',
    ],
  };
}

export function initText({ found, invalid, written, next }: InitResult): string {
  const steps = next.map((step, index) => `  ${index + 1}. ${step}`);
  const lines = [
    `Found ${found}`,
    ...invalidLines(invalid),
    ...written.map((path) => `Wrote ${path}`),
    '',
    'Next:',
    ...steps,
  ];
  return `${lines.join('\n')}\n`;
}

function invalidLines(messages: readonly string[]): string[] {
  if (messages.length === 0) return [];
  return [
    'These files may belong to a Redis set-up, but cannot be parsed, so the search left them out:',
    ...messages.map((message) => `  ${message}`),
  ];
}

function describe({ kind, paths, description }: Candidate): string {
  return `${kind} ${paths.join(', ')} (${description})`;
}

function onlyOne(candidates: readonly Candidate[], invalid: readonly string[]): Candidate {
  const refusal = (...lines: string[]) =>
    new UsageError([...lines, ...invalidLines(invalid)].join('\n'));
  const whole = candidates.filter(({ isPart }) => !isPart);
  const [first] = whole;
  if (first === undefined) {
    throw refusal(
      'init: found no manifests, kustomization or chart with Redis here; name yours with --manifests PATH or --chart CHART',
    );
  }
  if (whole.length === 1) return first;
  const lines = whole.map(({ kind, paths, description }) => {
    const flag = kind === 'chart' ? '--chart' : '--manifests';
    const flags = paths.map((path) => `${flag} ${shellWord(asArgument(path))}`);
    return `  ${flags.join(' ')}  # ${description.replaceAll('\n', ' ')}`;
  });
  throw refusal(`init: found ${whole.length} Redis set-ups; choose one with its flag:`, ...lines);
}

function sourceOf({ kind, paths }: Candidate): PlanValues {
  const unusable = paths.find((path) => path.includes('\n') || path !== path.trim());
  if (unusable !== undefined) {
    throw new UsageError(
      `init: a plan cannot name ${JSON.stringify(unusable)}, which has a line break, or a space at one end; rename it`,
    );
  }
  const text = paths.join('\n');
  return kind === 'chart' ? { chart: text } : { manifests: text };
}

/** The settings with paths as a checkout has them, and the files and folders among them. */
function withCheckedPaths(root: string, given: PlanValues) {
  const paths: string[] = [];
  const local = (flag: string, path: string, existing = path) => {
    const fromRoot = (one: string) => relative(root, resolve(root, one)) || '.';
    if (!isInside(fromRoot(path))) {
      throw new UsageError(`${flag} ${path}: outside the repository, so no workflow can read it`);
    }
    if (!existsSync(resolve(root, existing))) {
      throw new UsageError(`${flag} ${path}: there is no such file or folder`);
    }
    paths.push(fromRoot(existing));
    return asArgument(fromRoot(path));
  };
  const exists = (path: string) => existsSync(resolve(root, path));
  const beforeGlob = (path: string) => (exists(path) ? path : path.replace(/[^/]*[*?[{].*/, ''));
  const { manifests, chart, repo, values: files } = given;
  const isRemote =
    chart !== undefined &&
    (repo !== undefined || (!exists(chart) && /^[a-z+]+:\/\/|^\w[\w.-]*\/\w[\w.-]*$/.test(chart)));
  if (isRemote && repo === undefined && !chart.includes('://')) {
    throw new UsageError(
      `--chart ${chart}: there is no such folder, and a workflow knows no Helm repository by name; give --chart NAME --repo URL`,
    );
  }
  const values: PlanValues = {
    ...given,
    ...(manifests !== undefined && {
      manifests: manifests
        .split('\n')
        .map((path) => local('--manifests', path, beforeGlob(path)))
        .join('\n'),
    }),
    ...(chart !== undefined && !isRemote && { chart: local('--chart', chart) }),
    ...(files !== undefined && { values: files.map((path) => local('--values', path)) }),
  };
  return { values, paths };
}

function isInside(path: string): boolean {
  return !isAbsolute(path) && path.split('/')[0] !== '..';
}

function asArgument(path: string): string {
  return path.startsWith('-') ? `./${path}` : path;
}

function requireAbsent(root: string, path: string): void {
  for (let part = path; part !== '.'; part = dirname(part)) {
    const found = lstatOrNull(join(root, part));
    if (found === null || (part !== path && found.isDirectory())) continue;
    throw new UsageError(
      part === path
        ? `init: ${path} exists and is never overwritten; edit it, or move it away and run init again`
        : `init: ${part} is not a folder, so ${path} cannot be written`,
    );
  }
}

function lstatOrNull(path: string) {
  try {
    return lstatSync(path);
  } catch {
    return null;
  }
}

/** Writes all of the files or none. */
function writeNew(root: string, files: Readonly<Record<string, string>>): void {
  const written: string[] = [];
  for (const [name, text] of Object.entries(files)) {
    const path = join(root, name);
    try {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text, { flag: 'wx' });
      written.push(path);
    } catch (error) {
      for (const one of written) rmSync(one);
      throw new WriteError(name, error);
    }
  }
}
