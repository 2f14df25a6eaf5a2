import type { Redact } from '../../redact/redact.ts';
/** A wait with a deadline, as the user sees it. */
export interface Awaited {
  /** Completes "waiting for". */
  readonly what: string;
  readonly timeoutMs: number;
}

/** Live output of a run: lines that are redrawn on a terminal, plain lines elsewhere. */
export interface Progress {
  /** A phase of the run began. */
  phase(label: string): void;
  /** Prints a line of its own. A tone marks a check that is failing or at risk. */
  say(text: string, tone?: 'bad' | 'open'): void;
  /** What the current phase is doing or last saw; replaces the previous status. */
  status(text: string): void;
  /** Shows the wait until the result is disposed. */
  waiting?(awaited: Awaited): Disposable | undefined;
  /** The state of load and servers, once a second. */
  pulse?(text: string): void;
  end(): void;
}

/** For the terminal and the job's log. */
export function redactProgress(progress: Progress, redact: Redact): Progress {
  return {
    phase: (name) => progress.phase(name),
    say: (text, tone) => progress.say(redact(text), tone),
    waiting: (awaited) => progress.waiting?.({ ...awaited, what: redact(awaited.what) }),
    status: (text) => progress.status(redact(text)),
    pulse: (text) => progress.pulse?.(redact(text)),
    end: () => progress.end(),
  };
}
