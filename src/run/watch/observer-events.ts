import type { EventBody } from '../../model/event.ts';
import type { ObserverClock, RunClock } from './observer-clock.ts';
import { startTurns } from './observer-turns.ts';

/** Records what the observer reports, one line of its stream at a time, on the run's clock. */
export interface ObserverEvents {
  /** The number of the next event to ask for. */
  readonly next: number;
  /** The observer restarted, so its numbers begin at 1 again. */
  reset(): void;
  read(line: string): void;
}

/**
 * The observer reports its polls every second, and sends a heartbeat every 250 ms. A reader that
 * comes back gets only the reports, so a coverage gap is a longer silence than both together.
 */
const silenceUs = 1_250_000;

export function observerEvents(
  { clock, zeroUs, record }: RunClock,
  { toRunUs }: Pick<ObserverClock, 'toRunUs'>,
): ObserverEvents {
  const turns = startTurns();
  let lastSeq = 0;
  // Both are times at which the observer wrote a line, so a pause of this process is no silence.
  let lastHeardUs = clock.nowUs() - zeroUs;
  let lastEventUs = lastHeardUs;
  let hasRestarted = false;
  const heard = (atUs: number) => {
    if (atUs <= lastHeardUs) return;
    if (hasRestarted || atUs - lastHeardUs > silenceUs) {
      record({ kind: 'blind', fromUs: lastHeardUs, toUs: atUs });
    }
    hasRestarted = false;
    lastHeardUs = atUs;
  };
  return {
    get next() {
      return lastSeq + 1;
    },
    reset() {
      lastSeq = 0;
      hasRestarted = true;
      turns.reset();
    },
    read(line) {
      const { seq, atUs, ...body } = JSON.parse(line) as {
        seq?: number;
        atUs: number;
        kind: string;
      };
      heard(toRunUs(atUs));
      if (seq !== undefined) lastSeq = seq;
      if (body.kind === 'beat') return;
      if (body.kind === 'gap') {
        // Events were dropped before we read them, which is a coverage gap.
        record({ kind: 'blind', fromUs: lastEventUs, toUs: toRunUs(atUs) });
        return;
      }
      // These two carry the time of their request, which may be earlier than the last event.
      if (body.kind !== 'offset' && body.kind !== 'client') lastEventUs = toRunUs(atUs);
      if (body.kind === 'probe') {
        const probe = body as unknown as { lastOkUs: number | null };
        if (probe.lastOkUs !== null) probe.lastOkUs = toRunUs(probe.lastOkUs);
      }
      record(turns.ofRun(body as unknown as EventBody), toRunUs(atUs));
    },
  };
}
