/** Why a pull request may change a run although the plan and the set-up look the same. */

import { glob, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { filesSet } from '../../kube/helm/chart-values.ts';
import type { Plan } from '../../model/plan.ts';
import { isOutside, pathKind } from '../../platform/files.ts';
import { commitOf } from '../base/base-checkout.ts';
import type { ChangeContext } from '../context.ts';
import { certificateFiles } from './setup-digest.ts';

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
  const filesIn = (root: string) => workflowFiles(root, workflowInputs !== undefined);
  const [ours, theirs] = [await filesIn('.'), await filesIn(base)];
  const changed = [...ours.keys(), ...theirs.keys()].find(
    (file) => ours.get(file) !== theirs.get(file),
  );
  if (changed !== undefined) return `${changed} changes`;
  // An image may be tagged with the commit, and both sides are read with that input.
  const texts = [...ours.values()].join('\n');
  const [computed] =
    Object.entries(workflowInputs ?? {}).find(([, lines]) =>
      lines.some((line) => !texts.includes(line)),
    ) ?? [];
  return computed === undefined
    ? null
    : `input ${computed} is not spelled out in the workflow, so it may differ for the base`;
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

/** The texts of the running workflow, and of the workflows and actions that may lead to this step. */
async function workflowFiles(
  root: string,
  isAction: boolean,
): Promise<ReadonlyMap<string, string>> {
  const running = /\.github\/workflows\/[^@]+/.exec(process.env.GITHUB_WORKFLOW_REF ?? '')?.[0];
  const texts = new Map<string, string>();
  const patterns = ['.github/{workflows,actions}/**/*.{yml,yaml}', '.gitlab-ci.yml'];
  for await (const file of glob(patterns, { cwd: root })) {
    if ((await pathKind(join(root, file))) !== 'file') continue;
    const text = await readFile(join(root, file), 'utf8');
    const matters =
      (isAction && running === undefined) || file === running || /redis-(k8s-)?chaos/.test(text);
    if (matters) texts.set(file, text);
  }
  return texts;
}
