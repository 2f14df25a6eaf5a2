/** Why a pull request may change a run although the plan and the set-up look the same. */

import { glob, readdir, readFile } from 'node:fs/promises';
import { dirname, join, sep } from 'node:path';
import { filesSet } from '../../kube/helm/chart-values.ts';
import type { Plan } from '../../model/plan.ts';
import { planField } from '../../plan/fields.ts';
import { isOutside, pathKind } from '../../platform/files.ts';
import { commitOf } from '../base/base-checkout.ts';
import type { ChangeContext } from '../context.ts';
import { certificateFiles } from './setup-digest.ts';
import { readWorkflows } from './workflow.ts';

/** Why the two checkouts cannot be compared at all; null when they can. */
export async function comparisonObstacle({
  base,
  planPath,
  plan,
  workflowInputs,
  signal,
}: ChangeContext): Promise<string | null> {
  if (plan.setup.existing) return 'an existing set-up has no files to compare';
  const outside = [...(planPath === null ? [] : [planPath]), ...pathsOf(plan)].find(isOutside);
  if (outside !== undefined) {
    return `${outside} is no relative path within the repository, so it cannot be read from the base`;
  }
  // Outside a workflow, the change may not be committed yet.
  const commit = workflowInputs ? await commitOf('.', signal) : null;
  return commit !== null && commit === (await commitOf(base, signal))
    ? `both checkouts are of commit ${commit.slice(0, 12)}, so there is no change to judge`
    : null;
}

/** The first reason to run although the plan and the set-up are unchanged; null without one. */
export async function doubtAbout({
  base,
  plan,
  workflowInputs,
}: ChangeContext): Promise<string | null> {
  if (process.env.GITHUB_EVENT_NAME === 'pull_request_target') {
    return 'on pull_request_target the checkout may not have the changes of the pull request';
  }
  if (plan.provider.loadImages.length > 0) return 'a local image may be built from the changes';
  if (plan.setup.steps?.some(({ command }) => command !== undefined)) {
    return 'a command among the steps may read any file';
  }
  const isAction = workflowInputs !== undefined;
  const [ours, theirs] = [await readWorkflows('.', isAction), await readWorkflows(base, isAction)];
  const changed = [...ours.reaching.keys(), ...theirs.reaching.keys()].find(
    (file) => ours.reaching.get(file) !== theirs.reaching.get(file),
  );
  if (changed !== undefined) return `${changed} changes`;
  // An image may be tagged with the commit, and both sides are read with that input.
  const [computed] =
    Object.entries(workflowInputs ?? {}).find(([, lines]) =>
      lines.some((line) => !ours.text.includes(line)),
    ) ?? [];
  return computed === undefined
    ? null
    : `input ${computed} is not spelled out in the workflow, so it may differ for the base`;
}

/** Unlike a path, which each side reads from its own files, these flags give both sides one value. */
const valueFlags = ['repo', 'chartVersion', 'set', 'setString', 'images'] as const;

/** Why the change may reach a run of the base too, which then is no control; null without a reason. */
export async function whyShared(context: ChangeContext): Promise<string | null> {
  const { source, workflowInputs } = context;
  // The Action's inputs are in the workflow, which is compared.
  const id = !workflowInputs && valueFlags.find((one) => source.values[one] !== undefined);
  return id
    ? `a flag gives ${planField(id).path} to both sides; put it into the plan file`
    : doubtAbout(context);
}

/** Why a set-up that seems new may be one that moved with its plan; null without a reason. */
export async function doubtOfMove(base: string): Promise<string | null> {
  const advice = 'if Redis moves, change nothing else in the same pull request';
  if ((await readdir(base)).length === 0) return ` and lacks the working folder; ${advice}`;
  for await (const file of glob('**/*.{yml,yaml}', { cwd: base })) {
    if ((await pathKind(file)) !== 'missing' || (await pathKind(join(base, file))) !== 'file')
      continue;
    if (/redis|valkey/i.test(await readFile(join(base, file), 'utf8')))
      return `, but this change removes ${file}, which may have held it; ${advice}`;
  }
  return null;
}

/** Whether any file of the working folder declares or uses this namespace, or a folder is named so. */
export async function knowsNamespace(name: string): Promise<boolean> {
  const as = (key: string): RegExp =>
    new RegExp(String.raw`${key}["']?\s*[:=]\s*["']?${RegExp.escape(name)}(?![\w.-])`, 'i');
  const declares = (text: string): boolean =>
    as('namespace').test(text) ||
    (/kind\W+Namespace\b|kubernetes_namespace/.test(text) && as('name').test(text));
  for await (const file of glob('**/*.{yml,yaml,json,tf}', { exclude: ['**/node_modules'] })) {
    if (dirname(file).split(sep).includes(name)) return true;
    if ((await pathKind(file)) === 'file' && declares(await readFile(file, 'utf8'))) return true;
  }
  return false;
}

function pathsOf({ setup }: Plan): readonly string[] {
  const ofSources = [setup, ...(setup.steps ?? [])].flatMap((source) => [
    ...(source.manifests?.split('\n') ?? []),
    ...(source.chart ? [source.chart] : []),
    ...(source.repo?.startsWith('file://') ? [source.repo.slice('file://'.length)] : []),
    ...(source.values ?? []),
    ...filesSet(source.setFile),
  ]);
  return [...ofSources, ...certificateFiles(setup)];
}
