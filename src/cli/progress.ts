import { formatMs, progressTime } from '../model/duration.ts';
import type { PhaseName } from '../model/event/lifecycle.ts';
import { printable } from '../model/text/printable.ts';
import { shown } from '../platform/outlet.ts';
import type { Awaited, Progress } from '../run/watch/progress.ts';
import { paint } from './colour.ts';

interface ProgressOptions {
  readonly stream: NodeJS.WriteStream;
  readonly quiet: boolean;
  readonly verbose: boolean;
  /** Time since the command started, ms. */
  readonly elapsedMs: () => number;
}

interface DisplayOptions extends ProgressOptions {
  /** The time column, on the clock of the first run's findings; blank before that run. */
  readonly timeText: () => string;
  /** Whether a phase gets a line of its own. */
  readonly isListed: (name?: PhaseName) => boolean;
}

/** The phases that the short progress lists. The fault announces itself. */
const milestones: ReadonlySet<PhaseName> = new Set(['steps', 'deploy', 'load-before', 'dispose']);

/**
 * On a terminal: a few lines that are redrawn while a phase runs, and one finished line per phase.
 * Elsewhere: plain lines. Without `verbose`, details and the lines of minor phases are left out.
 */
export function openProgress(options: ProgressOptions): Progress {
  if (options.quiet) return { phase() {}, say() {}, status() {}, end() {} };
  const { stream, verbose, elapsedMs } = options;
  let zeroMs: number | null = null;
  const live = stream.isTTY && process.env.TERM !== 'dumb';
  const display = (live ? liveProgress : plainProgress)({
    ...options,
    timeText: () =>
      zeroMs === null ? ' '.repeat(progressTime(0).length) : progressTime(elapsedMs() - zeroMs),
    isListed: (name) => verbose || name === undefined || milestones.has(name),
  });
  const oneLine = (text: string) => printable(shown(text).replaceAll(/[\n\t]/g, ' '));
  return {
    begin() {
      // The run that verifies a fix begins inside the last phase of the first one.
      display.end();
      zeroMs ??= elapsedMs();
    },
    phase: (label, name) => display.phase(oneLine(label), name),
    say(text, tone) {
      if (tone && tone !== 'detail') display.say(paint(stream, tone, printable(shown(text))));
      else if (verbose || !tone) display.say(printable(shown(text)));
    },
    status: (text) => display.status(oneLine(text)),
    waiting: ({ what, timeoutMs }) => display.waiting?.({ what: oneLine(what), timeoutMs }),
    pulse: (text) => display.pulse?.(oneLine(text)),
    end: () => display.end(),
  };
}

/**
 * A log announces a wait after `waitMs`, because most end sooner and would only lengthen it. After
 * `silenceMs` without a line, it repeats what the run is doing.
 */
const logAfter = {
  verbose: { waitMs: 2000, silenceMs: 20_000 },
  short: { waitMs: 12_000, silenceMs: 30_000 },
};

function plainProgress({ stream, verbose, timeText, isListed }: DisplayOptions): Progress {
  const { waitMs, silenceMs } = verbose ? logAfter.verbose : logAfter.short;
  let now = { phase: '', status: '', pulse: '' };
  let silence: NodeJS.Timeout | undefined;
  const write = (text: string) => {
    stream.write(`${timeText()}  ${text}\n`);
    clearTimeout(silence);
    silence = now.phase === '' ? undefined : setTimeout(repeat, silenceMs).unref();
  };
  const say = (text: string) => write(`  ${text}`);
  const repeat = () =>
    say(
      (verbose ? [now.status || now.phase, now.pulse] : [now.phase, now.status])
        .filter(Boolean)
        .join('; '),
    );
  return {
    phase(label, name) {
      now = { phase: label, status: '', pulse: '' };
      if (isListed(name)) write(label);
      else silence ??= setTimeout(repeat, waitMs).unref();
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
      const timer = setTimeout(() => say(text), waitMs).unref();
      return { [Symbol.dispose]: () => clearTimeout(timer) };
    },
    end() {
      now.phase = '';
      clearTimeout(silence);
      silence = undefined;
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

function liveProgress({ stream, elapsedMs, timeText, isListed }: DisplayOptions): Progress {
  let phase: { readonly label: string; readonly beginMs: number; readonly stays: boolean } | null =
    null;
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
      paint(stream, 'heading', clip(`${timeText()}  ${phase.label}${bar}`)),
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
  const line = (text: string) => `${paint(stream, 'dim', timeText())}  ${text}\n`;
  const switchPhase = (next: typeof phase) => {
    const took = phase && paint(stream, 'dim', `(${formatMs(elapsedMs() - phase.beginMs)})`);
    const finished = phase?.stays ? line(`${phase.label} ${took}`) : '';
    phase = next;
    status = '';
    pulse = '';
    draw(finished);
  };
  return {
    phase(label, name) {
      switchPhase({ label, beginMs: elapsedMs(), stays: isListed(name) });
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
