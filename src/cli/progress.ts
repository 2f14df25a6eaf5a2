import { formatMs, progressTime } from '../model/duration.ts';
import { printable } from '../model/text/printable.ts';
import type { Awaited, Progress } from '../run/watch/progress.ts';
import { paint } from './colour.ts';

interface ProgressOptions {
  readonly stream: NodeJS.WriteStream;
  readonly quiet: boolean;
  /** Time since the command started, ms. */
  readonly elapsedMs: () => number;
}

/**
 * On a terminal: a few lines that are redrawn while a phase runs, and one finished line per phase.
 * Elsewhere: plain lines.
 */
export function openProgress(options: ProgressOptions): Progress {
  if (options.quiet) return { phase() {}, say() {}, status() {}, end() {} };
  const { stream } = options;
  const live = stream.isTTY && process.env.TERM !== 'dumb';
  const shown = live ? liveProgress(options) : plainProgress(options);
  const oneLine = (text: string) => printable(text.replaceAll(/[\n\t]/g, ' '));
  return {
    phase: (label) => shown.phase(oneLine(label)),
    say: (text, tone) => shown.say(tone ? paint(stream, tone, printable(text)) : printable(text)),
    status: (text) => shown.status(oneLine(text)),
    waiting: ({ what, timeoutMs }) => shown.waiting?.({ what: oneLine(what), timeoutMs }),
    pulse: (text) => shown.pulse?.(oneLine(text)),
    end: () => shown.end(),
  };
}

/** Most waits end at once, and would only lengthen a log. */
const logWaitAfterMs = 2000;

/** After this long without a line, a log repeats what the run is doing. */
const maxSilenceMs = 20_000;

function plainProgress({ stream, elapsedMs }: ProgressOptions): Progress {
  let now = { phase: '', status: '', pulse: '' };
  let silence: NodeJS.Timeout | undefined;
  const write = (text: string) => {
    stream.write(`${progressTime(elapsedMs())}  ${text}\n`);
    clearTimeout(silence);
    if (now.phase !== '') silence = setTimeout(repeat, maxSilenceMs).unref();
  };
  const say = (text: string) => write(`  ${text}`);
  const repeat = () => say([now.status || now.phase, now.pulse].filter(Boolean).join('; '));
  return {
    phase(label) {
      now = { phase: label, status: '', pulse: '' };
      write(label);
    },
    say,
    status(text) {
      now.status = text;
    },
    pulse(text) {
      now.pulse = text;
    },
    waiting({ what, timeoutMs }) {
      const text = `waiting for ${what} (up to ${formatMs(timeoutMs)})`;
      const timer = setTimeout(() => say(text), logWaitAfterMs).unref();
      return { [Symbol.dispose]: () => clearTimeout(timer) };
    },
    end() {
      now.phase = '';
      clearTimeout(silence);
    },
  };
}

const redrawEveryMs = 200;
const barCells = 12;
/** The width of the time column and the indent after it. */
const indent = ' '.repeat(11);

/** `███░░░░░░░░░ 15.0s of up to 1m0s`. Host stalls extend a deadline, so the bar may stay full. */
function deadlineBar(waitedMs: number, timeoutMs: number): string {
  const filled = Math.min(barCells, Math.floor((barCells * waitedMs) / Math.max(1, timeoutMs)));
  const bar = '█'.repeat(filled).padEnd(barCells, '░');
  return `${bar} ${formatMs(waitedMs)} of up to ${formatMs(timeoutMs)}`;
}

function liveProgress({ stream, elapsedMs }: ProgressOptions): Progress {
  let phase: { readonly label: string; readonly beginMs: number } | null = null;
  let status = '';
  let pulse = '';
  /** Waits may overlap; the oldest is shown. */
  const waits = new Set<Awaited & { readonly beginMs: number }>();
  let rowsDrawn = 0;
  let timer: NodeJS.Timeout | undefined;

  const liveRows = (): string[] => {
    if (phase === null) return [];
    const nowMs = elapsedMs();
    const [wait] = waits;
    // A row that wraps could not be erased.
    const clip = (row: string) => row.slice(0, Math.max(1, (stream.columns || 80) - 1));
    const bar = wait ? `  ${deadlineBar(nowMs - wait.beginMs, wait.timeoutMs)}` : '';
    const details = [wait ? `waiting for ${wait.what}` : '', status, pulse].filter(Boolean);
    return [
      paint(stream, 'heading', clip(`${progressTime(nowMs)}  ${phase.label}${bar}`)),
      ...details.map((text) => paint(stream, 'dim', clip(`${indent}${text}`))),
    ];
  };
  /** Replaces the live rows; `finished` stays above them. */
  const draw = (finished = '') => {
    const erase = `\r\x1b[2K${'\x1b[1A\x1b[2K'.repeat(Math.max(0, rowsDrawn - 1))}`;
    const rows = liveRows();
    rowsDrawn = rows.length;
    stream.write(`${erase}${finished}${rows.join('\n')}`);
  };
  const line = (text: string) => `${paint(stream, 'dim', progressTime(elapsedMs()))}  ${text}\n`;
  const switchPhase = (next: typeof phase) => {
    const took = phase && paint(stream, 'dim', `(${formatMs(elapsedMs() - phase.beginMs)})`);
    const finished = phase ? line(`${phase.label} ${took}`) : '';
    phase = next;
    status = '';
    pulse = '';
    draw(finished);
  };
  return {
    phase(label) {
      switchPhase({ label, beginMs: elapsedMs() });
      timer ??= setInterval(() => draw(), redrawEveryMs).unref();
    },
    say: (text) => draw(line(`  ${text}`)),
    status(text) {
      status = text;
    },
    waiting(awaited) {
      const wait = { ...awaited, beginMs: elapsedMs() };
      waits.add(wait);
      return { [Symbol.dispose]: () => void waits.delete(wait) };
    },
    pulse(text) {
      pulse = text;
    },
    end() {
      clearInterval(timer);
      timer = undefined;
      if (phase !== null) switchPhase(null);
    },
  };
}
