/** One line of a server's or Sentinel's log, in any `log-format` and `log-timestamp-format`. */
import { asMap } from '../model/json-value.ts';

export interface LogLine {
  readonly role: 'master' | 'replica' | 'other';
  /** NaN without a year. Only differences count, because the time zone may be unknown. */
  readonly atMs: number;
  /** The level of warnings and errors. */
  readonly isWarning: boolean;
  readonly text: string;
}

/** `1:M 27 Dec 2026 00:54:35.367 # text`; a wrapper may put something in front. */
const legacyLine =
  /(?:^|\s)\d+:([A-Z]) (\d+ \w{3} (?:\d{4} )?[\d:.]+|\d{4}-[\d:.T+Z-]+|\d{13}) ([-.*#]) (.*)$/;
const logfmtLine = /^pid=\d+ role=(\S+) timestamp="([^"]*)" level=(\w+) message="(.*)"$/;

const roles: Readonly<Record<string, LogLine['role']>> = {
  M: 'master',
  primary: 'master',
  S: 'replica',
  replica: 'replica',
};

/** Null for a line of another program, and for one that a server prints without its prefix. */
export function parseLogLine(line: string): LogLine | null {
  const [role, time, level, text] =
    jsonFields(line) ?? (logfmtLine.exec(line) ?? legacyLine.exec(line))?.slice(1) ?? [];
  if (role === undefined || time === undefined || text === undefined) return null;
  return {
    role: roles[role] ?? 'other',
    atMs: timeMs(time),
    isWarning: level === '#' || level === 'warning',
    text,
  };
}

function jsonFields(line: string): readonly string[] | null {
  if (!line.startsWith('{"pid":')) return null;
  try {
    const { role, timestamp, level, message } = asMap(JSON.parse(line));
    const fields = [role, timestamp, level, message];
    return fields.every((field) => typeof field === 'string') ? fields : null;
  } catch {
    return null;
  }
}

function timeMs(time: string): number {
  if (/^\d+$/.test(time)) return Number(time);
  if (time.includes('T')) return Date.parse(time);
  return / \d{4} /.test(time) ? Date.parse(`${time} UTC`) : Number.NaN;
}
