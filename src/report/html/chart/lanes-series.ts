import type { CustomSeriesRenderItemAPI, CustomSeriesRenderItemParams } from 'echarts';
import type { LaneStretch } from '../../../model/lane.ts';
import { colours, laneHeight, letterWidth } from './style.ts';

/**
 * The role and address of each server over time: one row for each server, one bar for each period.
 */
export function lanesSeries(lanes: ReadonlyMap<string, readonly LaneStretch[]>, toS: number) {
  const names = [...lanes.keys()];
  const parts = [...lanes.values()].flat().filter(({ fromUs }) => fromUs / 1e6 < toS);
  return {
    name: 'servers',
    type: 'custom' as const,
    xAxisIndex: 2,
    yAxisIndex: 2,
    silent: true,
    legendHoverLink: false,
    encode: { x: [0, 1], y: 2 },
    data: parts.map(({ lane, fromUs, toUs }) => [
      fromUs / 1e6,
      Math.min(toS, toUs / 1e6),
      names.indexOf(lane),
    ]),
    renderItem: (params: CustomSeriesRenderItemParams, api: CustomSeriesRenderItemAPI) => {
      const part = parts[params.dataIndex];
      const [x = 0, y = 0] = api.coord([api.value(0), api.value(2)]);
      const [end = 0] = api.coord([api.value(1), api.value(2)]);
      const state = part?.state ?? 'gone';
      const caption = part?.caption ?? `${state} ${part?.address ?? ''}`.trimEnd();
      const tall = laneHeight - 5;
      return {
        type: 'group' as const,
        children: [
          {
            type: 'rect' as const,
            shape: { x, y: y - tall / 2, width: Math.max(1, end - x), height: tall },
            style: { fill: colours[state], opacity: state === 'gone' ? 0.35 : 0.85 },
          },
          {
            type: 'text' as const,
            style: {
              // Text that does not fit would cover the next bar.
              text:
                end - x > letterWidth * caption.length
                  ? caption
                  : end - x > letterWidth * state.length
                    ? state
                    : '',
              x: x + 4,
              y,
              textVerticalAlign: 'middle' as const,
              fontSize: 10,
              fill: '#fff',
            },
          },
        ],
      };
    },
  };
}

/** A long name first loses the leading words that it shares with its kin, such as a release's name. */
export function laneLabel(name: string, all: readonly string[], maxLetters: number): string {
  if (name.length <= maxLetters) return name;
  const words = name.split(/(?<=-)/);
  const kin = all.filter((other) => other.startsWith(words[0] ?? ''));
  let [dropped, label] = ['', name];
  for (const word of words.slice(0, -1)) {
    if (label.length <= maxLetters || !kin.every((other) => other.startsWith(dropped + word)))
      break;
    dropped += word;
    label = `…${name.slice(dropped.length)}`;
  }
  if (label.length <= maxLetters) return label;
  const head = Math.floor(maxLetters / 2) - 1;
  return `${label.slice(0, head)}…${label.slice(head + 1 - maxLetters)}`;
}
