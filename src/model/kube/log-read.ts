/** The part of a provider that follows logs. */
export interface LogReader {
  /**
   * What the container of the pod with this uid has printed since a position, also across a restart.
   * Each whole line is returned once. A read that fails can be repeated from the same position.
   */
  readLog(
    pod: { readonly name: string; readonly uid: string },
    container: string,
    options: LogReadOptions,
    signal: AbortSignal,
  ): Promise<LogRead>;
}

/** How far a container's log has been read. Only the provider that returned it can use it. */
export interface LogPosition {
  /** How often the container had restarted before the instance that was read last. */
  readonly restarts: number;
  readonly mark: string;
}

export interface LogReadOptions {
  /** Null reads from the beginning. */
  readonly after: LogPosition | null;
  /** The restart count in the pod's status, which may lag behind the log. */
  readonly restarts: number;
}

/** What one instance of a container has printed since the last read. */
export interface LogPart {
  readonly restarts: number;
  /** Whole lines, without their line ends. */
  readonly lines: readonly string[];
  /** A last line that has no end yet. The next read returns it again. */
  readonly rest: string;
}

export interface LogRead {
  /** The oldest instance first. All but the last have ended. */
  readonly parts: readonly LogPart[];
  /** Lines may be missing since the last read: the log was rotated, or an instance's log is gone. */
  readonly missed: boolean;
  readonly position: LogPosition;
}

/** The position before a container's first line. */
export const logBeginning: LogPosition = { restarts: 0, mark: '' };

export function splitLog(text: string): Pick<LogPart, 'lines' | 'rest'> {
  const lines = text.split('\n');
  return { lines, rest: lines.pop() ?? '' };
}
