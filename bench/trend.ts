/** Prints the false-alarm and detection rates of `trend` on seeded series, as in bench/results.md. */
import { detectionShares, falseAlarmShare, intermittentShare, sources } from './trend-series.ts';

const percents = [30, 50, 100];
const row = (cells: readonly (string | number)[]) => console.log(`| ${cells.join(' | ')} |`);
const heads = [
  'times',
  'failovers a night',
  'false alarm',
  ...percents.map((p) => `+${p} %`),
  '+100 % on 2 nights of 3',
];

row(heads);
row(heads.map(() => '---'));
for (const [name, source] of Object.entries(sources)) {
  for (const failovers of [1, 5]) {
    const trial = { source, failovers, series: 2000 };
    const detected = percents
      .map((percent) => detectionShares(trial, percent))
      .map(({ found, exact }) => `${(100 * found).toFixed(0)} (${(100 * exact).toFixed(0)})`);
    const intermittent = (100 * intermittentShare(trial, 100)).toFixed(0);
    row([name, failovers, (100 * falseAlarmShare(trial)).toFixed(1), ...detected, intermittent]);
  }
}
