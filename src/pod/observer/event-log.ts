import type { ServerResponse } from 'node:http';
import type { Clock } from '../../platform/clock.ts';
import type { ObserverEvent, ObserverEventBody, ObserverLine } from './observer-protocol.ts';

const beatMs = 250;

/** How much the log keeps. A view grows with the cluster, so the number alone bounds no memory. */
interface Capacity {
  readonly events: number;
  readonly bytes: number;
}
const defaultCapacity: Capacity = { events: 100_000, bytes: 64 * 2 ** 20 };

/**
 * The latest events, numbered from 1, and their readers. Each reader has a position in the log. A
 * slow one gets more as its connection drains, and is told about a gap when it falls too far
 * behind.
 */
export class EventLog {
  readonly #clock: Clock;
  readonly #capacity: Capacity;
  readonly #lines = new Map<number, string>();
  readonly #readers = new Set<Reader>();
  readonly #beat: NodeJS.Timeout;
  #lastSeq = 0;
  #oldestSeq = 1;
  #bytes = 0;

  constructor(clock: Clock, capacity: Partial<Capacity> = {}) {
    this.#clock = clock;
    this.#capacity = { ...defaultCapacity, ...capacity };
    this.#beat = setInterval(() => this.#sendBeat(), beatMs);
  }

  get lastSeq(): number {
    return this.#lastSeq;
  }

  append(body: ObserverEventBody, atUs: number = this.#clock.nowUs()): void {
    const event: ObserverEvent = { seq: ++this.#lastSeq, atUs, ...body };
    const line = toLine(event);
    this.#lines.set(event.seq, line);
    this.#bytes += line.length;
    for (const reader of this.#readers) this.#feed(reader);
    while (this.#lines.size > this.#capacity.events || this.#bytes > this.#capacity.bytes) {
      this.#bytes -= this.#lines.get(this.#oldestSeq)?.length ?? 0;
      this.#lines.delete(this.#oldestSeq++);
    }
  }

  /** Streams every event from this number on, until either side closes the connection. */
  stream(response: ServerResponse, from: number): void {
    const reader: Reader = { response, next: from, blocked: false };
    response.writeHead(200, {
      'content-type': 'application/x-ndjson',
      'cache-control': 'no-store',
    });
    response.flushHeaders();
    response.on('drain', () => {
      reader.blocked = false;
      this.#feed(reader);
    });
    response.on('close', () => this.#readers.delete(reader));
    this.#readers.add(reader);
    this.#feed(reader);
  }

  close(): void {
    clearInterval(this.#beat);
    for (const { response } of this.#readers) response.end();
    this.#readers.clear();
  }

  #feed(reader: Reader): void {
    const oldest = this.#oldestSeq;
    if (reader.next < oldest && !reader.blocked) {
      const gap = { from: reader.next, to: oldest - 1 };
      reader.next = oldest;
      this.#write(reader, toLine({ kind: 'gap', atUs: this.#clock.nowUs(), ...gap }));
    }
    while (reader.next <= this.#lastSeq && !reader.blocked) {
      this.#write(reader, this.#lines.get(reader.next++) ?? '');
    }
  }

  #sendBeat(): void {
    const line = toLine({ kind: 'beat', atUs: this.#clock.nowUs() });
    for (const reader of this.#readers) if (!reader.blocked) this.#write(reader, line);
  }

  #write(reader: Reader, line: string): void {
    reader.blocked = !reader.response.write(line);
  }
}

interface Reader {
  readonly response: ServerResponse;
  next: number;
  /** Its connection accepts no more data at the moment. */
  blocked: boolean;
}

const toLine = (line: ObserverLine): string => `${JSON.stringify(line)}\n`;
