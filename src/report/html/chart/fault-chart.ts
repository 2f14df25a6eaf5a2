import type { EChartsOption } from 'echarts';
import { init } from '#charts';
import type { FaultCourse } from '../../../checker/course/course.ts';
import type { FaultTimeline } from '../../../model/fault.ts';
import type { LaneStretch } from '../../../model/lane.ts';
import type { RateSlices } from '../../rate-slices.ts';
import { laneLabel, lanesSeries } from './lanes-series.ts';
import { bandsOf, outageBand } from './outage-bands.ts';
import type { Point, RequestPoints } from './request-points.ts';
import { colours, type Frame, faint, ink, laneHeight, phone } from './style.ts';

/** The data of one fault's chart; times are s since run start. */
interface FaultChart extends Pick<FaultCourse, 'failures' | 'outage'> {
  readonly frame: Frame;
  readonly fromS: number;
  readonly toS: number;
  readonly stepS: number;
  readonly timeline: FaultTimeline;
  readonly points: RequestPoints;
  /**
   * Requests that were acknowledged and lost, applied twice, or applied although rejected. All of
   * them are drawn.
   */
  readonly contradictions: readonly Point[];
  readonly rates: RateSlices;
  readonly lanes: ReadonlyMap<string, readonly LaneStretch[]>;
  /** What the lanes show. */
  readonly lanesTitle: string;
}

const outcomes = ['acknowledged', 'rejected', 'indeterminate', 'lost or wrongly applied'] as const;

/**
 * One fault as a static SVG: latency and outcome of the requests above the stages of the outage,
 * the rate by outcome, and each server's role and address. ECharts draws it here, so the page needs
 * no scripts.
 */
export function faultChartSvg(chart: FaultChart): string {
  const lanesHeight = chart.lanes.size * laneHeight;
  const { width } = chart.frame;
  const tops = { latency: chart.frame === phone ? 56 : 40, rate: 236, lanes: 330 };
  const height = tops.lanes + lanesHeight + 26;
  const drawing = init(null, null, { renderer: 'svg', ssr: true, width, height });
  try {
    drawing.setOption(optionOf(chart, tops, lanesHeight));
    return withSmallDots(withoutFixedSize(drawing.renderToSVGString()));
  } finally {
    drawing.dispose();
  }
}

function optionOf(
  chart: FaultChart,
  tops: { readonly latency: number; readonly rate: number; readonly lanes: number },
  lanesHeight: number,
): EChartsOption {
  const { fromS, toS, stepS, points, rates, frame } = chart;
  const isPhone = frame === phone;
  const fontSize = isPhone ? 10 : 12;
  const pods = [...chart.lanes.keys()];
  const grid = (top: number, height: number) => ({
    left: frame.left,
    right: frame.right,
    top,
    height,
    // The three axes must stay aligned, whatever room their labels need.
    outerBoundsMode: 'none' as const,
  });
  const time = (gridIndex: number, labels: boolean) => ({
    type: 'value' as const,
    gridIndex,
    min: fromS,
    max: toS,
    interval: isPhone ? 3 * stepS : stepS,
    axisLabel: {
      show: labels,
      color: ink,
      fontSize,
      formatter: '{value} s',
      showMaxLabel: !isPhone && toS % stepS === 0,
    },
    axisLine: { lineStyle: { color: faint } },
    splitLine: { lineStyle: { color: faint, width: 0.5 } },
  });
  const title = (text: string, top: number) => ({
    text,
    top,
    left: 0,
    textStyle: { color: ink, fontSize: 12, fontWeight: 'normal' as const },
  });
  const dots = (name: string, colour: string, data: readonly Point[], symbolSize = 3) => ({
    name,
    type: 'scatter' as const,
    // Drawn as a single path, which keeps the page small. ECharts fails to do so without any dots.
    large: data.length > 0,
    largeThreshold: 0,
    symbolSize,
    itemStyle: { color: colour },
    data: data.map((point) => [...point]),
  });
  const rate = (name: string, colour: string, values: readonly number[]) => ({
    name,
    type: 'line' as const,
    xAxisIndex: 1,
    yAxisIndex: 1,
    showSymbol: false,
    step: 'middle' as const,
    lineStyle: { color: colour, width: 1.2 },
    itemStyle: { color: colour },
    data: values.map((value, slice) => [rates.seconds[slice] ?? 0, value]),
  });
  return {
    animation: false,
    textStyle: { fontFamily: 'system-ui, sans-serif' },
    title: [
      title('latency, ms', tops.latency - 30),
      title('requests/s', tops.rate - 30),
      title(chart.lanesTitle, tops.lanes - 22),
    ],
    legend: {
      top: 0,
      right: frame.right,
      data: [...outcomes],
      textStyle: { color: ink, fontSize },
      itemHeight: 8,
      itemWidth: isPhone ? 8 : 14,
      itemGap: isPhone ? 15 : 22,
    },
    grid: [
      grid(tops.latency, tops.rate - tops.latency - 36),
      grid(tops.rate, 60),
      grid(tops.lanes, lanesHeight),
    ],
    xAxis: [time(0, false), time(1, false), time(2, true)],
    yAxis: [
      {
        type: 'log',
        gridIndex: 0,
        axisLabel: { color: ink },
        splitLine: { lineStyle: { color: faint, width: 0.5 } },
      },
      {
        type: 'value',
        gridIndex: 1,
        splitNumber: 2,
        axisLabel: { color: ink },
        splitLine: { lineStyle: { color: faint, width: 0.5 } },
      },
      {
        type: 'category',
        gridIndex: 2,
        inverse: true,
        data: pods,
        axisLabel: {
          color: ink,
          fontSize,
          interval: 0,
          formatter: (name: string) => laneLabel(name, pods, isPhone ? 17 : 21),
        },
        axisTick: { show: false },
        axisLine: { show: false },
      },
    ],
    series: [
      { ...dots('acknowledged', colours.ok, points.ok), markArea: bandsOf(chart) },
      dots('rejected', colours.rejected, points.rejected),
      dots('indeterminate', colours.unknown, points.unknown),
      {
        ...dots(outcomes[3], colours.bad, chart.contradictions, 7),
        ...(!isPhone && { large: false, symbol: 'diamond' }),
      },
      { ...rate('acknowledged', colours.ok, rates.ok), ...outageBand(chart.outage, chart) },
      rate('rejected', colours.rejected, rates.rejected),
      rate('indeterminate', colours.unknown, rates.unknown),
      lanesSeries(chart.lanes, toS),
    ],
  };
}

/** The page decides how wide the drawing is; its proportions stay. */
function withoutFixedSize(svg: string): string {
  return svg.replace(/^<svg width="\d+" height="\d+"/, '<svg');
}

/**
 * ECharts draws a dot as two arcs. A stroke without length but with round ends looks the same,
 * takes a fifth of the bytes and is drawn faster.
 */
function withSmallDots(svg: string): string {
  const path = /<path d="((?:M[\d.]+ [\d.]+A[\d.]+ [\d.]+ 0 1 1 [^M"]*)+)" fill="([^"]+)"/g;
  const dot = /M([\d.]+) ([\d.]+)A([\d.]+)[^M]*/g;
  return svg.replace(path, (_, arcs: string, fill: string) => {
    const radius = Number(/A([\d.]+)/.exec(arcs)?.[1]);
    const strokes = arcs.replace(
      dot,
      (_dot, x: string, y: string) => `M${Math.round((Number(x) - radius) * 10) / 10} ${y}h0`,
    );
    return `<path d="${strokes}" fill="none" stroke="${fill}" stroke-width="${2 * radius}" stroke-linecap="round"`;
  });
}
