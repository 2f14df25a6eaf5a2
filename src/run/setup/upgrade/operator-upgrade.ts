/** Prepares the upgrade of a set-up whose servers an operator creates. */

import { findFault } from '../../../fault/catalogue.ts';
import { addRunLabels } from '../../../kube/labels.ts';
import { operatorOwner } from '../../../kube/owned-workloads.ts';
import { UnsuitableFaultError, UsageError } from '../../../model/errors.ts';
import { upgradeFault } from '../../../model/fault.ts';
import { stepsOf } from '../../../model/fault-step.ts';
import type { Plan } from '../../../model/plan.ts';
import { isReleaseFile } from '../../../model/release-file.ts';
import { withNextPassword } from '../../../source/login/credentials.ts';
import { serversIn } from '../../../source/parts/redis-service.ts';
import { prepareSteps } from '../../../source/prepare-steps.ts';
import { declaredFacts } from '../../../source/server-facts.ts';
import type { PreparedUpgrade, Setup } from '../../../source/setup.ts';
import type { Where } from '../../../source/source.ts';
import {
  type PreparedSteps,
  standInFields,
  withStepStandIns,
} from '../../../source/stand-ins/stand-ins.ts';
import type { OperatorChange } from '../../../source/step.ts';
import { blameNextSetup, upgradedPlan } from '../../../source/upgrade/render-upgrade.ts';
import { nameOf, objectsAfter } from '../../../source/upgrade/rollout.ts';
import { upgradedCredentials } from '../login/pending-login.ts';
import {
  changedObjects,
  operatorChange,
  rolloutOfChange,
  rolloutOfStep,
} from './operator-change.ts';
import {
  changesPassword,
  type PreparedSetup,
  refuseChangedTls,
  refuseJudgedClients,
} from './prepare-upgrade.ts';

/**
 * Reads the new set-up with its steps, and adds the change to the first one; touches nothing.
 * @throws UsageError for a change that the run could not follow
 */
export async function withNextSteps(
  plan: Plan,
  runId: string,
  first: PreparedSteps,
  { where, signal }: { readonly where: Where; readonly signal: AbortSignal },
): Promise<Setup> {
  const { setup, steps } = first;
  const releases = steps.map(({ chart }) => chart?.rendered.release.name);
  const upgraded = upgradedPlan(plan, setup.namespace, releases.at(-1));
  // A release keeps its name when its chart comes from another folder.
  const nextSteps = upgraded.setup.steps?.map((step, index) => {
    const releaseName = step.chart && !isReleaseFile(step.chart) && releases[index];
    return releaseName ? { releaseName, ...step } : step;
  });
  const nextPlan = { ...plan, setup: { ...upgraded.setup, steps: nextSteps ?? [] } };
  const read = await prepareSteps(nextPlan, runId, where, { signal }).catch(blameNextSetup);
  const next = withStepStandIns(nextPlan, runId, read, first.completed);
  return {
    ...setup,
    ...standInFields(plan, [first.completed ?? null, next.completed ?? null]),
    upgrade: upgradeOf(setup, await operatorChange(plan, first, next, signal)),
  };
}

/**
 * The plan with one upgrade, whatever the topology. The run cannot restart what an operator has rolled.
 * @throws UsageError for a plan that rolls the pods again
 */
export function withOneUpgrade(plan: Plan): Plan {
  const { faults } = plan;
  const steps = stepsOf(faults);
  const later = steps.slice(steps.findIndex(({ fault }) => fault === upgradeFault) + 1);
  const isRepeated = Math.max(faults.failovers ?? 1, faults.repetitions ?? 1) > 1 || faults.minutes;
  if (isRepeated || later.some(({ fault }) => findFault(fault).changesWorkloads)) {
    throw new UsageError(
      'an operator rolls a change out once, so the plan can neither repeat the fault upgrade nor roll the pods after it',
    );
  }
  return { ...plan, faults: { ...faults, ...(!faults.steps?.length && { failovers: 1 }) } };
}

/**
 * Adds the change to the running set-up. Our pods get a new password beside the old one.
 * @throws UsageError for a change that the run could not follow
 */
export function withOperatorUpgrade(
  plan: Plan,
  runId: string,
  { setup, credentials }: PreparedSetup,
  change: OperatorChange,
): Setup {
  const theirs = setup.objects.filter((one) => !setup.applied.includes(one));
  const unowned = serversIn(theirs).find((one) => !operatorOwner(one));
  if (unowned) {
    throw new UnsuitableFaultError(
      `fault upgrade follows an operator by its owner references, and ${nameOf(unowned)} has none`,
    );
  }
  const upgrade = upgradeOf(setup, change);
  const secrets = change.steps
    .flatMap((step) => changedObjects(step.old, rolloutOfStep(step).objects))
    .filter(({ kind, metadata }) => kind === 'Secret' && metadata.namespace === setup.namespace);
  const after = objectsAfter(theirs, { objects: secrets });
  const { tls, ...login } = upgradedCredentials(plan, credentials, theirs, after).credentials;
  refuseChangedTls(credentials.tls, tls);
  if (changesPassword(setup, login)) refuseJudgedClients(plan);
  const labels = { runId, namespace: setup.namespace, clusterScoped: 'allow' } as const;
  const applied = addRunLabels(withNextPassword(setup.applied, setup, login), labels);
  return { ...setup, applied, objects: [...theirs, ...applied], upgrade: { ...upgrade, ...login } };
}

function upgradeOf(setup: Setup, change: OperatorChange): PreparedUpgrade {
  const { user, password, sentinelPassword } = setup;
  return {
    ...rolloutOfChange(change),
    user,
    password,
    sentinelPassword,
    // The places follow once the operator has made its new objects.
    places: [],
    servers: [],
    declared: declaredFacts(setup),
    loadPolicies: { added: [], removed: [] },
  };
}
