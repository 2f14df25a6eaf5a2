/** What a line can say about a job or a lock. */
export const lineEvents = ['enqueued', 'started', 'done', 'acquired', 'released'] as const;
export type LineEvent = (typeof lineEvents)[number];

/** `rkc SOURCE N TIME_MS EVENT ID [LEASE_MS]` */
export interface EventLine {
  /** Names the printing process within its container. */
  readonly source: string;
  /** Counts the source's lines from 1. */
  readonly n: number;
  /** Unix time on the pod's clock. */
  readonly timeMs: number;
  readonly event: LineEvent;
  /** The job or the lock. */
  readonly id: string;
  /** What is left of the lease; only for `acquired`, and left out for a lock that never expires. */
  readonly leaseMs?: number;
}

/** Text that was meant to be an event line. */
export interface MalformedLine {
  readonly problem: string;
}

/** The most characters of a SOURCE or an ID. */
const maxWordLength = 200;
/** The largest N and LEASE_MS; they are kept in four bytes. */
export const maxLineNumber = 2 ** 32 - 1;
/** Unix time in ms has 13 digits from 2001 to 2286, which tells it from seconds and microseconds. */
const unixMs = /^\d{13}(\.\d+)?$/;
const decimal = /^\d+(\.\d+)?$/;
/** `rkc ` as a word of its own, so not the end of a name or a path. */
const marker = /(?<![\w./-])rkc /g;
// biome-ignore lint/suspicious/noControlCharactersInRegex: loggers colour their lines
const colours = /\x1b\[[\d;]*m/g;

/**
 * Reads one whole line of a log. Text before `rkc ` is a logger's prefix.
 * @returns null for a line that is no attempt at an event line, such as a sentence with "rkc" in it
 */
export function parseEventLine(text: string): EventLine | MalformedLine | null {
  if (!text.includes('rkc ')) return null;
  const plain = text.includes('\x1b') ? text.replace(colours, '') : text;
  let malformed: MalformedLine | null = null;
  // The prefix may have the word too, such as a logger's name.
  for (const { index } of plain.matchAll(marker)) {
    const words = plain
      .slice(index)
      .trimEnd()
      .split(/[ \t]+/, 8);
    if (!isAttempt(words)) continue;
    if (plain[index - 1] === '"') return { problem: 'it must not be inside quotes or JSON' };
    const line = parseWords(words);
    if (!('problem' in line)) return line;
    malformed ??= line;
  }
  return malformed;
}

/** An attempt has a Unix time, or two numbers and an event, about where they belong. */
function isAttempt(words: readonly string[]): boolean {
  const near = words.slice(1, 6);
  if (near.some((word) => unixMs.test(word))) return true;
  return near.some(isLineEvent) && near.filter((word) => decimal.test(word)).length >= 2;
}

function parseWords(words: readonly string[]): EventLine | MalformedLine {
  const [, source = '', n = '', time = '', event = '', id, lease, more] = words;
  if (id === undefined) return { problem: 'it needs SOURCE, N, TIME_MS, EVENT and ID' };
  if (!/^\d+$/.test(n) || Number(n) < 1 || Number(n) > maxLineNumber) {
    return { problem: 'N must be a whole number from 1' };
  }
  if (!unixMs.test(time)) return { problem: 'TIME_MS must be Unix time in milliseconds' };
  if (!isLineEvent(event)) return { problem: `EVENT must be one of ${lineEvents.join(', ')}` };
  if (source.length > maxWordLength || id.length > maxWordLength) {
    return { problem: `SOURCE and ID may have ${maxWordLength} characters each` };
  }
  const line = { source, n: Number(n), timeMs: Math.floor(Number(time)), event, id };
  if (lease === undefined) return line;
  if (event !== 'acquired') return { problem: 'nothing may follow the ID' };
  if (more !== undefined) return { problem: 'nothing may follow LEASE_MS' };
  if (!/^-?\d+(\.\d+)?$/.test(lease) || Number(lease) >= maxLineNumber) {
    return { problem: 'LEASE_MS must be a number of milliseconds' };
  }
  // A grant that took longer than the lease leaves less than nothing.
  return { ...line, leaseMs: Math.max(0, Math.floor(Number(lease))) };
}

function isLineEvent(word: unknown): word is LineEvent {
  return (lineEvents as readonly unknown[]).includes(word);
}
