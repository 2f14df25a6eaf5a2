import { isPassingRefusal, stalledBeforeRead } from '../../checker/data/stalled-read.ts';
import { hostStalls } from '../../expectations/host-stall.ts';
import { maxExtensionMs } from '../../expectations/observation-windows.ts';
import type { TopologyContext } from '../context.ts';
import { timingOf } from '../watch/fault-timing.ts';
import { isAnswered, type ReadResult, untilAnswered } from '../watch/until-answered.ts';

const readAgainAfterMs = 1000;

/**
 * Reads until there is an answer or `untilUs` has passed. While a host stall explains the silence or
 * the refusal, which would then decide nothing, it reads again, for a limited time more. A value is
 * never read again, and neither is a refusal on a calm machine.
 */
export async function readUntilDecided<T extends ReadResult>(
  context: TopologyContext,
  untilUs: number,
  read: () => Promise<T>,
): Promise<T> {
  const { clock, signal } = context;
  for (;;) {
    const answer = await untilAnswered({ clock, signal, untilUs }, read);
    const isDecided = isAnswered(answer) && !isPassingRefusal(answer.error?.message ?? null);
    const isLate = clock.nowUs() >= untilUs + maxExtensionMs * 1000;
    if (isDecided || isLate || !hasStalled(context)) return answer;
    context.progress.status(`reading again after a host stall: ${answer.error?.message}`);
    await clock.sleep(readAgainAfterMs, signal);
  }
}

function hasStalled(context: TopologyContext): boolean {
  const { recorder } = context;
  const stalls = hostStalls(recorder.events.toSorted((a, b) => a.atUs - b.atUs));
  return (
    stalls.length > 0 && stalledBeforeRead({ stalls, timing: timingOf(context) }, recorder.nowUs())
  );
}
