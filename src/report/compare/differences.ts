/** How two runs differ in what they asked, and in their conditions. */
import { probeTargetText } from '../../model/application/probes/probe.ts';
import { formatMs } from '../../model/duration.ts';
import { crashStep, faultsText, stepOfFault, stepsOf } from '../../model/fault-step.ts';
import type { Report } from '../../model/report.ts';
import { formatBytes } from '../../model/size.ts';
import { hideSecretsOfUrls } from '../../model/text/hidden-values.ts';
import { topologyOf } from '../../topology/catalogue.ts';

/** Why two reports cannot be compared; null when they can. */
export function incomparable(base: Report, head: Report): string | null {
  const other = planDifferences(base, head);
  if (other.length === 0) return null;
  const texts = other.map(([name, was, is]) => `${name} is ${was} there and ${is} here`);
  return [texts.join(', '), ...differingDefaults(base, head)].join('; ');
}

/** The defaults that only one of two runs had, each with its way out. */
function differingDefaults(base: Report, head: Report): readonly string[] {
  const [was, is] = [confinementText(base), confinementText(head)];
  return [
    ...(differInCrash(faultsText(base.faultList), faultsText(head.faultList))
      ? [crashDefault]
      : []),
    ...(forcesElection(base) === forcesElection(head) ? [] : [electionDefault]),
    ...(was && is && was !== is ? [confinementDefault] : []),
  ];
}

/** Whether two lists of faults, as `faultsText` gives them, differ only in a final crash. */
export function differInCrash(...texts: readonly [string, string]): boolean {
  const [shorter, longer] = texts.toSorted();
  return longer === `${shorter}, ${crashStep.fault}`;
}

export const crashDefault = 'the default faults end with a crash unless faults.crash is false';
const electionDefault = 'the default faults force an election where they have shown none';
const forcesElection = ({ faultList }: Report): boolean =>
  faultList.steps.some((step) => step.forcesElection);
export const confinementDefault = 'pods on kind are confined unless provider.confine is false';

/** What the run on kind did, whatever its plan says; null elsewhere, and if it ended too early. */
export function confinementText({ environment, confinement, verdict }: Report): string | null {
  if (environment.provider !== 'kind') return null;
  if (confinement) return 'on';
  return verdict === 'error' ? null : 'off';
}

/** Something in which two runs differ, with its value in each. */
export type Difference = readonly [name: string, was: string | number, is: string | number];

/** How the questions that two runs asked differ. */
export function planDifferences(base: Report, head: Report): readonly Difference[] {
  const isSameCount = base.plan.faults.failovers === head.plan.faults.failovers;
  const confinements = [base, head].map(confinementText);
  const said = (report: Report) => {
    const { faults, load } = report.plan;
    return {
      topology: report.environment.topology,
      fault: faultsText(report.faultList),
      confinement: (confinements.includes(null) ? null : confinementText(report)) ?? '',
      hold: faults.hold,
      failovers: isSameCount ? '' : failoversText(report),
      repetitions: String(faults.repetitions ?? 1),
      minutes: String(faults.minutes ?? 'not set'),
      rate: String(load.rate),
    };
  };
  const [was, is] = [said(base), said(head)];
  const other = (Object.keys(was) as (keyof typeof was)[]).filter((name) => was[name] !== is[name]);
  return other.map((name) => [name, was[name], is[name]]);
}

/** The number of failovers that the plan asks for, with its default resolved. */
function failoversText(report: Report): string {
  const { failovers } = report.plan.faults;
  if (failovers !== null) return String(failovers);
  const usual = String(topologyOf(report.environment.topology).failovers);
  return hasPlainDelete(report) ? 'the default' : usual;
}

/** Only the default adds a plain delete to the held ones. */
export function hasPlainDelete({ plan, faultList, faults }: Report): boolean {
  return faults.some(
    ({ id, name, hold }) =>
      stepOfFault(faultList, id)?.byDefault &&
      name === plan.faults.name &&
      hold !== plan.faults.hold,
  );
}

export function hasAimedReturn({ faults }: Report): boolean {
  return faults.some((fault) => fault.return?.aim !== undefined);
}

/** How the conditions of two runs differ. */
export function conditionDifferences(base: Report, head: Report): readonly Difference[] {
  const [was, is] = [conditionsOf(base), conditionsOf(head)];
  const other = (Object.keys(was) as (keyof typeof was)[]).filter((name) => was[name] !== is[name]);
  return other.map((name) => [name, was[name], is[name]]);
}

export function conditionsOf(report: Report) {
  const { environment, tool } = report;
  return {
    provider: environment.provider,
    Redis: environment.redis,
    Kubernetes: environment.kubernetes,
    tool: tool.version,
    processors: environment.host.cpus,
    '--away': awayText(report),
    'test data': dataText(report),
    probes: probeTexts(report).join(', ') || 'none',
  };
}

export function awayText({ plan }: Report): string {
  return stepsOf(plan.faults)
    .map(({ awayMs }) => (awayMs === null ? 'the default' : formatMs(awayMs)))
    .join(', ');
}

/** The default set counts as one size, although a slow machine may write less of it. */
export function dataText({ plan, data }: Report): string {
  if (!data?.keys) return 'none';
  return plan.load.dataBytes === undefined ? 'the default set' : formatBytes(data.bytes);
}

/** Each probe with what it tries, and its own budget. */
export function probeTexts({ plan }: Report): readonly string[] {
  return (plan.probes ?? [])
    .map(({ name, target, outageBudgetMs }) => {
      const budget = outageBudgetMs === null ? '' : `, budget ${formatMs(outageBudgetMs)}`;
      // Earlier releases stored a URL's query.
      return `${name} (${hideSecretsOfUrls(probeTargetText(target))}${budget})`;
    })
    .sort();
}
