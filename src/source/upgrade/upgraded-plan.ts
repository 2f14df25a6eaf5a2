import { withoutReplaced } from '../../kube/helm/chart-values.ts';
import { UsageError } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import { isReleaseFile } from '../../model/release-file.ts';
import { releaseName } from '../render/chart.ts';

/**
 * The plan that would install the new set-up, in the same namespace and as the same release.
 * @param installed the name of the first release, which a GitOps file may have declared
 */
export function upgradedPlan(plan: Plan, namespace: string, installed?: string): Plan {
  const { setup, faults } = plan;
  const { repo, chartVersion, setString = [], setFile = [], render, ...rest } = setup;
  const nextRender = (faults.toManifests ?? faults.toChart) ? faults.toRender : render;
  const { toSet = [] } = faults;
  // If the set-up has both a chart and manifests, keep whichever the upgrade does not replace.
  const hasBoth = setup.chart !== null && setup.manifests !== null;
  const chart =
    hasBoth || faults.toManifests === undefined ? (faults.toChart ?? setup.chart) : null;
  const version = faults.toChartVersion ?? (chart === setup.chart ? chartVersion : undefined);
  const isInRepo =
    repo !== undefined &&
    (isReleaseFile(chart) ? isReleaseFile(setup.chart) : /^\w[\w.-]*(?<!\.tgz)$/.test(chart ?? ''));
  const release =
    installed ?? setup.releaseName ?? (setup.chart === null ? null : releaseName(setup.chart));
  return {
    ...plan,
    provider: { ...plan.provider, namespace },
    setup: {
      ...rest,
      ...faults.toLogin,
      ...(nextRender && { render: nextRender }),
      manifests: faults.toManifests ?? (hasBoth || chart === null ? setup.manifests : null),
      ...(faults.toSteps && { steps: faults.toSteps }),
      chart,
      ...(isInRepo && { repo }),
      ...(version !== undefined && { chartVersion: version }),
      values: faults.toValues ?? setup.values,
      set: [...(setup.set ?? []), ...toSet],
      // Helm reads these after --set, so they would win.
      setString: withoutReplaced(setString, toSet),
      setFile: withoutReplaced(setFile, toSet),
      ...(release !== null && { releaseName: release }),
    },
  };
}

/** Throws the error again, and says in a UsageError that it is about the new set-up. */
export function blameNextSetup(error: unknown): never {
  if (error instanceof UsageError) error.message += ' (in the set-up to upgrade to)';
  throw error;
}
