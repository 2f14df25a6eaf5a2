/** Prints a figure beside its target. A missed target makes the benchmark exit with 1. */
export function reportTarget(figure: string, target: string, isMet: boolean): void {
  console.log(`${figure} (target: ${target})${isMet ? '' : ': MISSED'}`);
  if (!isMet) process.exitCode = 1;
}

const turns = 5;

/** The two take turns, and each counts with its best time. */
export function compare(
  title: string,
  own: () => number,
  other: () => number,
  maxRatio: number,
): void {
  const pairs = Array.from({ length: turns }, () => [own(), other()] as const);
  const best = (side: 0 | 1) => Math.round(Math.min(...pairs.map((pair) => pair[side])));
  const ratio = best(0) / best(1);
  console.log(
    `${title}: ${best(0)} ms / ${best(1)} ms = ${ratio.toFixed(2)} (at most ${maxRatio})`,
  );
  if (ratio > maxRatio) process.exitCode = 1;
}
