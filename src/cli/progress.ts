import { progressTime } from '../model/duration.ts';
import { printable } from '../model/printable.ts';
import type { Progress } from '../run/watch/progress.ts';

interface ProgressOptions {
  readonly stream: NodeJS.WriteStream;
  readonly quiet: boolean;
  /** Time since the command started, ms. */
  readonly elapsedMs: () => number;
}

/**
 * On a terminal: one line that changes while a phase runs, and one finished line a phase.
 * Elsewhere: plain lines.
 */
export function openProgress(options: ProgressOptions): Progress {
  if (options.quiet) return { phase() {}, say() {}, status() {}, end() {} };
  const shown = options.stream.isTTY ? liveProgress(options) : plainProgress(options);
  const oneLine = (text: string) => printable(text.replaceAll('\n', ' '));
  return {
    phase: (name) => shown.phase(oneLine(name)),
    say: (text) => shown.say(printable(text)),
    status: (text) => shown.status(oneLine(text)),
    pulse: (text) => shown.pulse?.(oneLine(text)),
    end: () => shown.end(),
  };
}

function plainProgress({ stream, elapsedMs }: ProgressOptions): Progress {
  return {
    phase: (name) => stream.write(`${progressTime(elapsedMs())}  ${name}\n`),
    say: (text) => stream.write(`${progressTime(elapsedMs())}    ${text}\n`),
    status() {},
    end() {},
  };
}

const redrawEveryMs = 80;

function liveProgress({ stream, elapsedMs }: ProgressOptions): Progress {
  let phase = '';
  let status = '';
  let pulse = '';
  let drawnMs = Number.NEGATIVE_INFINITY;
  const clear = '\r\x1b[2K';
  const draw = (force: boolean) => {
    const now = elapsedMs();
    if (!force && now - drawnMs < redrawEveryMs) return;
    drawnMs = now;
    const line = `${progressTime(now)}  ${phase}${status ? `: ${status}` : ''}${pulse ? ` | ${pulse}` : ''}`;
    stream.write(`${clear}${line.slice(0, Math.max(20, (stream.columns || 80) - 1))}`);
  };
  const finishLine = () => {
    if (phase !== '') stream.write(`${clear}${progressTime(elapsedMs())}  ${phase} done\n`);
  };
  return {
    phase(name) {
      finishLine();
      phase = name;
      status = '';
      draw(true);
    },
    say(text) {
      stream.write(`${clear}${progressTime(elapsedMs())}    ${text}\n`);
      draw(true);
    },
    status(text) {
      status = text;
      draw(false);
    },
    pulse(text) {
      pulse = text;
      draw(true);
    },
    end() {
      finishLine();
      phase = '';
    },
  };
}
