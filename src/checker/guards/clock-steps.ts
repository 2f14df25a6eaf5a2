import type { Span } from '../../model/duration.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

/** Between two echoes, one of the two clocks was set or stopped; `errorUs` says by how much. */
interface ClockStep extends Span {
  readonly errorUs: number;
}

/**
 * The periods in which no single offset between the observer's clock and ours fits two successive
 * echoes of the same process.
 */
export function clockSteps({ events }: Pick<RunIndex, 'events'>): readonly ClockStep[] {
  const echoes = ofKind(events, 'clock');
  return echoes.flatMap((echo, index) => {
    const before = echoes[index - 1];
    if (!before || before.boot !== echo.boot) return [];
    const errorUs = Math.abs(echo.offsetUs - before.offsetUs);
    const fits = errorUs <= echo.errorUs + before.errorUs;
    return fits ? [] : [{ fromUs: before.atUs, toUs: echo.atUs, errorUs }];
  });
}
