/** What of a checkout's workflows can reach the check's own step. */

import { glob, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parseDocument } from 'yaml';
import { asList, asMap, asText, canonicalJson } from '../../model/json-value.ts';
import { pathKind } from '../../platform/files.ts';

const patterns = ['.github/{workflows,actions}/**/*.{yml,yaml}', '.gitlab-ci.yml'];
const namesTool = /redis-(k8s-)?chaos/;
/** These decide whether a job or step runs and what it is called, but not what it does. */
const idleKeys = [
  'name',
  'if',
  'on',
  'permissions',
  'concurrency',
  'timeout-minutes',
  'continue-on-error',
];
/** These inputs only share the runs among jobs. */
const spreadingInputs = ['part', 'parts', 'count-parts'];

type Job = Readonly<Record<string, unknown>>;

export interface Workflows {
  /** By file, in a form that can be compared. */
  readonly reaching: ReadonlyMap<string, string>;
  readonly text: string;
}

export async function readWorkflows(root: string, isAction: boolean): Promise<Workflows> {
  const running = /\.github\/workflows\/[^@]+/.exec(process.env.GITHUB_WORKFLOW_REF ?? '')?.[0];
  const texts = new Map<string, string>();
  for await (const file of glob(patterns, { cwd: root }))
    if ((await pathKind(join(root, file))) === 'file')
      texts.set(file, await readFile(join(root, file), 'utf8'));
  const reaching = new Map<string, string>();
  for (const [file, text] of texts) {
    const mayRun = running ? file === running : isAction || namesTool.test(text);
    // A file without the step may lead to it in a way that is not known here.
    const isWhole = running !== undefined || isAction || !file.startsWith('.github/workflows/');
    const part = mayRun ? (upToCheck(text) ?? (isWhole ? text : null)) : null;
    if (part !== null) reaching.set(file, part);
  }
  // A Map's loop also visits what is added meanwhile.
  for (const part of reaching.values())
    for (const [file, text] of texts) {
      const used = `./${file.startsWith('.github/actions/') ? dirname(file) : file}`;
      if (part.includes(used) && !reaching.has(file)) reaching.set(file, upToCheck(text) ?? text);
    }
  return { reaching, text: [...reaching.keys()].map((file) => texts.get(file)).join('\n') };
}

/** The jobs with the check's step, cut after it, and those that they need; null without such a job. */
function upToCheck(text: string): string | null {
  const document = parseDocument(text);
  if (document.errors.length > 0) return null;
  const { jobs, ...workflow } = asMap(document.toJS());
  const kept = new Map<string, Job>();
  for (const [id, job] of Object.entries(asMap(jobs))) {
    const steps = asList(asMap(job).steps);
    const at = steps.findLastIndex(isCheck);
    if (at >= 0) kept.set(id, { ...asMap(job), steps: steps.slice(0, at + 1) });
  }
  const checks = [...kept.values()];
  for (const { needs = [] } of kept.values())
    for (const id of [needs].flat().map(String))
      if (!kept.has(id)) kept.set(id, asMap(asMap(jobs)[id]));
  const parts = [...kept.values()]
    .flatMap((job) => (checks.includes(job) ? asSingleJobs(job) : job))
    .map((job) => ({
      ...withoutIdleKeys(job),
      // A new release of an action is no input, or every update by a bot would lose its control.
      steps: asList(job.steps).map((step) => ({
        ...withoutIdleKeys(step),
        if: asMap(step).if,
        uses: asText(asMap(step).uses)?.split('@')[0],
      })),
    }));
  const distinct = [...new Set(parts.map(canonicalJson))].sort();
  return parts.length === 0
    ? null
    : [canonicalJson(withoutIdleKeys(workflow)), ...distinct].join('\n');
}

/** A job with the check, once for each of its plans, and without what spreads a check over several jobs. */
function asSingleJobs(job: Job): readonly Job[] {
  const { strategy } = job;
  const rest = without(job, ['needs', 'outputs', 'strategy']);
  const { include = [{}], ...matrix } = without(asMap(strategy).matrix, ['part']);
  const { parts: folder } = asMap(asMap(asList(job.steps).at(-1)).with);
  const steps = asList(job.steps)
    .map(asMap)
    .filter((step) => folder === undefined || asMap(step.with).path !== folder)
    .map((step) => (isCheck(step) ? { ...step, with: without(step.with, spreadingInputs) } : step));
  // The first job names the commit of the base that it found.
  const text = JSON.stringify({ ...rest, steps }).replaceAll(
    /needs\.[\w-]+\.outputs\.base \|\| /g,
    '',
  );
  const isPlain =
    Array.isArray(include) && Object.keys(matrix).length === 0 && !asText(asMap(strategy).matrix);
  if (!isPlain) return [{ ...JSON.parse(text), strategy }];
  const written = (value: unknown) => JSON.stringify(String(value)).slice(1, -1);
  return asList(include).map((entry) => {
    const filled = text.replaceAll(/\$\{\{ matrix\.([\w-]+) \}\}/g, (_, key: string) =>
      written(asMap(entry)[key]),
    );
    // An expression may read the entry in another way.
    return { ...JSON.parse(filled), ...(filled.includes('matrix.') && { entry }) };
  });
}

function isCheck(step: unknown): boolean {
  const { uses, run, with: inputs } = asMap(step);
  return (
    ('base' in asMap(inputs) && (namesTool.test(`${uses}`) || `${uses}`.startsWith('./'))) ||
    (namesTool.test(`${run}`) && `${run}`.includes('--base'))
  );
}

function without(value: unknown, keys: readonly string[]): Record<string, unknown> {
  return Object.fromEntries(Object.entries(asMap(value)).filter(([key]) => !keys.includes(key)));
}

const withoutIdleKeys = (value: unknown) => without(value, idleKeys);
