/** Records what the run sees. */
import type { EventBody, RunEvent } from '../../model/event.ts';
import type { Clock } from '../../platform/clock.ts';
import type { NdjsonWriter } from '../../platform/ndjson/writer.ts';
import { type Redact, redactEvent } from '../../redact/redact.ts';
import { advance, emptyWorld, type WorldState } from '../../topology/state.ts';

/**
 * Keeps the evidence. Every event goes in one step to events.ndjson, to the checker's input and
 * into the live state, so that the run acts on exactly what the checker will see. Secrets in its
 * sentences are hidden first, so nothing made from the events can reveal them.
 */
export interface Recorder {
  /** µs since run start. */
  nowUs(): number;
  /** Records an event now or at an earlier time, since the observer's events arrive late. */
  record(body: EventBody, atUs?: number): void;
  readonly world: WorldState;
  readonly events: readonly RunEvent[];
  /** Calls `listener` after each event until the returned function is called. */
  subscribe(listener: (event: RunEvent) => void): () => void;
}

export function openRecorder(
  clock: Clock,
  zeroUs: number,
  writer: NdjsonWriter,
  redact: Redact = (text) => text,
  asStored: (body: EventBody) => EventBody = (body) => body,
): Recorder {
  const events: RunEvent[] = [];
  const listeners = new Set<(event: RunEvent) => void>();
  let world = emptyWorld;
  return {
    nowUs: () => clock.nowUs() - zeroUs,
    record(body, atUs = clock.nowUs() - zeroUs) {
      const event: RunEvent = {
        seq: events.length + 1,
        atUs,
        ...redactEvent(asStored(body), redact),
      };
      events.push(event);
      writer.write(event);
      world = advance(world, event);
      for (const listener of listeners) listener(event);
    },
    get world() {
      return world;
    },
    events,
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

/** Records at the time of the latest event. Once the observation has ended, a later time would seem to be a gap in it. */
export function recordingAtEnd(
  recorder: Pick<Recorder, 'events' | 'record'>,
): (body: EventBody) => void {
  const endUs = recorder.events.reduce((latest, { atUs }) => Math.max(latest, atUs), 0);
  return (body) => recorder.record(body, endUs);
}
