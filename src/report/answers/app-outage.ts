import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import type { Report } from '../../model/report.ts';
import type { WorkResult } from '../../model/schema/event-line-results.ts';
import type { CheckVerdict } from '../../model/verdict/verdict.ts';
import { standstillText } from '../tables/event-line-table.ts';
import { probeOutageText } from '../tables/probe-table.ts';
import { attemptGroups, markedText } from './marked.ts';

const kindNames = {
  probe: 'outage of probe',
  standstill: 'standstill of',
  'not-ready': 'time not ready of',
} as const;

/** The kind of measurement, then the name of the probe or workload. */
export type AppFigureId = `${keyof typeof kindNames}:${string}`;

/** How long one part of the user's application was out in its worst fault. */
export interface AppOutage {
  readonly id: AppFigureId;
  /** The figure: the upper bound, or with `atLeast` as much as was seen. */
  readonly ms: number;
  readonly atLeast: boolean;
  /** The part of `ms` that may be no outage: the time between tries, or without work to do. */
  readonly uncertainMs: number;
  readonly verdict: CheckVerdict;
  /** Whether this part was shown to depend on Redis. Only then is its outage the app's outage. */
  readonly usesRedis: boolean;
  /** See `probeConditions`. */
  readonly target?: string | undefined;
  /** `probe checkout 4.8s to 5.6s (budget 9.0s)`. */
  readonly text: string;
}

export function isAppFigure(id: string): id is AppFigureId {
  return Object.keys(kindNames).some((kind) => id.startsWith(`${kind}:`));
}

/** `outage of probe checkout`. */
export function appFigureName(id: AppFigureId): string {
  return id.replace(/^(.*?):/, (_, kind: keyof typeof kindNames) => `${kindNames[kind]} `);
}

/**
 * Readiness moves in the steps of its probe and of the kubelet's back-off, so a longer time is no
 * regression. Nor does a time of 0 show that the workload worked.
 */
export function isOfReadiness(id: string): boolean {
  return id.startsWith('not-ready:');
}

/** What probes, event lines and readiness measured, the longest first. */
export function appOutages(report: Report): readonly AppOutage[] {
  return [...ofProbes(report), ...ofEventLines(report), ...ofWorkloads(report)].sort(
    (a, b) => b.ms - a.ms,
  );
}

/** What a probe tried, and how. Its outages are comparable only where this is the same. */
export function probeConditions({ probes, plan, faults }: Report, id: string): string | undefined {
  const isIt = ({ name }: { readonly name: string }): boolean => id === `probe:${name}`;
  const target = probes?.find(isIt)?.target;
  const hasGrown =
    plan.probes?.find(isIt)?.defaultTimeout &&
    faults.some(({ name }) => traitsOf(name).delaysPackets);
  return hasGrown ? `${target}, with a longer timeout under delay` : target;
}

function budgetText(budgetMs: number | null, afterRedis = false): string {
  if (budgetMs === null) return '';
  return ` (budget ${formatMs(budgetMs)}${afterRedis ? ' once Redis is back' : ''})`;
}

function ofProbes(report: Report): readonly AppOutage[] {
  return (report.probes ?? []).flatMap((probe): AppOutage | [] => {
    const { name, outageMs, outageAtMostMs, verdict, budgetMs, afterRedis } = probe;
    if (outageMs === null) return [];
    const ms = outageAtMostMs ?? outageMs;
    return {
      id: `probe:${name}`,
      ms,
      atLeast: outageAtMostMs === null,
      uncertainMs: ms - outageMs,
      verdict,
      usesRedis: verdict === 'fail' || probe.usesRedis === true,
      target: probeConditions(report, `probe:${name}`),
      text: `probe ${name} ${probeOutageText(probe)}${budgetText(budgetMs, afterRedis)}`,
    };
  });
}

function ofEventLines({ eventLines, faults, workloads = [] }: Report): readonly AppOutage[] {
  const timed = (eventLines?.work ?? []).filter(
    ({ faultId }) => !faults.some(({ id, untimed }) => id === faultId && untimed),
  );
  return [...Map.groupBy(timed, ({ workload }) => workload)].map(([workload, all]) => {
    const longest = all.reduce((a, b) => (b.outageMs > a.outageMs ? b : a));
    const { outageMs, waitedMs, verdict } = longest;
    const resumed = all.every((one) => one.resumed);
    return {
      id: `standstill:${workload}`,
      ms: outageMs,
      atLeast: !resumed,
      uncertainMs: outageMs - (waitedMs ?? outageMs),
      verdict,
      usesRedis:
        workloads.find(({ name }) => name === workload)?.usesRedis !== false ||
        all.some(stoodStillWithRedis),
      text: `${workload} stood still for ${standstillText({ ...longest, resumed })}${longest.budgetMs === null ? '' : `, budget ${formatMs(longest.budgetMs)}`}`,
    };
  });
}

/** Polls miss short connections. Work that stops for much of Redis's outage shows the use too. */
function stoodStillWithRedis({ verdict, outageMs, redisOutageMs }: WorkResult): boolean {
  return verdict === 'fail' || (redisOutageMs > 0 && outageMs >= redisOutageMs / 2);
}

function ofWorkloads({ workloads = [] }: Report): readonly AppOutage[] {
  return workloads.flatMap(
    ({ name, verdict, notReadyMs, outageMs, usesRedis = true }): AppOutage | [] => {
      const ms = notReadyMs === 0 ? 0 : outageMs;
      if (verdict === null || ms === undefined) return [];
      const atLeast = verdict !== 'pass';
      return {
        id: `not-ready:${name}`,
        ms,
        usesRedis: usesRedis || verdict === 'fail',
        atLeast,
        uncertainMs: 0,
        verdict,
        text: `${name} had a pod not ready for ${atLeast ? 'at least ' : ''}${formatMs(ms)}`,
      };
    },
  );
}

export interface AppOutageAnswer {
  /** `Up to 5.6s`. */
  readonly answer: string;
  /** The parts that were out longest. */
  readonly more: string;
}

/** The tables have the others. */
const maxNamed = 3;

/** The app's outage for a first screen, of one run or the worst of several; null without an app. */
export function appOutageAnswer(reports: readonly Report[]): AppOutageAnswer | null {
  const all = reports
    .flatMap(attemptGroups)
    .flatMap(({ report, mark }) => appOutages(report).map((one) => ({ ...one, mark })))
    .filter(({ id, ms, usesRedis }) => usesRedis && (ms > 0 || !isOfReadiness(id)))
    .sort((a, b) => b.ms - a.ms);
  const parts = all
    .filter(({ id }, at) => all.findIndex((one) => one.id === id) === at)
    .sort((a, b) => Number(b.verdict === 'fail') - Number(a.verdict === 'fail'));
  const measured = parts.map(({ text, verdict, mark }) =>
    mark
      ? `${text}, but ${mark.text}`
      : verdict === 'inconclusive'
        ? `${text} (inconclusive)`
        : text,
  );
  const unmeasured = reports
    .flatMap(({ probes = [] }) => probes.filter(({ outageMs }) => outageMs === null))
    .map(({ name }) => `probe ${name} was not measured`);
  const [longest] = all;
  if (!longest) return notMeasured(reports.filter(({ faults }) => faults.length > 0));
  const texts = [...measured, ...new Set(unmeasured)];
  const others = texts.length > maxNamed ? [`and ${texts.length - maxNamed} more`] : [];
  const provenMs = Math.max(...all.map(({ ms, uncertainMs }) => ms - uncertainMs));
  const isOpen = unmeasured.length > 0 || all.some(({ atLeast }) => atLeast);
  const proven = all.find(({ ms, uncertainMs }) => ms - uncertainMs === provenMs);
  return {
    answer: isOpen
      ? markedText(`At least ${formatMs(provenMs)}`, proven?.mark)
      : markedText(`${provenMs < longest.ms ? 'Up to ' : ''}${formatMs(longest.ms)}`, longest.mark),
    more: [...texts.slice(0, maxNamed), ...others].join('; '),
  };
}

export const notMeasuredText = 'Not measured';

function notMeasured(reports: readonly Report[]): AppOutageAnswer | null {
  const answer = notMeasuredText;
  const how = 'add a --probe that needs Redis, or print event lines';
  const probes = reports.flatMap(({ probes = [] }) => probes);
  const untested = probes.find(({ outageMs }) => outageMs === null);
  if (untested)
    return { answer, more: `probe ${untested.name} gave no figure; see probe-recovers` };
  const names = [...new Set(probes.map(({ name }) => name))];
  if (names.length > 0) {
    const who = names.length === 1 ? `probe ${names[0]} was not` : 'no probe was';
    return { answer, more: `${who} shown to depend on Redis in a fault; to measure it, ${how}` };
  }
  const hasApp = reports.some(({ workloads = [] }) =>
    workloads.some(({ verdict }) => verdict !== null),
  );
  return hasApp ? { answer, more: `to measure it, ${how}` } : null;
}
