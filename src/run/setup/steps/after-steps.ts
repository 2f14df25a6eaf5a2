import type { ProgramSearch } from '../../../kube/kustomize/program.ts';
import { serversIn } from '../../../source/parts/redis-service.ts';
import type { Setup } from '../../../source/setup.ts';
import type { Where } from '../../../source/source.ts';
import type { PreparedStep } from '../../../source/step.ts';
import { withoutUnsupportedHolds } from '../../../source/target/fault-fit.ts';
import type { RunContext } from '../../context.ts';
import { SetupBroken } from '../../context.ts';
import { prepareSetup } from '../prepare.ts';
import { supplyStandIns } from '../start/supply-stand-ins.ts';
import { listCreatedObjects, owningResources } from './created-objects.ts';
import { operatorsElsewhere } from './operator-logs.ts';
import { awaitOperatorPods } from './operator-pods.ts';
import { runSteps } from './run-steps.ts';
import { renderedAgainst } from './upgrade-steps.ts';

/**
 * Applies the plan's steps and then the set-up, waits until the servers' pods exist, and continues
 * as with an existing set-up. Only running pods show which of them are servers, and only their
 * controller knows their names.
 * @returns the context to continue with, whose plan suits the controller of the pods
 */
export async function afterSteps(
  context: RunContext,
  steps: readonly PreparedStep[],
  where: Where,
  search: Partial<ProgramSearch>,
): Promise<RunContext> {
  const { runId, recorder, progress } = context;
  const onChange = (setup: Setup): void => context.onSetupChange?.({ plan: context.plan, setup });
  const prepared = await runSteps(context, steps.slice(0, -1), onChange);
  const supplied = await supplyStandIns({ ...context, setup: prepared });
  onChange(supplied);
  const own = steps.slice(-1).map((step) => ({
    ...step,
    objects: step.objects.filter((object) => supplied.applied.includes(object)),
  }));
  const made = await runSteps({ ...context, setup: supplied }, own, onChange);
  const readCreated = async () => {
    const objects = await listCreatedObjects(context);
    return { objects, owners: await owningResources(context, objects, made.applied) };
  };
  await awaitOperatorPods(context, made.applied).catch(async (error: unknown) => {
    // Lint's rules may say why the pods do not start.
    if (error instanceof SetupBroken)
      onChange({ ...made, ...(await readCreated()), before: made.applied });
    throw error;
  });
  const { objects: existing, owners } = await readCreated();
  const change = made.upgrade?.byOperator;
  const operatorChange = change && (await renderedAgainst(context, change, made.applied));
  const operators = await operatorsElsewhere(context);
  const setup = await prepareSetup(
    context.plan,
    runId,
    { ...where, existing, operators, operatorChange },
    search,
  );
  const { plan, remark } = withoutUnsupportedHolds(context.plan, serversIn(setup.objects));
  if (remark !== null) {
    recorder.record({ kind: 'note', text: remark });
    progress.say(remark);
  }
  const remarks = [...made.remarks, ...setup.remarks];
  const ofSteps = { operators, owners, before: made.applied, releases: made.releases ?? [] };
  const { standIns } = made;
  const clientSource = setup.clientSource && { ...setup.clientSource, leftOut: made.leftOut };
  return {
    ...context,
    plan,
    setup: {
      ...setup,
      remarks,
      ...ofSteps,
      ...(standIns && { standIns }),
      ...(clientSource && { clientSource }),
    },
  };
}
