import { faultsText, stepsOf } from '../../model/fault-step.ts';
import type { Report } from '../../model/report.ts';
import type { TypeOf } from '../../model/schema/nodes.ts';
import type { mergedRuns } from '../../model/schema/report.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import type { Warning } from '../../model/verdict/warning.ts';
import { type AppFigureId, appOutages } from '../answers/app-outage.ts';
import { unmarkedPart } from '../answers/marked.ts';
import { timedFaults } from '../attempts.ts';
import { causesOf } from '../causes.ts';
import {
  conditionsOf,
  confinementText,
  hasAimedReturn,
  hasPlainDelete,
  probeTexts,
} from '../compare/differences.ts';
import {
  appSpreadMs,
  type Figure,
  figuresOf,
  isStarved,
  lostWrites,
  outageDecided,
} from '../compare/figures.ts';
import { type LoadPath, loadPathOf } from '../compare/load-path.ts';
import { settingsOf } from '../compare/side-by-side.ts';

/** Named facts about a run, each a list of values. Null: this run does not know. */
export type Facts = Readonly<Record<string, readonly string[] | null>>;

export type TrendFigureId = 'promotion' | 'outage' | 'lost' | `client:${string}` | AppFigureId;

/** One measurement: a time of one fault, or the losses of one run. */
export interface Sample {
  readonly id: TrendFigureId;
  /** Samples share a distribution only if their faults are of the same kind. */
  readonly kind: string;
  readonly value: number;
  readonly atLeast: boolean;
  /** The smallest difference that this measurement can show, where it is coarser than the load. */
  readonly resolutionMs?: number;
  /** What a probe tried. */
  readonly target?: string | undefined;
}

/** What a trend keeps of a report. */
export interface TrendRun {
  readonly id: string;
  readonly seed: number;
  readonly startedAt: string;
  readonly verdict: Verdict;
  readonly reason: string | null;
  readonly warnings: readonly Warning[];
  /** False when the set-up does not claim to survive the fault. */
  readonly claimed: boolean;
  /** Whether the run's verdict counts: the fault is claimed, or no claim excuses its failure. */
  readonly decides: boolean;
  /** Why the run's figures do not describe the set-up; null when they do. */
  readonly leftOut: string | null;
  readonly samples: readonly Sample[];
  readonly path: LoadPath;
  readonly spreadMs: number;
  /** The figures of clients that do not count for the verdict. */
  readonly informational: readonly TrendFigureId[];
  /** What was asked. Runs that differ in it never share a series. */
  readonly question: Facts;
  /** What may change over the nights, and what a matrix may vary within one. */
  readonly variant: Facts;
  /** What may change over the nights, or by chance between the runs of one. */
  readonly conditions: Facts;
}

const known = (value: string | number) => (value === 'unknown' ? null : [String(value)]);
const given = (...values: readonly (string | number | null | undefined)[]) =>
  values.flatMap((value) => (value === null || value === undefined ? [] : String(value)));
const undecided = (verdict: Verdict) =>
  verdict === 'inconclusive' || verdict === 'error' ? verdict : null;

export function trendRunOf(report: Report, claimed = true): TrendRun {
  const { run, clients = [], warnings = [] } = report;
  const excused = excusedFailure(report);
  const verdict = excused ? 'fail' : report.verdict;
  const figures = figuresOf(report);
  const { attempts: _, ...ungrouped } = report;
  const leftOut =
    undecided(verdict) ??
    (isStarved(report)
      ? 'starved host'
      : outageDecided(report.checks)
        ? null
        : 'inconclusive outage');
  return {
    id: run.id,
    seed: run.seed,
    startedAt: run.startedAt,
    verdict,
    reason: excused ?? (verdict === 'pass' ? null : (causesOf(report)[0]?.text ?? null)),
    warnings,
    claimed: claimed && !excused,
    decides: (claimed && !excused) || report.verdict === 'fail',
    leftOut,
    // A run that is left out counts for nothing, and still shows its times.
    samples: samplesOf(leftOut === null ? unmarkedPart(report) : ungrouped, figures),
    path: loadPathOf(report),
    spreadMs: figures.find(({ id }) => id === 'outage')?.spread ?? 0,
    informational: clients.flatMap((one) =>
      one.informational ? (`client:${one.id}` as const) : [],
    ),
    ...factsOf(report),
  };
}

/** A run passes when the claims excuse its failures. As in a suite, it is shown as failed. */
function excusedFailure({ verdict, checks, plan }: Report): string | null {
  const mustFail = [plan.assert, ...stepsOf(plan.faults)].flatMap((one) => one.mustFail ?? []);
  if (verdict !== 'pass' || mustFail.length > 0) return null;
  const failed = checks.find((check) => check.verdict === 'fail' && check.client === undefined);
  return failed ? `${failed.id}: ${failed.observed}` : null;
}

function samplesOf(report: Report, figures: readonly Figure[]): readonly Sample[] {
  const { trials, operations, clients = [] } = report;
  const faults = [...Map.groupBy(timedFaults(report.faults), ({ id }) => id)].map(
    ([id, victims]) => ({
      id,
      victims,
      kind: `${victims[0]?.name} ${victims[0]?.return?.aim ? 'aimed' : victims[0]?.hold} ${victims[0]?.target.role}`,
      isOpen: victims.some(
        ({ mode, target }) => mode === 'unrecovered' && target.role === 'master',
      ),
    }),
  );
  const sample = (id: TrendFigureId, kind: string, value: number | null = null, atLeast = false) =>
    value === null ? [] : [{ id, kind, value, atLeast }];
  const lost = figures.find(({ id }) => id === 'lost');
  const outages =
    faults.length > 0 && trials.outagesMs.length === faults.length
      ? faults.flatMap(({ kind, isOpen }, at) =>
          sample('outage', kind, trials.outagesMs[at], isOpen),
        )
      : sample(
          'outage',
          faults[0]?.kind ?? '',
          operations.longestOutageMs,
          faults.some(({ isOpen }) => isOpen),
        );
  return [
    ...faults.flatMap(({ kind, victims }) => {
      // Omit the checks, so that an excluded night still shows its promotion time.
      const ofFault = figuresOf({ ...report, faults: victims, checks: [] });
      return sample('promotion', kind, ofFault.find(({ id }) => id === 'promotion')?.value);
    }),
    ...outages,
    ...appOutages(report).flatMap(({ id, ms, atLeast, uncertainMs, verdict, target }) =>
      verdict === 'inconclusive'
        ? []
        : { id, kind: '', value: ms, atLeast, target, resolutionMs: appSpreadMs + uncertainMs },
    ),
    // A loss that is proven but cannot be counted is at least one write.
    ...(lost?.value === null && lostWrites(report)
      ? sample('lost', '', 1, true)
      : sample('lost', '', lost?.value, lost?.atLeast)),
    ...clients.flatMap((client) =>
      client.faults.flatMap(({ id, verdict, outageMs, recovered }) => {
        const kind = faults.find((fault) => fault.id === id)?.kind ?? '';
        if (verdict === 'inconclusive') return [];
        return sample(`client:${client.id}`, kind, outageMs, recovered === false);
      }),
    ),
  ];
}

export function factsOf(report: Report): Pick<TrendRun, 'question' | 'variant' | 'conditions'> {
  const { environment, plan, clients } = report;
  const { setup, faults, load, provider } = plan;
  const [conditions, settings] = [conditionsOf(report), settingsOf(report)];
  const charts = [...(setup.steps ?? []), setup];
  const pairs = (images: typeof setup.images = []) => images.map((one) => `${one.from}=${one.to}`);
  const ifInjected = (value: string) => (report.faults.length > 0 ? [value] : null);
  const holds: string[] = stepsOf(faults).map(({ hold }) =>
    hold === 'none' ? 'not held' : 'held',
  );
  if (hasPlainDelete(report)) holds.unshift('not held');
  if (hasAimedReturn(report)) holds.unshift('aimed at the election');
  // Whether the default has a plain delete shows only once a fault is injected.
  const isHoldKnown = report.faults.length > 0 || faults.failovers !== null || faults.assertOnly;
  return {
    question: {
      fault: [faults.assertOnly ? 'none' : faultsText(report.faultList)],
      confinement:
        environment.provider === 'kind' ? known(confinementText(report) ?? 'unknown') : [],
      hold: isHoldKnown ? [[...new Set(holds)].join(', ')] : null,
      'set-up': [setupText(report)],
      topology: known(environment.topology),
      provider: known(environment.provider),
      context: given(provider.context),
      target: [settings.target],
      'grace period': [settings['grace period']],
      workload: [settings.workload],
      app: [settings.app],
      rate: [`${load.rate}/s`],
    },
    variant: {
      'server version': known(conditions.Redis),
      chart: environment.charts?.map(({ name, version }) => `${name} ${version}`) ?? null,
      client: clients?.map(({ id, version }) => `${id} ${version}`) ?? null,
      '--chart-version': given(...charts.map(({ chartVersion }) => chartVersion)),
      '--selector': given(setup.selector),
      '--release-name': given(setup.releaseName),
      '--site': given(setup.site),
      '--helmfile-environment': given(setup.helmfileEnvironment),
      '--exclude': given(...(setup.exclude ?? [])),
      '--image': pairs(setup.images),
      '--values': charts.flatMap(({ values }) => given(...[values].flat())),
      '--set': charts.flatMap(({ set = [], setString = [], setFile = [] }) => [
        ...set,
        ...setString,
        ...setFile,
      ]),
      '--client': (load.clients ?? []).map(({ name, tuned, options }) =>
        [name, tuned ? ':tuned' : '', options ? ` ${JSON.stringify(options)}` : ''].join(''),
      ),
      '--probe': probeTexts(report),
      '--node-timeout': given(setup.nodeTimeoutMs).map((ms) => `${ms}ms`),
      '--node-image': given(provider.nodeImage),
      '--nodes': given(provider.nodes),
      '--away': [conditions['--away']],
      '--data': given(load.dataBytes),
      '--data-churn': given(load.dataChurn),
      '--generators': given(load.generators),
      '--not-ready-after': given(provider.notReadyAfterMs).map((ms) => `${ms}ms`),
      '--evict-after': given(provider.evictAfterMs).map((ms) => `${ms}ms`),
      '--wait-replicas': given(load.waitReplicas),
      'upgrade to': [
        ...pairs(faults.toImages),
        ...given(faults.toManifests, faults.toChart, faults.toChartVersion),
        ...(faults.toValues ?? []),
        ...(faults.toSet ?? []),
        ...(faults.toSteps ?? []).flatMap((step) =>
          given(step.manifests, step.chart, step.chartVersion),
        ),
      ],
    },
    conditions: {
      image: environment.images?.length ? environment.images : null,
      manifests: environment.manifests?.map((one) => `${one.object} ${one.sha256}`) ?? null,
      'predicted promotion': report.faults.some(({ predictedMs }) => predictedMs)
        ? [settings['promotion predicted from the node timeout']]
        : null,
      'test data': ifInjected(conditions['test data']),
      '--failovers': given(faults.failovers),
      '--repetitions': [String(faults.repetitions ?? 1)],
      '--minutes': given(faults.minutes),
      '--outage-budget': given(plan.assert.outageBudgetMs).map((ms) => `${ms}ms`),
      '--loss': [plan.assert.loss],
      '--claims': faults.claims,
      Kubernetes: known(conditions.Kubernetes),
      processors: known(conditions.processors),
      tool: known(conditions.tool),
    },
  };
}

/** Where the set-up comes from, without the version that a chart's address may hold. */
function setupText({ plan: { setup, provider } }: Report): string {
  const path = (text: string) => text.replaceAll(/^(\.\/)+(?=.)|(?<=.)\/+$/g, '');
  const chartText = ({ chart, repo }: { chart?: string | null; repo?: string }) =>
    given(chart).map((name) =>
      given(repo, path(name).replace(/-v?\d+\.\d+\.\d+[^/]*\.tgz$|[:@][^/]*$/, '')).join(' '),
    );
  const sources = [
    // An operator's manifests often have its version in their folder.
    ...(setup.steps ?? []).flatMap((step) => [
      ...chartText(step),
      ...given(step.manifests).map((text) => path(text).replace(/^.*\//, '')),
    ]),
    ...chartText(setup),
    ...(setup.render ? [setup.render.command] : (setup.manifests?.split('\n').map(path) ?? [])),
  ];
  if (setup.existing) return ['existing', ...given(provider.namespace, setup.selector)].join(' ');
  return sources.join(' + ') || `shipped ${setup.topology ?? 'cluster'}`;
}

/** A run of which only its line in merged.json is left. That does not say what was tested. */
export function trendRunOfMerged(run: TypeOf<typeof mergedRuns>['runs'][number]): TrendRun {
  const { id, seed, startedAt, verdict, reason, longestOutageMs, lost, lostWrites } = run;
  const sample = (figure: TrendFigureId, value: number | null, atLeast = false) =>
    value === null ? [] : [{ id: figure, kind: '', value, atLeast }];
  return {
    id,
    seed,
    startedAt,
    verdict,
    reason,
    warnings: [],
    claimed: true,
    decides: true,
    leftOut: undecided(verdict) ?? 'merged.json alone',
    samples: [
      ...sample('outage', longestOutageMs),
      ...sample('lost', lost > 0 || lostWrites === false ? lost : null, run.lostExact === false),
    ],
    path: { service: null, hasAlternative: false },
    spreadMs: 0,
    informational: [],
    question: { fault: [run.fault], 'set-up': ['unknown set-up'], provider: [run.provider] },
    variant: { 'server version': known(run.redis) },
    conditions: {},
  };
}
