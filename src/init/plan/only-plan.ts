/** The plan of a caller that names no set-up. Beside a plan, the shipped manifests must be asked for. */

import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { valuesAt } from '../../model/json-value.ts';
import { isReleaseFile } from '../../model/release-file.ts';
import type { PlanValues } from '../../plan/plan-values.ts';
import { namesSetup } from '../../plan/source-fields.ts';
import { isHelmfile, needsProgram } from '../../source/gitops/helmfile.ts';
import { checkoutsAround, Repository } from '../../source/gitops/repository.ts';
import { readPlan } from '../../source/plan-from.ts';
import { plansIn } from './plan-file.ts';

/** How the caller's user names a plan, and asks for the shipped manifests. */
interface Ways {
  readonly plan: (path: string) => string;
  readonly sample: string;
}

/** The nearest folder of the checkout that has plans, or else the checkout's root. */
export function rootAround(folder: string): string {
  const [checkout = folder] = checkoutsAround(folder);
  return folder === checkout || plansIn(folder).length > 0 ? folder : rootAround(dirname(folder));
}

/**
 * The path of the only plan, from `root`; null if the flags name a set-up or there is no plan.
 * @throws UsageError for several plans, and for one that needs consent
 */
export async function onlyPlan(
  root: string,
  flags: PlanValues,
  ways: Ways,
  signal: AbortSignal,
): Promise<string | null> {
  const [plan, ...others] = namesSetup(flags) ? [] : plansIn(root);
  if (plan === undefined) return null;
  const refusal = (why: string) =>
    new UsageError(`${why}: ${ways.plan(plan)}. For the tool's own manifests, pass ${ways.sample}`);
  if (others.length > 0)
    throw refusal(`there are several plans (${[plan, ...others].join(', ')}), so name one`);
  const { values } = await readPlan(relative('.', join(root, plan)), signal);
  // Naming a plan is the user's consent to its programs, its cluster and the variables that it reads.
  if ([values.provider, flags.provider].includes('kubeconfig'))
    throw refusal(`${plan} would use your own cluster, so name it to allow that`);
  if (
    valuesAt(values, /^(command|variable)$/).length > 0 ||
    valuesAt(values, /^(chart|toChart)$/).some((one) => startsHelmfile(resolve(root, one)))
  )
    throw refusal(`${plan} starts a program or reads a variable, so name it to allow that`);
  return plan;
}

/** As `onlyPlan`, for the Action and the API, which stay in their working folder. */
export async function onlyPlanHere(flags: PlanValues, signal: AbortSignal): Promise<string | null> {
  const root = rootAround(process.cwd());
  const ways = { plan: (path: string) => `pass plan: ${path}`, sample: 'topology: cluster' };
  const plan = await onlyPlan(root, flags, ways, signal);
  if (plan === null || root === process.cwd()) return plan;
  throw new UsageError(
    `the paths of ${plan} start at ${root}; work in that folder, or name a set-up`,
  );
}

function startsHelmfile(path: string): boolean {
  if (!isReleaseFile(path) || !existsSync(path)) return false;
  const repository = Repository.around(path);
  const file = repository.inside('.', path);
  if (file === null) return true;
  return isHelmfile(file, repository.text(file) ?? '') && needsProgram(repository, file) !== null;
}
