import { clientLabel } from '../../model/client/label.ts';
import { formatMs } from '../../model/duration.ts';
import { type FaultRecord, silentFromMs } from '../../model/fault.ts';
import { faultsText, stepsOf } from '../../model/fault-step.ts';
import { type ClientResult, type Report, standInsOf } from '../../model/report.ts';
import { checkIds } from '../../model/verdict/finding.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { isOfReadiness } from '../answers/app-outage.ts';
import { tallyText } from '../answers/tally.ts';
import { faultCell } from '../tables/client-table.ts';
import { probeOutageText } from '../tables/probe-table.ts';
import { verdictOf, worst } from './compare.ts';
import { conditionDifferences, type Difference, planDifferences } from './differences.ts';
import { type Figure, figureName, figuresOf, highest, isStarved } from './figures.ts';
import { loadPathOf, pathChange } from './load-path.ts';

type Runs = readonly [Report, ...Report[]];
type Pair<T> = readonly [base: T, head: T];

/** Two set-ups under the same faults. Neither is called better. Its text is not escaped. */
export interface SideBySide {
  readonly names: Pair<string>;
  readonly verdicts: Pair<Verdict>;
  readonly rows: readonly {
    readonly label: string;
    readonly cells: Pair<string>;
    /** Set for a figure; `values` are in its `unit`, and null where it was not measured. */
    readonly figure?: {
      readonly id: Figure['id'];
      readonly unit: 'ms' | 'count';
      readonly values: Pair<number | null>;
    };
  }[];
  /** What differs besides the set-ups, or keeps their figures from being compared. */
  readonly caveats: readonly string[];
}

function chartsOf({ environment }: Report): readonly { name: string; version: string }[] {
  return environment.charts ?? [];
}

/** The charts and manifests of the steps and of the set-up, as the plan names them. */
function sourcesOf({ plan: { setup } }: Report): readonly { text: string; isChart: boolean }[] {
  const own = { ...setup, manifests: setup.render?.command ?? setup.manifests };
  return [...(setup.steps ?? []), own].flatMap(({ chart, repo, manifests }) => [
    ...(chart ? [{ text: repo ? `${repo} ${chart}` : chart, isChart: true }] : []),
    ...(manifests ? [{ text: [manifests].flat().join(', '), isChart: false }] : []),
  ]);
}

/** `redis-ha 4.39.0`, or `store-operator 1.2.0 + store.yaml`. Earlier reports have only paths. */
export function setupName(report: Report): string {
  const charts = chartsOf(report).map(({ name, version }) => `${name} ${version}`);
  const others = sourcesOf(report).filter(({ isChart }) => !isChart || charts.length === 0);
  const { setup, provider } = report.plan;
  const unnamed = setup.existing
    ? `the set-up in ${provider.namespace ?? 'its namespace'}`
    : `the shipped ${report.environment.topology}`;
  return [...new Set([...charts, ...others.map(({ text }) => text)])].join(' + ') || unnamed;
}

/**
 * Whether two runs are of different charts or operators. One chart may lie in two checkouts, so a
 * path alone does not decide; nor does a name, which several publishers use.
 */
export function areOtherProducts(base: Report, head: Report): boolean {
  const product = (report: Report) => {
    const { steps = [], chart, repo } = report.plan.setup;
    const remote = [...steps, { chart, repo }].flatMap(
      (one) => one.repo ?? /^oci:\/\/[^@]*\//.exec(one.chart ?? '')?.[0] ?? [],
    );
    const files = steps.flatMap(({ manifests }) => manifests?.split('/').findLast(Boolean) ?? []);
    return JSON.stringify([chartsOf(report).map(({ name }) => name), remote, files]);
  };
  // A report of an earlier release does not say which chart it had.
  const isKnown = (report: Report) =>
    chartsOf(report).length > 0 || !sourcesOf(report).some(({ isChart }) => isChart);
  return isKnown(base) && isKnown(head) && product(base) !== product(head);
}

/** Why two runs did not have the same faults; null when they had. */
export function otherFaults(base: Report, head: Report): string | null {
  const other = planDifferences(base, head).filter(([name]) => name === 'fault' || name === 'hold');
  return (
    other.map(([name, was, is]) => `${name} is ${was} there and ${is} here`).join(', ') || null
  );
}

/** Of several runs of the base, each row shows the worst. */
export function sideBySide(base: Runs, head: Report): SideBySide {
  const both = <T>(of: (runs: Runs) => T): Pair<T> => [of(base), of([head])];
  const row = (label: string, of: (runs: Runs) => string) => ({ label, cells: both(of) });
  const listed = (texts: readonly string[]) => [...new Set(texts)].join(', ') || 'none';
  const [first, second] = both(([report]) => setupName(report));
  const names: Pair<string> =
    first === second ? [`${first} (base)`, `${second} (head)`] : [first, second];
  const verdicts = both((runs) => worst(runs.map(({ verdict }) => verdict)));
  const checks = checkIds
    .map((id) =>
      row(id, (runs) => {
        const found = runs.flatMap((report) => verdictOf(report, id)?.verdict ?? []);
        return found.length === 0 ? '–' : worst(found);
      }),
    )
    .filter(({ cells }) => cells.some((cell) => cell !== 'pass' && cell !== '–'));
  const warnings = [
    ...new Set([...base, head].flatMap(({ warnings = [] }) => warnings.map(({ id }) => id))),
  ];
  return {
    names,
    verdicts,
    rows: [
      { label: 'verdict', cells: verdicts },
      row('topology', (runs) => listed(runs.map(({ environment }) => environment.topology))),
      row('server version', (runs) => listed(runs.map(({ environment }) => environment.redis))),
      row('faults', (runs) => `${faultCount(runs)} (${faultsText(runs[0].faultList)})`),
      ...figuresOf(head).flatMap(({ id, unit }) => {
        const [was, is] = both((runs) => worstFigure(runs, id));
        // Probes have rows with both bounds, below.
        if (id.startsWith('probe:') || (isOfReadiness(id) && !was.value && !is.value)) return [];
        return {
          label: figureName(id),
          cells: [was.text, is.text] as const,
          figure: { id, unit, values: [was.value, is.value] as const },
        };
      }),
      ...checks,
      ...warnings.map((id) =>
        row(`warning ${id}`, (runs) =>
          runs.some((run) => run.warnings?.some((one) => one.id === id)) ? 'yes' : 'no',
        ),
      ),
      ...sharedClients(base, head).flatMap((client) => {
        const results = (runs: Runs) =>
          runs.flatMap(({ clients = [] }) => clients.filter((one) => isSame(one, client)));
        const label = clientLabel(client);
        return [
          row(`${label}: write outage`, (runs) =>
            faultCell(results(runs).flatMap(({ faults }) => faults)),
          ),
          row(`${label}: lost, twice, applied after the caller saw a failure`, (runs) =>
            (['lost', 'duplicates', 'appliedLate'] as const)
              .map((count) => highest(results(runs).map((one) => one[count])) ?? '–')
              .join(', '),
          ),
        ];
      }),
      ...(head.probes ?? []).map(({ name }) =>
        row(`probe ${name}: outage`, (runs) => {
          const [longest] = runs
            .flatMap(({ probes = [] }) => probes.filter((one) => one.name === name))
            .sort((a, b) => (b.outageMs ?? -1) - (a.outageMs ?? -1));
          return longest ? probeOutageText(longest) : '–';
        }),
      ),
    ],
    caveats: caveatsOf(base, head, names),
  };
}

function faultCount(runs: Runs): number {
  return runs.reduce((sum, { faults }) => sum + new Set(faults.map(({ id }) => id)).size, 0);
}

function worstFigure(runs: Runs, id: Figure['id']): { value: number | null; text: string } {
  const figures = runs.flatMap(figuresOf).filter((one) => one.id === id && one.value !== null);
  const value = highest(figures.map((one) => one.value));
  if (value === null) return { value, text: '–' };
  const exact = !figures.some(({ atLeast }) => atLeast);
  return {
    value,
    text: figures[0]?.unit === 'ms' ? formatMs(value) : tallyText({ count: value, exact }),
  };
}

function isSame(a: ClientResult, b: ClientResult): boolean {
  return clientLabel(a) === clientLabel(b) && a.id === b.id;
}

function sharedClients(base: Runs, { clients = [] }: Report): readonly ClientResult[] {
  return clients.filter((client) =>
    base.some((run) => run.clients?.some((one) => isSame(one, client))),
  );
}

function isHandover({ timeline }: FaultRecord): boolean {
  const silentMs = silentFromMs(timeline);
  return timeline.promotedMs !== null && silentMs !== null && timeline.promotedMs < silentMs;
}

/** Settings that move the figures, and that a regression verdict does not look at. */
export function settingsOf({ plan: { load, faults }, faults: records, clients = [] }: Report) {
  const predictedMs = highest(records.map((fault) => fault.predictedMs?.highMs ?? null));
  return {
    workload: load.workload ?? 'counter',
    app:
      load.service ??
      (load.through ? `the built-in one through ${load.through}` : 'the built-in one'),
    'grace period': stepsOf(faults)
      .map(({ graceSeconds }) => (graceSeconds === null ? "the pod's own" : `${graceSeconds} s`))
      .join(', '),
    target: stepsOf(faults)
      .map(({ target }) => (target ? Object.values(target).join(' ') : 'the default'))
      .join(', '),
    'promotion predicted from the node timeout':
      predictedMs === null ? 'none' : `within ${formatMs(predictedMs)}`,
    clients: clients.map(clientLabel).sort().join(', ') || 'none',
  };
}

function caveatsOf(base: Runs, head: Report, [first, second]: Pair<string>): readonly string[] {
  const differences = base.flatMap((other): readonly Difference[] => {
    const [was, is] = [settingsOf(other), settingsOf(head)];
    return [
      ...planDifferences(other, head),
      ...conditionDifferences(other, head),
      ...(Object.keys(was) as (keyof typeof was)[]).map(
        (name): Difference => [name, was[name], is[name]],
      ),
      ...(head.clients ?? []).flatMap((client): Difference[] => {
        const same = other.clients?.find((one) => isSame(one, client));
        return same
          ? [
              [
                `options of ${clientLabel(client)}`,
                JSON.stringify(same.options),
                JSON.stringify(client.options),
              ],
            ]
          : [];
      }),
    ];
  });
  const counts: Difference = ['faults injected', faultCount(base), faultCount([head])];
  const ofSide = (runs: Runs, name: string) => [
    ...runs.flatMap(({ environment }) => standInsOf(environment).map((line) => `${name}: ${line}`)),
    ...runs
      .filter(({ verdict }) => verdict === 'error' || verdict === 'inconclusive')
      .map(
        ({ verdict, reasons }) =>
          `${name} was not fully judged (${verdict}): ${reasons[0] ?? 'no reason was recorded'}`,
      ),
    ...(runs.some(isStarved)
      ? [`${name} ran on a host that was starved of CPU, so its times may be too long`]
      : []),
    ...(runs.some(({ faults }) => faults.some(isHandover))
      ? [
          `${name} handed over before its master stopped, so those times do not include failure detection`,
        ]
      : []),
  ];
  return [
    ...new Set([
      ...[...differences, counts]
        .filter(([, was, is]) => was !== is)
        .map(([name, was, is]) => `${name}: ${was} for ${first}, ${is} for ${second}`),
      ...base.flatMap((other) => pathChange(loadPathOf(other), loadPathOf(head)) ?? []),
      ...ofSide(base, first),
      ...ofSide([head], second),
    ]),
  ];
}
