import type { PhaseName } from '../../model/event/lifecycle.ts';
import { exceptOwnWords } from '../../redact/own-words.ts';
import type { Redact } from '../../redact/redact.ts';

/** A wait with a deadline, as the user sees it. */
export interface Awaited {
  /** Completes "waiting for". */
  readonly what: string;
  readonly timeoutMs: number;
}

/** Live output of a run: lines that are redrawn on a terminal, plain lines elsewhere. */
export interface Progress {
  /** The clock of a run starts now. Its findings count from this moment, and the display from the first. */
  begin?(): void;
  /** A phase of the run began. */
  phase(label: string, name?: PhaseName): void;
  /**
   * Prints a line of its own. `bad` and `open` mark a check that is failing or at risk. The short
   * progress leaves out a `detail`, which is routine or comes again with the result. A `heading`
   * says how far the run is, and no log folds it away.
   */
  say(text: string, tone?: 'good' | 'bad' | 'open' | 'detail' | 'heading'): void;
  /** What the current phase is doing or last saw; replaces the previous status. */
  status(text: string): void;
  /** Shows the wait until the result is disposed. */
  waiting?(awaited: Awaited): Disposable | undefined;
  /** The state of load and servers, once a second. */
  pulse?(text: string): void;
  end(): void;
}

/** For the terminal and the job's log. */
export function redactProgress(progress: Progress, ofLogs: Redact): Progress {
  const redact = exceptOwnWords(ofLogs);
  return {
    phase: (label, name) => progress.phase(label, name),
    say: (text, tone) => progress.say(redact(text), tone),
    waiting: (awaited) => progress.waiting?.({ ...awaited, what: redact(awaited.what) }),
    status: (text) => progress.status(redact(text)),
    pulse: (text) => progress.pulse?.(redact(text)),
    end: () => progress.end(),
  };
}
