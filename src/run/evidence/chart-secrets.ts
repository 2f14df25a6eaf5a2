import type { Plan } from '../../model/plan.ts';
import type { Redact } from './redact.ts';
import { redactionMark } from './secret-patterns.ts';

/** One `KEY=VALUE` of Helm's `--set`. A comma ends it, unless it is escaped or in a `{list}`. */
const assignment = /((?:\\.|[^\\,=])+)=((?:\\.|\{[^{}]*\}|[^,])*)|(?:\\.|[^,])+/gs;
const secretKey =
  /passw|passphrase|(pass|pwd|auth)$|secret|token|credential|(api|private|access)[_-]?key/i;
/** Keys such as `auth.existingSecret` and `passwordFile` only say where a secret is. */
const referenceKey = /(^|\.)existing[^.]*$|(name|ref|file|path)$/i;

/**
 * The plan to show or store: single values of charts are hidden where their key suggests a secret,
 * and where `redact` knows them as one.
 */
export function hideChartSecrets(plan: Plan, redact: Redact): Plan {
  const hidden = <T extends { readonly set?: readonly string[] }>(chart: T): T =>
    chart.set ? { ...chart, set: chart.set.map((text) => hideValues(text, redact)) } : chart;
  const { steps } = plan.setup;
  const toSet = plan.faults.toSet?.map((text) => hideValues(text, redact));
  return {
    ...plan,
    setup: { ...hidden(plan.setup), ...(steps && { steps: steps.map(hidden) }) },
    faults: { ...plan.faults, ...(toSet && { toSet }) },
  };
}

function hideValues(text: string, redact: Redact): string {
  return text.replaceAll(assignment, (whole, key: string | undefined, value: string) => {
    if (key === undefined || ['', 'true', 'false', 'null'].includes(value)) return whole;
    const unescaped = value.replaceAll(/\\(.)/gs, '$1');
    const isSecret =
      (secretKey.test(key) && !referenceKey.test(key)) || redact(unescaped) !== unescaped;
    return isSecret ? `${key}=${redactionMark}` : whole;
  });
}
