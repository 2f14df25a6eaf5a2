import { withConfinedSchemas } from '../kube/helm/schema-references.ts';
import { upgradeWarnings } from '../lint/next-release.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Plan } from '../model/plan.ts';
import { isConfinedByPolicy } from '../model/provider-traits.ts';
import { formatPlan } from '../plan/format.ts';
import type { PlanSource } from '../plan/plan-source.ts';
import { print, verbatim } from '../platform/outlet.ts';
import { hideChartSecrets } from '../redact/chart-secrets.ts';
import { withSafeProbeNames } from '../redact/probe-secrets.ts';
import { hiddenValuesComment } from '../report/replay.ts';
import { checkPlan } from '../run/check-plan.ts';
import { hidingSecretsOf } from '../run/evidence/records.ts';
import { expectedServerLines } from '../run/find/found-text.ts';
import { livePlan } from '../run/find/live-plan.ts';
import { plannedFaultLines } from '../run/planned-faults.ts';
import { planFrom } from '../source/plan-from.ts';
import { releaseRemarks } from '../source/render/chart.ts';
import { selectionRemarks } from '../source/select/plan-selection.ts';
import type { PreparedStep } from '../source/step.ts';
import { printResult } from './print-summary.ts';

export interface PlanInvocation {
  readonly planPath: string | null;
  readonly flags: PlanSource;
  readonly json: boolean;
}

function nameOf({ kind, metadata: { name } }: KubeObject): string {
  return `${kind}/${name}`;
}

/** What a step of the plan would run, and what it would wait for. */
function stepLines({ called, command, objects, waitFor }: PreparedStep): readonly string[] {
  return [
    `# ${called} would ${command === null ? 'apply' : `run: ${command}`}`,
    ...objects.map((object) => `#   ${nameOf(object)}`),
    ...waitFor.map(({ kind, name, condition }) => `#   and wait for ${kind}/${name}: ${condition}`),
  ];
}

/**
 * `plan`: prints what a run would do, as a plan file with the seed, and what it would apply.
 * Touches nothing.
 */
export function planCommand(invocation: PlanInvocation, signal: AbortSignal): Promise<number> {
  return withConfinedSchemas(() => printPlan(invocation, signal));
}

async function printPlan(invocation: PlanInvocation, signal: AbortSignal): Promise<number> {
  const plan: Plan = await planFrom(invocation.planPath, invocation.flags, 'auto', signal);
  const checked = await checkPlan(plan, signal, {}, true);
  const { setup, steps } = checked;
  const needsKind = plan.provider.name === 'kind' ? null : checked.needsKind;
  const faults = plannedFaultLines(checked);
  const warnings = [...checked.warnings, ...upgradeWarnings(plan, setup)];
  const objects = setup.applied.map(nameOf);
  const now = setup.existing === null || steps ? [] : await livePlan(plan, setup, signal);
  const redact = hidingSecretsOf(plan, setup);
  const shown = hideChartSecrets(withSafeProbeNames(plan, redact), redact);
  const { standIns = [], redisService } = setup;
  if (invocation.json) {
    const leftOut = (setup.leftOut ?? []).map(nameOf);
    printResult(
      { plan: shown, objects, faults, now, warnings, leftOut, standIns, redisService },
      true,
      () => '',
    );
    return 0;
  }
  const comments = [
    ...(formatPlan(shown) === formatPlan(plan) ? [] : [hiddenValuesComment]),
    ...(steps === null
      ? [
          '# would search for Redis servers (identified by their replies):',
          ...expectedServerLines(setup).map((line) => `#   ${line}`),
          '# would apply:',
          ...objects.map((name) => `#   ${name}`),
          ...(now.length > 0 ? ['# current state:', ...now.map((line) => `#   ${line}`)] : []),
        ]
      : [
          ...steps.flatMap(stepLines),
          '# would then find the resulting Redis pods, and apply its own app and observer',
        ]),
    '# would inject:',
    ...faults.map((line) => `#   ${line}`),
    ...(redisService
      ? [`# would reach Redis through Service ${redisService.name}, because ${redisService.reason}`]
      : []),
    ...(needsKind === null ? [] : [`# would use kind: ${needsKind.split('; ')[0]}`]),
    ...(isConfinedByPolicy(plan)
      ? [
          '# would first prove with two pods that the cluster enforces NetworkPolicies, and add some that let your pods reach only the run, DNS and the API server',
        ]
      : []),
    ...releaseRemarks(setup).map((line) => `# ${line}`),
    ...selectionRemarks(setup.remarks).map((line) => `# ${line}`),
    ...standIns.map(({ text }) => `# stand-in: ${text}`),
    ...(plan.load.clients
      ? [
          '# would add a ConfigMap, a Service and a Deployment for each client, once Redis is healthy',
        ]
      : []),
    ...(setup.upgrade?.changes ?? []).map((change) => `# upgrade: ${change}`),
    ...warnings.map((warning) => `# warning: ${warning}`),
  ];
  verbatim.stdout.write(formatPlan(shown));
  for (const comment of comments) print(`${comment}\n`);
  return 0;
}
