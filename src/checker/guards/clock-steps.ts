import type { Span } from '../../model/duration.ts';
import { type EventOf, ofKind, type RunIndex } from '../run-index.ts';

/** Between two echoes, one of the two clocks was set or stopped; `errorUs` says by how much. */
interface ClockStep extends Span {
  readonly errorUs: number;
}

/**
 * The periods in which no single offset between the observer's clock and ours fits two successive
 * echoes of the same process.
 */
export function clockSteps({ events }: Pick<RunIndex, 'events'>): readonly ClockStep[] {
  return stepsIn(ofKind(events, 'clock'));
}

/**
 * The same for the clocks of the generator pods. The true offset may lie at the far end of either
 * echo's error, so that is a part of the step.
 */
export function generatorClockSteps({ events }: Pick<RunIndex, 'events'>): readonly ClockStep[] {
  const byPod = Map.groupBy(ofKind(events, 'generator-clock'), ({ generator }) => generator);
  return [...byPod.values()].flatMap((echoes) =>
    stepsIn(echoes).map((step) => {
      const ends = echoes.filter(({ atUs }) => atUs === step.fromUs || atUs === step.toUs);
      return { ...step, errorUs: step.errorUs + Math.max(...ends.map(({ errorUs }) => errorUs)) };
    }),
  );
}

function stepsIn(echoes: readonly Omit<EventOf<'clock'>, 'kind'>[]): readonly ClockStep[] {
  return echoes.flatMap((echo, index) => {
    const before = echoes[index - 1];
    if (!before || before.boot !== echo.boot) return [];
    const errorUs = Math.abs(echo.offsetUs - before.offsetUs);
    const fits = errorUs <= echo.errorUs + before.errorUs;
    return fits ? [] : [{ fromUs: before.atUs, toUs: echo.atUs, errorUs }];
  });
}
