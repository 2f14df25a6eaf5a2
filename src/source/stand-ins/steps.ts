import { addRunLabels } from '../../kube/labels.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import type { PreparedStep } from '../prepare-steps.ts';
import type { Setup } from '../setup.ts';
import { withLabelAliases } from './node-labels.ts';
import { withSecretVolumes } from './secret-volumes.ts';
import { standInFields, withStandIns } from './stand-ins.ts';
import { withStorageStandIns } from './storage.ts';

interface PreparedSteps {
  readonly steps: readonly PreparedStep[];
  readonly setup: Setup;
}

/**
 * Adds the stand-ins to the last step, which is the set-up itself.
 * @throws UsageError for missing content that no stand-in can replace
 */
export function withStepStandIns(
  plan: Plan,
  runId: string,
  prepared: PreparedSteps,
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
  const completed = withStandIns(plan, runId, source, { ofSteps });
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
    setup: { ...setup, objects, applied: objects, ...standInFields(plan, [completed]) },
  };
}
