import { formatMs } from '../../model/duration.ts';
import type { Report } from '../../model/report.ts';
import type { CheckVerdict } from '../../model/verdict/verdict.ts';
import { standstillText } from '../tables/event-line-table.ts';
import { probeOutageText } from '../tables/probe-table.ts';

const kindNames = {
  probe: 'outage of probe',
  standstill: 'standstill of',
  'not-ready': 'time not ready of',
} as const;

/** What measured it, then the name of the probe or workload. */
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
  /** What a probe tried. */
  readonly target?: string;
  /** `probe checkout 4.8s to 5.6s`. */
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

function ofProbes({ probes = [] }: Report): readonly AppOutage[] {
  return probes.flatMap((probe): AppOutage | [] => {
    const { name, outageMs, outageAtMostMs, verdict, target } = probe;
    if (outageMs === null) return [];
    const ms = outageAtMostMs ?? outageMs;
    return {
      id: `probe:${name}`,
      ms,
      atLeast: outageAtMostMs === null,
      uncertainMs: ms - outageMs,
      verdict,
      target,
      text: `probe ${name} ${probeOutageText(probe)}`,
    };
  });
}

function ofEventLines({ eventLines, faults }: Report): readonly AppOutage[] {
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
      text: `${workload} stood still for ${standstillText({ ...longest, resumed })}`,
    };
  });
}

function ofWorkloads({ workloads = [] }: Report): readonly AppOutage[] {
  return workloads.flatMap(({ name, verdict, notReadyMs }): AppOutage | [] => {
    if (verdict === null || notReadyMs === null) return [];
    const atLeast = verdict !== 'pass';
    return {
      id: `not-ready:${name}`,
      ms: notReadyMs,
      atLeast,
      uncertainMs: 0,
      verdict,
      text: `${name} had a pod not ready for ${atLeast ? 'at least ' : ''}${formatMs(notReadyMs)}`,
    };
  });
}

export interface AppOutageAnswer {
  /** `Up to 5.6s`. */
  readonly answer: string;
  /** The parts that were out longest. */
  readonly more: string;
}

/** The tables have the others. */
const maxNamed = 3;

/** The app's outage for a first screen, of one run or the worst of several; null when nothing measured it. */
export function appOutageAnswer(reports: readonly Report[]): AppOutageAnswer | null {
  const all = reports
    .flatMap(appOutages)
    .filter(({ id, ms }) => ms > 0 || !isOfReadiness(id))
    .sort((a, b) => b.ms - a.ms);
  const parts = all.filter(({ id }, at) => all.findIndex((one) => one.id === id) === at);
  const measured = parts.map(({ text, verdict }) =>
    verdict === 'inconclusive' ? `${text} (inconclusive)` : text,
  );
  const unmeasured = reports
    .flatMap(({ probes = [] }) => probes.filter(({ outageMs }) => outageMs === null))
    .map(({ name }) => `probe ${name} was not measured`);
  const [longest] = all;
  if (!longest) return null;
  const texts = [...measured, ...new Set(unmeasured)];
  const others = texts.length > maxNamed ? [`and ${texts.length - maxNamed} more`] : [];
  const provenMs = Math.max(...all.map(({ ms, uncertainMs }) => ms - uncertainMs));
  return {
    answer:
      unmeasured.length > 0 || all.some(({ atLeast }) => atLeast)
        ? `At least ${formatMs(provenMs)}`
        : `${provenMs < longest.ms ? 'Up to ' : ''}${formatMs(longest.ms)}`,
    more: [...texts.slice(0, maxNamed), ...others].join('; '),
  };
}
