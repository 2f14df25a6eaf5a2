import { assignmentPattern, suggestsSecret, unescaped } from '../kube/helm/chart-values.ts';
import type { Plan } from '../model/plan.ts';
import { redactionMark } from '../model/text/hidden-values.ts';
import { hideProbeSecrets } from './probe-secrets.ts';
import type { Redact } from './redact.ts';

/**
 * The plan to show or store: single values of charts are hidden where their key suggests a secret,
 * and where `redact` knows them as one. So are the probes' secrets.
 */
export function hideChartSecrets(plan: Plan, redact: Redact): Plan {
  const hide = (texts: readonly string[]) => texts.map((text) => hideValues(text, redact));
  const hidden = <T extends Pick<Plan['setup'], 'set' | 'setString'>>(chart: T): T => ({
    ...chart,
    ...(chart.set && { set: hide(chart.set) }),
    ...(chart.setString && { setString: hide(chart.setString) }),
  });
  const { steps } = plan.setup;
  const toSet = plan.faults.toSet && hide(plan.faults.toSet);
  return {
    ...plan,
    setup: { ...hidden(plan.setup), ...(steps && { steps: steps.map(hidden) }) },
    faults: { ...plan.faults, ...(toSet && { toSet }) },
    ...(plan.probes && { probes: plan.probes.map((probe) => hideProbeSecrets(probe, redact)) }),
  };
}

function hideValues(text: string, redact: Redact): string {
  return text.replaceAll(assignmentPattern, (whole, key: string | undefined, value: string) => {
    if (key === undefined || ['', 'true', 'false', 'null'].includes(value)) return whole;
    const isSecret = suggestsSecret(key) || redact(unescaped(value)) !== unescaped(value);
    return isSecret ? `${key}=${redactionMark}` : whole;
  });
}
