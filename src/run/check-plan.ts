import { assignments } from '../kube/helm/chart-values.ts';
import { undefinedFieldWarnings } from '../kube/undefined-fields.ts';
import type { Plan, ProviderName } from '../model/plan.ts';
import { redactionMark } from '../model/text/hidden-values.ts';
import { singleValues } from '../redact/chart-secrets.ts';
import { checkOneSetup } from '../source/parts/declared-setups.ts';
import { serversIn } from '../source/parts/redis-service.ts';
import { crlfWarnings } from '../source/render/crlf-scripts.ts';
import { checkScheduling } from '../source/scheduling/unschedulable.ts';
import { unsupportedRemarks } from '../source/server/unsupported.ts';
import type { Setup } from '../source/setup.ts';
import type { Where } from '../source/source.ts';
import type { PreparedStep } from '../source/step.ts';
import { chooseProvider, obstacleOf } from '../source/target/choose-provider.ts';
import { refuseUnfitFaults } from '../source/target/fault-fit.ts';
import { imageWarnings } from '../source/target/image-warnings.ts';
import { untestedFamilies } from '../source/target/ip-family.ts';
import {
  operatorImageWarnings,
  undefinedKindWarnings,
} from '../source/target/operator-warnings.ts';
import { whereOf } from '../source/target/where.ts';
import { confinementGaps, gapWarnings } from './setup/confinement.ts';
import { disksOf, refuseMissingDisks } from './setup/disks.ts';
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
 * @throws UsageError for what a run would refuse
 */
export async function checkPlan(
  given: Plan,
  signal: AbortSignal,
  rendered: Pick<Where, 'read' | 'chart'> = {},
): Promise<CheckedPlan> {
  const where = { ...(await whereOf(given, 'r0', signal)), ...rendered };
  const { plan, setup, steps } = await readSetup(given, 'r0', where, signal);
  const warnings = [
    ...gapWarnings(plan, confinementGaps({ plan, setup, steps }, plan.provider.name)),
    ...crlfWarnings(setup.objects),
    ...imageWarnings(plan, bothSides(plan, setup).flat()),
    ...(await checkStart(plan, setup, signal)),
  ];
  await refuseMissingDisks(plan, await providerOfFaults(plan, setup, signal), signal);
  return { plan, setup, steps, warnings, needsKind: await obstacleOf(plan, setup) };
}

/**
 * Looks in the manifests for what a run would otherwise find only on its cluster.
 * @returns warnings, where they do not decide
 * @throws UsageError for several set-ups, for a fault that cannot run, and for pods that no node takes
 */
export async function checkStart(
  plan: Plan,
  setup: Setup,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { objects } = setup;
  const servers = serversIn(objects);
  const warnings = [
    ...unsupportedRemarks(objects, servers),
    ...untestedFamilies(plan, bothSides(plan, setup).flat()),
    ...checkOneSetup(plan, setup),
    ...hiddenValueWarnings(plan),
    ...undefinedKindWarnings(plan, objects),
    ...new Set(
      [objects, setup.upgrade?.byOperator?.next.objects ?? []].flatMap(undefinedFieldWarnings),
    ),
    ...(await operatorImageWarnings(plan, setup, signal)),
  ];
  const provider = await providerOfFaults(plan, setup, signal);
  refuseUnfitFaults(plan, { provider, servers, objects });
  return [...warnings, ...(await checkScheduling(plan, setup, signal))];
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
