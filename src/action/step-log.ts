import * as core from '@actions/core';
import { formatMs, progressTime } from '../model/duration.ts';
import { printable } from '../model/text/printable.ts';
import { shown } from '../platform/outlet.ts';
import { type Line, plainText } from '../report/text/terminal-lines.ts';
import type { Progress } from '../run/watch/progress.ts';

/** Waits are long and logs are read afterwards, so the present status is logged only this often. */
const statusEveryMs = 10_000;

/** Most waits end sooner, and would only lengthen the log. */
const logWaitAfterMs = 2000;

/** The step's log, with one group for each phase. Its times count from a run's start, as findings do. */
export function openStepLog(stepMs: () => number): Progress {
  let zeroMs = 0;
  const elapsedMs = (): number => stepMs() - zeroMs;
  const say = (text: string): void => logText(text, `${progressTime(elapsedMs())} `);
  let open = false;
  let status = '';
  let statusMs = 0;
  const close = () => {
    if (open) core.endGroup();
    open = false;
  };
  return {
    begin() {
      zeroMs = stepMs();
    },
    phase(name) {
      close();
      core.startGroup(`${progressTime(elapsedMs())} ${oneLine(name)}`);
      open = true;
      statusMs = elapsedMs();
    },
    say(text, tone) {
      if (tone === 'heading') close();
      say(text);
    },
    waiting({ what, timeoutMs }) {
      const text = `waiting for ${what} (up to ${formatMs(timeoutMs)})`;
      const timer = setTimeout(() => say(text), logWaitAfterMs).unref();
      return { [Symbol.dispose]: () => clearTimeout(timer) };
    },
    status(text) {
      if (text === status || elapsedMs() - statusMs < statusEveryMs) return;
      status = text;
      statusMs = elapsedMs();
      say(text);
    },
    end: close,
  };
}

/** Prints text that others may have written, such as pod logs and server replies. */
export function logText(text: string, prefix = ''): void {
  for (const line of shown(text).trimEnd().split(/\r?\n/)) core.info(printable(`${prefix}${line}`));
}

/** Prints a result without wrapping it, so that GitHub finds the secrets to mask. */
export function logLines(lines: readonly Line[]): void {
  logText(plainText(lines, 'unwrapped'));
}

/** Folds what `print` logs. GitHub still shows the annotations among it beside the code. */
export function logFolded(title: string, print: () => void): void {
  core.startGroup(oneLine(title));
  try {
    print();
  } finally {
    core.endGroup();
  }
}

/** Prints such text as an annotation, which the runner prints in the log too. */
export function logAnnotation(
  level: 'error' | 'warning' | 'notice',
  message: string,
  properties: core.AnnotationProperties,
): void {
  const say = { error: core.error, warning: core.warning, notice: core.notice };
  say[level](printable(shown(message)), properties);
}

function oneLine(text: string): string {
  return printable(shown(text).replace(/\s+/g, ' '));
}
