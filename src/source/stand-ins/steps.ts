import { addRunLabels } from '../../kube/labels.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import type { Setup } from '../setup.ts';
import type { PreparedStep } from '../step.ts';
import { withLabelAliases } from './node-labels.ts';
import { withSecretVolumes } from './secret-volumes.ts';
import { type Completed, standInFields, withStandIns } from './stand-ins.ts';
import { withStorageStandIns } from './storage.ts';

export interface PreparedSteps {
  readonly steps: readonly PreparedStep[];
  readonly setup: Setup;
  /** Left out without stand-ins. */
  readonly completed?: Completed;
}

/**
 * Adds the stand-ins to the last step, which is the set-up itself.
 * @param first the set-up from which this one is an upgrade
 * @throws UsageError for missing content that no stand-in can replace
 */
export function withStepStandIns(
  plan: Plan,
  runId: string,
  prepared: PreparedSteps,
  first: Completed | null = null,
): PreparedSteps {
  const { setup } = prepared;
  const earlier = prepared.steps.slice(0, -1);
  const own = prepared.steps.at(-1);
  if (own === undefined) return prepared;
  // A Secret in an operator's own namespace is of no use to the set-up.
  const ofSteps = earlier.flatMap(({ objects, namespace }) =>
    objects.filter(({ kind }) => kind !== 'Secret' || namespace === own.namespace),
  );
  const source = { objects: own.objects, leftOut: setup.leftOut };
  const completed = withStandIns(plan, runId, source, { ofSteps, first });
  if (completed === null) return prepared;
  const labels = { runId, namespace: own.namespace, clusterScoped: 'allow' } as const;
  const { chart: given } = own;
  // Helm renders the chart again on the cluster.
  const chart = given && {
    ...given,
    finish: (live: readonly KubeObject[]) => {
      const { objects } = withSecretVolumes(plan.setup, live, ofSteps);
      return given.finish(withStorageStandIns(objects.map(withLabelAliases), ofSteps).objects);
    },
  };
  const last = {
    ...own,
    ...(chart && { chart }),
    objects: addRunLabels(completed.objects, labels),
  };
  const steps = [...earlier, last];
  const objects = steps.flatMap((step) => step.objects);
  return {
    steps,
    completed,
    setup: { ...setup, objects, applied: objects, ...standInFields(plan, [completed]) },
  };
}
