import * as core from '@actions/core';
import { progressTime } from '../model/duration.ts';
import { printable } from '../model/text/printable.ts';
import type { Progress } from '../run/watch/progress.ts';

/** Waits are long and logs are read afterwards, so the present status is logged only this often. */
const statusEveryMs = 10_000;

/** The step's log, with one group for each phase. `elapsedMs` counts from the start of the step. */
export function openStepLog(elapsedMs: () => number): Progress {
  let open = false;
  let status = '';
  let statusMs = 0;
  const close = () => {
    if (open) core.endGroup();
    open = false;
  };
  return {
    phase(name) {
      close();
      core.startGroup(`${progressTime(elapsedMs())} ${oneLine(name)}`);
      open = true;
      statusMs = elapsedMs();
    },
    say: (text) => logText(text, `${progressTime(elapsedMs())} `),
    status(text) {
      if (text === status || elapsedMs() - statusMs < statusEveryMs) return;
      status = text;
      statusMs = elapsedMs();
      logText(text, `${progressTime(elapsedMs())} `);
    },
    end: close,
  };
}

/** Prints text that others may have written, such as pod logs and server replies. */
export function logText(text: string, prefix = ''): void {
  for (const line of text.trimEnd().split(/\r?\n/)) core.info(printable(`${prefix}${line}`));
}

/** The same as an annotation, which the runner prints in the log too. */
export function logAnnotation(
  level: 'error' | 'warning' | 'notice',
  message: string,
  properties: core.AnnotationProperties,
): void {
  const say = { error: core.error, warning: core.warning, notice: core.notice };
  say[level](printable(message), properties);
}

function oneLine(text: string): string {
  return printable(text.replace(/\s+/g, ' '));
}
