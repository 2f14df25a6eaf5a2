/** The workflows for plans, and what the user does next with them. */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { isReleaseFile } from '../model/release-file.ts';
import type { PlanValues } from '../plan/plan-values.ts';
import { findReleases } from '../source/gitops/find-releases.ts';
import {
  isSpread,
  nightlyPath,
  nightlyText,
  requiredCheck,
  type WorkflowPlan,
  workflowPath,
  workflowText,
} from './workflow-file.ts';

export function needsHelmfile(root: string, { chart = '' }: PlanValues): boolean {
  if (!isReleaseFile(chart)) return false;
  return findReleases(root, [chart]).some(({ kind, name }) => kind === 'Helmfile' && name === null);
}

/** The text of each workflow to write, by its path. */
export function workflowTexts(
  root: string,
  action: string,
  plans: readonly WorkflowPlan[],
  singleJob = false,
): Record<string, string> {
  // A team may have copied the nightly by hand.
  const needsNightly = !existsSync(join(root, nightlyPath));
  return {
    [workflowPath]: workflowText(action, plans, singleJob),
    ...(needsNightly && { [nightlyPath]: nightlyText(action, plans) }),
  };
}

/**
 * @param written the paths that `init` wrote
 * @param defaultAction the reference in the workflow, unless the user gave it
 */
export function workflowSteps(
  written: readonly string[],
  plans: readonly WorkflowPlan[],
  defaultAction: string | null,
  singleJob = false,
): string[] {
  return [
    ...(plans.some(({ renders }) => renders)
      ? [
          'In both workflows, install the programs that setup.render needs, with pinned versions, before each step chaos. A comment marks the place.',
        ]
      : []),
    ...(defaultAction === null
      ? []
      : [
          `In each new workflow, replace ${defaultAction} by the repository and commit that you trust.`,
        ]),
    ...(plans.some(({ needsSubmodules }) => needsSubmodules)
      ? [
          'The workflows fetch the submodules. If one is private, give each checkout a token that can read it.',
        ]
      : []),
    ...(written.includes(nightlyPath)
      ? []
      : [`${nightlyPath} exists and was left as it is. Check that it runs each plan above.`]),
    `Add ${posix.join(plans[0]?.reportDir ?? 'report', '/')} to .gitignore, because each run writes that folder.`,
    'Commit these files and open a pull request.',
    `To block pull requests that fail, require the check ${requiredCheck} in the branch's rules.`,
    ...(isSpread(plans, singleJob)
      ? [
          'To be fast, the check gives each deployment its own runner. A healthy change to Redis then costs four deployments, where a single job makes two. For that job, delete these files and run init with --single-job.',
        ]
      : []),
  ];
}

export function tryStep(path: string, needsKind = false): string {
  return needsKind
    ? `Try it with Docker or Podman, because embedded cannot run it: redis-k8s-chaos run ${path} --provider kind`
    : `Try it: redis-k8s-chaos run ${path}`;
}
