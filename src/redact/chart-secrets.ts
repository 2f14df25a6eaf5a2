import {
  assignmentPattern,
  assignments,
  listItems,
  suggestsSecret,
  unescaped,
} from '../kube/helm/chart-values.ts';
import { textsIn } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Plan } from '../model/plan.ts';
import { redactionMark } from '../model/text/hidden-values.ts';
import { filterOf } from './filter.ts';
import { hideProbeSecrets } from './probe-secrets.ts';
import type { Redact } from './redact.ts';

/**
 * The secrets among the single values of charts that `objects` do not spell out, so that `secretsOf`
 * cannot find them. One that no left-out object has either is judged as an app's value.
 */
export function undeployedSecrets(
  plan: Plan,
  objects: readonly KubeObject[],
  leftOut: readonly KubeObject[],
): readonly string[] {
  const given = assignments(singleValues(plan)).flatMap(({ value }) =>
    (listItems(value) ?? [value]).map(unescaped),
  );
  const absent = notIn(objects, given);
  if (absent.length === 0) return [];
  const data = { ...notIn(leftOut, absent) };
  const unused = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'values' }, data };
  const redact = filterOf([...leftOut, unused], []).foreign;
  return absent.filter((value) => redact(value) !== value);
}

/** The `KEY=VALUE` texts of all charts of a plan. */
export function singleValues({ setup, faults }: Plan): readonly string[] {
  const charts = [setup, ...(setup.steps ?? []), ...(faults.toSteps ?? [])];
  return [
    ...charts.flatMap(({ set = [], setString = [] }) => [...set, ...setString]),
    ...(faults.toSet ?? []),
  ];
}

function notIn(objects: readonly KubeObject[], values: readonly string[]): readonly string[] {
  const texts = values.length === 0 ? [] : textsIn(objects);
  return values.filter((value) => !texts.some((text) => text.includes(value)));
}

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
  // Whoever reads a stored plan decides anew whether its command may run.
  const { runRender: _, ...setup } = plan.setup;
  const { steps } = setup;
  const toSet = plan.faults.toSet && hide(plan.faults.toSet);
  const toSteps = plan.faults.toSteps?.map(hidden);
  return {
    ...plan,
    setup: { ...hidden(setup), ...(steps && { steps: steps.map(hidden) }) },
    faults: { ...plan.faults, ...(toSet && { toSet }), ...(toSteps && { toSteps }) },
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
