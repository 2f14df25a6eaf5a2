import { formatMs } from '../../../model/duration.ts';
import { type FaultTimeline, silentFromMs } from '../../../model/fault.ts';
import type { ShownOutage } from '../longest-outage.ts';
import { ink, letterWidth, plotWidth } from './style.ts';

/** One edge of an area that ECharts fills. */
type Band = { name?: string; xAxis: number; itemStyle?: { color: string } };

/** The moments of a fault, ms, on a time axis in seconds since run start. */
interface OutageSpan {
  readonly timeline: FaultTimeline;
  readonly fromS: number;
  readonly toS: number;
}

/**
 * Down, suspected, failed, promoted, not yet redundant: each lasts from its moment to the next. A
 * stage that the next one overtook (replicas in sync before the pod counts as ready) is left out.
 */
export function bandsOf({ timeline, fromS, toS }: OutageSpan) {
  const steps = [
    // Whoever is cut off or frozen has not ended.
    [timeline.stoppedMs === null ? 'hit' : 'down', silentFromMs(timeline), 'rgba(214,41,62,0.14)'],
    ['suspected', timeline.suspectedMs, 'rgba(194,121,29,0.16)'],
    ['failed', timeline.failedMs, 'rgba(214,41,62,0.22)'],
    ['promoted', timeline.promotedMs, 'rgba(47,126,216,0.12)'],
    ['pod ready', timeline.podReadyMs, 'rgba(59,143,90,0.10)'],
    ['all in sync', timeline.redundantMs, 'rgba(59,143,90,0.05)'],
  ] as const;
  const known = steps.flatMap(([name, ms, colour]) =>
    ms === null ? [] : [{ name, from: ms / 1000, colour }],
  );
  return {
    silent: true,
    label: { color: ink, fontSize: 10, position: 'insideTop' as const },
    data: known.flatMap(({ name, from, colour }, index) => {
      const to = Math.min(toS, ...known.slice(index + 1).map((later) => later.from));
      if (to <= from) return [];
      // A label that does not fit its area would cover the next one.
      const shown = ((to - from) / (toS - fromS)) * plotWidth > letterWidth * name.length;
      return [
        [{ name: shown ? name : '', xAxis: from, itemStyle: { color: colour } }, { xAxis: to }] as [
          Band,
          Band,
        ],
      ];
    }),
  };
}

/** The band of a key's write outage. */
export function outageBand(silence: ShownOutage | null, fromS: number, toS: number) {
  if (silence === null) return {};
  const { key, fromUs, toUs, hasLostWrites } = silence;
  const name = `no ${hasLostWrites ? 'surviving ' : ''}write to ${key ?? 'any key'} for ${formatMs((toUs - fromUs) / 1000)}`;
  const band: [Band, Band] = [
    { name, xAxis: Math.max(fromS, fromUs / 1e6) },
    { xAxis: Math.min(toS, toUs / 1e6) },
  ];
  return {
    markArea: {
      silent: true,
      label: { color: ink, fontSize: 10, position: 'insideTop' as const },
      itemStyle: { color: 'rgba(214,41,62,0.14)' },
      data: [band],
    },
  };
}
