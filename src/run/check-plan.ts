import { assignments } from '../kube/helm/chart-values.ts';
import { undefinedFieldWarnings } from '../kube/undefined-fields.ts';
import { type Attempt, stopAtFirst, withAllObstacles } from '../model/obstacles.ts';
import type { Plan, ProviderName } from '../model/plan.ts';
import { remarkTexts } from '../model/remark.ts';
import { redactionMark } from '../model/text/hidden-values.ts';
import { singleValues } from '../redact/chart-secrets.ts';
import { checkOneSetup } from '../source/parts/declared-setups.ts';
import { serversIn } from '../source/parts/redis-service.ts';
import { checkScheduling } from '../source/scheduling/unschedulable.ts';
import { crlfWarnings } from '../source/server/mistakes.ts';
import { unsupportedRemarks } from '../source/server/unsupported.ts';
import type { Setup } from '../source/setup.ts';
import type { Where } from '../source/source.ts';
import type { PreparedStep } from '../source/step.ts';
import { chooseProvider, obstacleOf, refuseObstacle } from '../source/target/choose-provider.ts';
import { refuseUnfitFaults } from '../source/target/fault-fit.ts';
import {
  imageWarnings,
  operatorImageWarnings,
  undefinedKindWarnings,
  untestedFamilies,
} from '../source/target/warnings.ts';
import { whereOf } from '../source/target/where.ts';
import { confinementGaps, gapWarnings } from './setup/confinement.ts';
import { refuseOtherTopology, refuseUnfitReplicas } from './setup/declared-topology.ts';
import { disksOf, refuseMissingDisks } from './setup/disks.ts';
import { refuseSeveralUsers } from './setup/login/declared-logins.ts';
import { readSetup } from './setup/read-setup.ts';
import { bothSides } from './setup/replace-images.ts';

export interface CheckedPlan {
  /** With the provider's settings as a run would choose them. */
  readonly plan: Plan;
  readonly setup: Setup;
  /** Null when the set-up is simply deployed. */
  readonly steps: readonly PreparedStep[] | null;
  /** What a run may hit; one line each. */
  readonly warnings: readonly string[];
  /** Why the embedded provider cannot run the set-up, with the way out; null when it can. */
  readonly needsKind: string | null;
}

/**
 * Reads a plan's set-up as a run would, and checks all that can be checked before one. Touches
 * nothing.
 * @param rendered what the caller has rendered of the plan's source already
 * @param isToRunHere whether this machine must also have a provider for the set-up
 * @throws UsageError with all that a run would refuse
 */
export function checkPlan(
  given: Plan,
  signal: AbortSignal,
  rendered: Pick<Where, 'read' | 'chart'> = {},
  isToRunHere = false,
): Promise<CheckedPlan> {
  return withAllObstacles(async (attempt) => {
    const where = { ...(await whereOf(given, 'r0', signal)), ...rendered, attempt };
    const { plan, setup, steps } = await readSetup(given, 'r0', where, signal);
    const warnings = [
      ...gapWarnings(plan, confinementGaps({ plan, setup, steps }, plan.provider.name)),
      ...crlfWarnings(setup.objects),
      ...imageWarnings(plan, bothSides(plan, setup).flat()),
      ...(await checkStart(plan, setup, signal, attempt)),
    ];
    const provider = await providerOfFaults(plan, setup, signal);
    await attempt(() => refuseMissingDisks(plan, provider, signal));
    const needsKind = await obstacleOf(plan, setup);
    if (isToRunHere) await refuseObstacle(given, needsKind, signal);
    return { plan, setup, steps, warnings, needsKind };
  });
}

/**
 * Looks in the manifests for what a run would otherwise find only on its cluster.
 * @returns warnings, where they do not decide
 * @throws UsageError for several set-ups or users, another topology, a fault that cannot run, and pods
 * that no node takes
 */
export async function checkStart(
  plan: Plan,
  setup: Setup,
  signal: AbortSignal,
  attempt: Attempt = stopAtFirst,
): Promise<readonly string[]> {
  const { objects } = setup;
  const servers = serversIn(objects);
  const warnings = [
    ...unsupportedRemarks(objects, servers),
    ...remarkTexts(untestedFamilies(plan, bothSides(plan, setup).flat())),
    ...((await attempt(() => checkOneSetup(plan, setup))) ?? []),
    ...hiddenValueWarnings(plan),
    ...undefinedKindWarnings(plan, objects),
    ...new Set(
      [objects, setup.upgrade?.byOperator?.next.objects ?? []].flatMap(undefinedFieldWarnings),
    ),
    ...(await operatorImageWarnings(plan, setup, signal)),
  ];
  const provider = await providerOfFaults(plan, setup, signal);
  const facts = { provider, servers, objects };
  await attempt(() => refuseUnfitFaults(plan, facts));
  const scheduling = await attempt(() => checkScheduling(plan, setup, signal));
  await attempt(() => refuseOtherTopology(plan, facts));
  await attempt(() => refuseUnfitReplicas(plan, setup, facts));
  await attempt(() => refuseSeveralUsers(plan, setup));
  return [...warnings, ...(scheduling ?? [])];
}

/** A report's plan.yaml has the mark in place of each value that may be a secret. */
function hiddenValueWarnings(plan: Plan): readonly string[] {
  const keys = assignments(singleValues(plan))
    .filter(({ value }) => value.includes(redactionMark))
    .map(({ key }) => key);
  return keys.length === 0
    ? []
    : [
        `the chart gets ${redactionMark} for ${keys.join(', ')}, as a report hides it; put the value back if it matters`,
      ];
}

/** The two providers of `auto` differ only in their disks, so no other fault probes the machine. */
async function providerOfFaults(
  plan: Plan,
  setup: Setup,
  signal: AbortSignal,
): Promise<ProviderName> {
  const { name } = plan.provider;
  if (name !== 'auto') return name;
  return disksOf(plan) === null ? 'kind' : chooseProvider(plan, signal, setup);
}
