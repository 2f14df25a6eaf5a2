import { UsageError } from '../model/errors.ts';
import type { PlanFieldId, PlanValues } from './plan-values.ts';

export type OwnSource = 'manifests' | 'chart' | 'render' | null;

/** The first field that names a set-up of the user's own. */
export function ownSource(values: PlanValues): OwnSource {
  return (['manifests', 'chart', 'render'] as const).find((id) => values[id] !== undefined) ?? null;
}

export function namesSetup(flags: PlanValues): boolean {
  const { topology, existing, assertOnly, provider } = flags;
  const isDeployed = existing ?? (assertOnly && provider === 'kubeconfig');
  return Boolean(ownSource(flags) || topology || isDeployed);
}

export const waysToSetup =
  'write a plan with redis-k8s-chaos init, or name your files with --manifests or --chart';

/** @throws UsageError where lint would read the shipped manifests, and pass, without being asked to */
export function requireSetupToLint(planPath: string | null, flags: PlanValues): void {
  if (planPath !== null || namesSetup(flags)) return;
  throw new UsageError(
    `lint found no plan, and no set-up is named; ${waysToSetup}. For the tool's own manifests, pass --topology cluster`,
  );
}

/** The fields that say which objects a set-up has: all that `lint` needs of a plan. */
export const sourceFieldIds = [
  'topology',
  'manifests',
  'render',
  'runRender',
  'assumes',
  'chart',
  'repo',
  'chartVersion',
  'values',
  'set',
  'setString',
  'setFile',
  'releaseName',
  'site',
  'runHelmfile',
  'helmfileEnvironment',
  'onlyRedis',
  'include',
  'exclude',
  'dropFields',
  'namespace',
  'selector',
] as const satisfies readonly PlanFieldId[];
