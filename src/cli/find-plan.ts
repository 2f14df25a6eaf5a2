/** Finds the plan of a command, and the folder from which that plan's paths start. */

import { existsSync, globSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { plansIn, unusedPlansNote } from '../init/plan/plan-file.ts';
import { isMap } from '../model/json-value.ts';
import { isReleaseFile } from '../model/release-file.ts';
import type { PlanValues } from '../plan/plan-values.ts';
import { pathKind } from '../platform/files.ts';
import { print } from '../platform/outlet.ts';
import { isHelmfile, needsProgram } from '../source/gitops/helmfile.ts';
import { checkoutsAround, Repository } from '../source/gitops/repository.ts';
import { readPlan } from '../source/plan-from.ts';
import { type Invocation, parseArguments } from './arguments.ts';

type WithPlan = Extract<Invocation, { readonly planPath: string | null }>;

/** The folder of the user's shell, which `findPlan` may leave. */
export const userFolder = process.cwd();

/** Changes the working folder if the plan's paths start at the repository's root. */
export async function findPlan(
  argv: readonly string[],
  given: WithPlan,
  signal: AbortSignal,
): Promise<Invocation> {
  const [here, root] = [process.cwd(), rootAround(process.cwd())];
  const flags = given.flags.values;
  const say = (text: string | null) => text && print(`${text}\n`, 'stderr');
  let { planPath } = given;
  if (planPath === null) {
    planPath = await onlyPlan(root, flags, signal);
    if (planPath === null) {
      if (given.command !== 'fix') say(unusedPlansNote(root, given.command, flags));
      return given;
    }
  } else if (root === here || !(await needsRoot(planPath, root, flags, signal))) return given;
  else if (existsSync(planPath)) planPath = relative(root, planPath);
  const which = given.planPath === null ? ", the repository's only plan" : '';
  say(`using ${planPath}${which}${root === here ? '' : `; paths start at ${root}`}`);
  if (root === here) return { ...given, planPath };
  const moved = parseArguments(argv, (flag, text) => fromRoot(root, flag, text)) as WithPlan;
  process.chdir(root);
  return { ...moved, planPath };
}

/** The nearest folder of the checkout that has plans, or else the checkout's root. */
function rootAround(folder: string): string {
  const [checkout = folder] = checkoutsAround(folder);
  return folder === checkout || plansIn(folder).length > 0 ? folder : rootAround(dirname(folder));
}

async function onlyPlan(root: string, flags: PlanValues, signal: AbortSignal) {
  const { env, stdin } = process;
  // `lint | less` must lint what `lint` does.
  const isTerminal = stdin.isTTY && (process.stdout.isTTY || process.stderr.isTTY);
  if (!isTerminal || env.GITHUB_ACTIONS === 'true' || env.REDIS_K8S_CHAOS_NPM_START) return null;
  const { manifests, chart, topology, existing, assertOnly, provider } = flags;
  if (manifests || chart || topology || existing || assertOnly || provider === 'kubeconfig')
    return null;
  const [plan, other] = plansIn(root);
  if (plan === undefined || other !== undefined) return null;
  const { values } = await readPlan(relative('.', join(root, plan)), signal);
  // Naming a plan is the user's consent to its programs, its cluster and the variables that it reads.
  const needsConsent =
    values.provider === 'kubeconfig' ||
    valuesAt(values, /^(command|variable)$/).length > 0 ||
    valuesAt(values, /^(chart|toChart)$/).some((one) => startsHelmfile(resolve(root, one)));
  return needsConsent ? null : plan;
}

function startsHelmfile(path: string): boolean {
  if (!isReleaseFile(path) || !existsSync(path)) return false;
  const repository = Repository.around(path);
  const file = repository.inside('.', path);
  if (file === null) return true;
  return isHelmfile(file, repository.text(file) ?? '') && needsProgram(repository, file) !== null;
}

/** Whether the plan, or a path that it names, is found only from the root. */
async function needsRoot(plan: string, root: string, flags: PlanValues, signal: AbortSignal) {
  const isOnlyInRoot = (path: string) => !isFound('.', path) && isFound(root, path);
  if ((await pathKind(plan)) !== 'file') return isOnlyInRoot(plan);
  const values = Object.entries((await readPlan(plan, signal)).values);
  const inForce = Object.fromEntries(values.filter(([id]) => !(id in flags)));
  return valuesAt(inForce, /^((to)?(manifests|chart|values)|watch|podPatch|kubeconfig)$/i)
    .flatMap((text) => text.split('\n'))
    .some(isOnlyInRoot);
}

function isFound(folder: string, path: string): boolean {
  return existsSync(resolve(folder, path)) || globSync(path, { cwd: folder }).length > 0;
}

/** The texts under the matching keys, at any depth. */
function valuesAt(value: unknown, key: RegExp): string[] {
  if (!isMap(value) && !Array.isArray(value)) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    key.test(name) && inner ? [inner].flat().map(String) : valuesAt(inner, key),
  );
}

/** Where a flag's text has paths. */
const pathsOfFlags: readonly (readonly [flag: RegExp, paths: RegExp])[] = [
  [/^((to-)?(manifests|chart)|kubeconfig|pod-patch|report-dir|sarif)$/, /.+/g],
  [/^base$/, /^\..*/g],
  [/^(to-)?values$/, /[^,\n]+/g],
  [/^set-file$/, /(?<==)[^,]+/g],
  [/^tls(-client)?$/, /(?<=^file:|,)[^,]+/g],
  [/^(to-)?image$/, /(?<==)\.\.?\/[^,]*/g],
];

/** A flag's paths keep leading where they did. A text that is no path here, such as a URL, stays. */
function fromRoot(root: string, flag: string, text: string): string {
  const paths = pathsOfFlags.find(([names]) => names.test(flag))?.[1];
  const isOutput = flag === 'report-dir' || flag === 'sarif';
  const moved = (path: string) =>
    !isAbsolute(path) && (isOutput || isFound('.', path)) ? `./${relative(root, path)}` : path;
  return paths ? text.replace(paths, moved) : text;
}
