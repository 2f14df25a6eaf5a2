import type { PlanFieldId, PlanValues } from './plan-values.ts';

export type OwnSource = 'manifests' | 'chart' | 'render' | null;

/** The first field that names a set-up of the user's own. */
export function ownSource(values: PlanValues): OwnSource {
  return (['manifests', 'chart', 'render'] as const).find((id) => values[id] !== undefined) ?? null;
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
  'dropFields',
  'namespace',
  'selector',
] as const satisfies readonly PlanFieldId[];
