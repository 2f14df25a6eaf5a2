/** Finds the plan of a command, and the folder from which that plan's paths start. */

import { existsSync, globSync } from 'node:fs';
import { isAbsolute, relative, resolve } from 'node:path';
import { onlyPlan, rootAround } from '../init/plan/only-plan.ts';
import { valuesAt } from '../model/json-value.ts';
import { shellWord } from '../model/text/shell-word.ts';
import type { PlanValues } from '../plan/plan-values.ts';
import { pathKind } from '../platform/files.ts';
import { print } from '../platform/outlet.ts';
import { expectFolders } from '../platform/own-checkout.ts';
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
  expectFolders(flags.reportDir, 'baseRef' in given ? given.baseRef : null);
  let { planPath } = given;
  if (planPath === null) {
    if (process.env.REDIS_K8S_CHAOS_NPM_START) return given;
    const ways = {
      plan: (path: string) => `redis-k8s-chaos ${given.command} ${shellWord(path)}`,
      sample: '--topology cluster',
    };
    planPath = await onlyPlan(root, flags, ways, signal);
    if (planPath === null) return given;
  } else if (root === here || !(await needsRoot(planPath, root, flags, signal))) return given;
  else if (existsSync(planPath)) planPath = relative(root, planPath);
  const which = given.planPath === null ? ", the repository's only plan" : '';
  const start = root === here ? '' : `; paths start at ${root}`;
  print(`using ${planPath}${which}${start}\n`, 'stderr');
  if (root === here) return { ...given, planPath };
  const moved = parseArguments(argv, (flag, text) => fromRoot(root, flag, text)) as WithPlan;
  process.chdir(root);
  return { ...moved, planPath };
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

/** Where a flag's text has paths. */
const pathsOfFlags: readonly (readonly [flag: RegExp, paths: RegExp])[] = [
  [/^((to-)?(manifests|chart)|kubeconfig|pod-patch|report-dir|sarif|parts)$/, /.+/g],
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
