import { traitsOf } from '../../../fault/catalogue.ts';
import { stepsOf } from '../../../model/fault-step.ts';
import { asMap, changeAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Plan } from '../../../model/plan.ts';

const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';

/**
 * Moves our app or the generators to the control plane when the plan powers off workers. A lost app
 * pod keeps getting requests until its node is NotReady, and that outage would be blamed on the
 * set-up.
 */
export function awayFromLostNodes(app: readonly KubeObject[], plan: Plan): readonly KubeObject[] {
  if (!stepsOf(plan.faults).some(({ fault }) => traitsOf(fault).ends === 'power')) return app;
  return app.map((object) =>
    object.kind === 'Deployment' || object.kind === 'Job'
      ? (changeAt(object, ['spec', 'template', 'spec'], (spec) => ({
          ...asMap(spec),
          nodeSelector: { [controlPlaneLabel]: '' },
          tolerations: [{ key: controlPlaneLabel, operator: 'Exists' }],
        })) as KubeObject)
      : object,
  );
}
