import type { FaultCourse } from '../../../checker/course/course.ts';
import { formatMs } from '../../../model/duration.ts';
import { type FaultTimeline, silentFromMs } from '../../../model/fault.ts';
import { type Frame, ink, letterWidth } from './style.ts';

/** One edge of an area that ECharts fills. */
type Band = { name?: string; xAxis: number; itemStyle?: { color: string } };

/** The moments of a fault, ms, on a time axis in seconds since run start. */
interface OutageSpan {
  readonly timeline: FaultTimeline;
  readonly frame: Frame;
  readonly failures: FaultCourse['failures'];
  readonly fromS: number;
  readonly toS: number;
}

interface Stage {
  /** The first name that fits is shown. */
  readonly names: readonly string[];
  readonly from: number;
  readonly colour: string;
}

/**
 * Down, suspected, failed, promoted, not yet redundant: each lasts from its moment to the next. A
 * stage that the next one overtook (replicas in sync before the pod counts as ready) is left out.
 * No stage is green when a check failed, and a failure that never ended is the last stage.
 */
export function bandsOf(span: OutageSpan) {
  const { timeline, failures, toS } = span;
  const recovered = failures.checks.length > 0 ? '128,128,128' : '59,143,90';
  const steps = [
    // Whoever is cut off or frozen has not ended.
    [timeline.stoppedMs === null ? 'hit' : 'down', silentFromMs(timeline), 'rgba(214,41,62,0.14)'],
    ['suspected', timeline.suspectedMs, 'rgba(194,121,29,0.16)'],
    ['failed', timeline.failedMs, 'rgba(214,41,62,0.22)'],
    ['promoted', timeline.promotedMs, 'rgba(47,126,216,0.12)'],
    ['pod ready', timeline.podReadyMs, `rgba(${recovered},0.10)`],
    ['all in sync', timeline.redundantMs, `rgba(${recovered},0.05)`],
  ] as const;
  const stages = steps.flatMap(([name, ms, colour]): Stage[] =>
    ms === null ? [] : [{ names: [name], from: ms / 1000, colour }],
  );
  const known = withFailures(stages, failures);
  return {
    silent: true,
    label: { color: ink, fontSize: 10, position: 'insideTop' as const },
    data: known.flatMap(({ names, from, colour }, index) => {
      const to = Math.min(toS, ...known.slice(index + 1).map((later) => later.from));
      if (to <= from) return [];
      // A label that does not fit its area would cover the next one.
      const name = names.find((one) => fits(one, to - from, span)) ?? '';
      return [[{ name, xAxis: from, itemStyle: { color: colour } }, { xAxis: to }] as [Band, Band]];
    }),
  };
}

function withFailures(
  stages: readonly Stage[],
  { checks, lasting }: FaultCourse['failures'],
): readonly Stage[] {
  const last = stages.at(-1);
  if (!last || checks.length === 0) return stages;
  const failed = `the run failed ${checks[0]}`;
  const names = [`${last.names[0]}; the run failed ${checks.join(', ')}`, failed, 'run failed'];
  const named = stages.with(-1, { ...last, names });
  const [first] = lasting.toSorted((a, b) => a.fromUs - b.fromUs);
  if (!first) return named;
  const from = Math.max(last.from, first.fromUs / 1e6);
  const colour = 'rgba(214,41,62,0.14)';
  return [...named, { names: [`${first.lane} still fails`, 'still fails'], from, colour }];
}

function fits(text: string, lengthS: number, { frame, fromS, toS }: OutageSpan): boolean {
  const plotWidth = frame.width - frame.left - frame.right;
  return (lengthS / (toS - fromS)) * plotWidth > letterWidth * text.length;
}

/** The band of a key's write outage. */
export function outageBand(silence: FaultCourse['outage'], span: OutageSpan) {
  const { fromS, toS } = span;
  if (silence === null) return {};
  const { key, fromUs, toUs, hasLostWrites } = silence;
  const [from, to] = [Math.max(fromS, fromUs / 1e6), Math.min(toS, toUs / 1e6)];
  const length = formatMs((toUs - fromUs) / 1000);
  const what = `no ${hasLostWrites ? 'surviving ' : ''}write`;
  // The label is centred on its band, and may reach to the nearer edge of the chart.
  const roomS = to - from + 2 * Math.min(from - fromS, toS - to);
  const names = [`${what} to ${key ?? 'any key'} for ${length}`, `${what} for ${length}`];
  const name = names.find((one) => fits(one, roomS, span)) ?? length;
  const band: [Band, Band] = [{ name, xAxis: from }, { xAxis: to }];
  return {
    markArea: {
      silent: true,
      label: { color: ink, fontSize: 10, position: 'top' as const },
      itemStyle: { color: 'rgba(214,41,62,0.14)' },
      data: [band],
    },
  };
}
