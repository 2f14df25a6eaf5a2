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
