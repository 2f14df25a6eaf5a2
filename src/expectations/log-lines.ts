/**
 * Chooses the few lines of a log that say why a container ended or a sync failed. They are chosen
 * from the real text. `hide` gets each before it is cut, because half a secret would not be recognised.
 */
import type { RepeatedLine } from '../model/event/diagnostics.ts';
import { parseLogLine } from '../redis/log-line.ts';
import { keepingClasses, type LineClass, lineClass, withoutClasses } from './line-classes.ts';

type Hide = (line: string) => string;

const maxLineChars = 400;
const maxTailLines = 5;
const maxEarlierLines = 3;
const maxSyncLines = 4;

/** What Redis logs as a warning at every start, before 7.2 or on any untuned host. */
const startUpText =
  /^(?:oO0Oo|(?:Redis|Valkey) version=|Configuration loaded|Server initialized|Sentinel ID is|\+monitor |Warning: no config file|<lua> Unable to determine|WARNING:? (?:Memory overcommit|overcommit_memory|The TCP backlog|you have Transparent|Your system is configured|supervised|\w+ does not require authentication))/;
/** What Redis 8.12 logs as a warning on any busy host (slowlog.c). */
const busyHostText = /^(?:Event loop cycle|Slow command) off-CPU/;
const errorText =
  /error|exception|fatal|panic|\balert\b|\bemerg\b|fail|unable|can't|cannot|could not|couldn't|denied|refused|invalid|no such|not found|timeout|timed out/i;
/** These blocks begin with the reason, which a long report or a script's output may follow. */
const blockStart =
  /\*\*\* FATAL CONFIG FILE ERROR|Unresolved Configuration\(s\)|=== \w+ BUG REPORT START/;
const blockLines = 4;

/** The lines that tell why a container ended or does not get ready, the oldest first. */
export function exitLines(log: string, hide?: Hide): readonly string[] {
  const lines = linesOf(log);
  const blockAt = lines.findLastIndex((line) => blockStart.test(line));
  if (blockAt >= 0) {
    // What a start script logged before may be why the server got that line.
    const ofScript = lines
      .slice(0, blockAt)
      .filter(
        (line) => parseLogLine(line) === null && errorText.test(line) && !blockStart.test(line),
      );
    const block = lines.slice(blockAt, blockAt + blockLines);
    return shortened([...distinct(ofScript).slice(-maxEarlierLines), ...block], hide);
  }
  const lastRoutineAt = lines.findLastIndex(isRoutine);
  const last = lines.slice(lastRoutineAt + 1);
  // A server that was killed has only routine lines, of which the last show what it was doing.
  const tail = last.length > 0 ? distinct(last).slice(-maxTailLines) : lines.slice(-2);
  const inTail = new Set(tail.map(gistOf));
  const errors = lines.filter(
    (line) => !isRoutine(line) && errorText.test(line) && !inTail.has(gistOf(line)),
  );
  return shortened([...distinct(errors).slice(-maxEarlierLines), ...tail], hide);
}

/** The end of a log, with each message once. */
export function lastLines(log: string, hide?: Hide): readonly string[] {
  return shortened(distinct(linesOf(log).slice(-maxTailLines)).slice(-maxEarlierLines), hide);
}

const maxAddedLines = 4;

/** The last messages that a log gained, in any words. Those that it had before come second. */
export function addedLines(log: string, earlier: string, hide?: Hide): readonly string[] {
  const all = linesOf(log);
  const before = linesOf(earlier);
  // A rotated log no longer begins with the earlier one, but may still have its last line.
  const from = log.startsWith(earlier) ? before.length : all.lastIndexOf(before.at(-1) ?? '') + 1;
  const added = distinct(all.slice(from));
  const usual = new Set(before.map(gistOf));
  const unusual = added.filter((line) => !usual.has(gistOf(line)));
  return shortened((unusual.length > 0 ? unusual : added).slice(-maxAddedLines), hide);
}

/**
 * The configuration lines that made Redis 8 exit. It keeps an unknown directive for a module, and
 * lists those that none took. They are sorted here, because its order differs from start to start.
 */
export function unresolvedDirectives(log: string): readonly string[] {
  const listed = /Unresolved Configuration\(s\) Detected:(.*?)aborting/s.exec(log)?.[1] ?? '';
  return [...listed.matchAll(/>>> '(.*)'/g)].map(([, line = '']) => line).sort();
}

const syncText =
  /sync|replica|slave|master|primary|rdb|bgsave|background|fork|handshake|accepting/i;
/** Failures without the usual words (replication.c, networking.c). Every full sync closes its rdbchannel. */
const syncFailureText =
  /output buffer limits|timedout|unexpected reply|does not understand|aborted|terminated by signal|bad protocol|wrong signature|connection with (?:replica|slave) (?!\(rdbchannel).* lost|-(?:NOAUTH|WRONGPASS|NOPERM|DENIED)/i;
/** An election or a failure report is no part of a sync. */
const electionText = /failover|election|FAIL (?:message|state)|as failing/i;

const attemptStart = /^(?:Re)?connecting to (?:MASTER|PRIMARY)/i;
const attemptSuccess = /Finished with success|Successful partial resynchronization/;

function isSyncFailure(line: string): boolean {
  return (
    !electionText.test(line) &&
    !startUpText.test(withoutPrefix(line)) &&
    (syncFailureText.test(line) || (syncText.test(line) && errorText.test(line)))
  );
}

/**
 * Why a replica's latest attempt with an outcome failed, because an earlier obstacle may be gone. An
 * attempt that another follows has failed unless it says otherwise, so its warnings count in any words.
 */
function latestAttempt(lines: readonly string[]): readonly string[] {
  const attempts: string[][] = [[]];
  for (const line of lines) {
    if (attemptStart.test(withoutPrefix(line))) attempts.push([]);
    else attempts.at(-1)?.push(line);
  }
  for (const [at, attempt] of [...attempts.entries()].reverse()) {
    const known = attempt.filter(isSyncFailure);
    if (known.length > 0 || attempt.some((line) => attemptSuccess.test(line))) return known;
    const isOver = at > 0 && at < attempts.length - 1;
    const warnings = attempt.filter((line) => isOver && !isRoutine(line) && syncText.test(line));
    if (warnings.length > 0) return warnings;
  }
  return [];
}

/** The lines in which a master or a replica says why a sync failed, the oldest first. */
export function syncLines(log: string, hide?: Hide): readonly string[] {
  const lines = linesOf(log);
  const ofAttempt = new Set(latestAttempt(lines.filter(isOfReplica)));
  const failures = lines.filter((line) =>
    isOfReplica(line) ? ofAttempt.has(line) : isSyncFailure(line),
  );
  return shortened(distinct(failures).slice(-maxSyncLines), hide);
}

/** Whether the server says that a command of its append-only file failed for want of rights (networking.c). */
export const isDeniedReplay: LineClass = lineClass('denied-replay', /AOF-loading-client.*NOPERM/);

/** The warnings of a server while it loaded its files. `loglevel warning` hides where that begins and ends. */
export function loadLines(log: string, hide?: Hide): readonly string[] {
  const from = log.lastIndexOf('Server initialized');
  const to = log.lastIndexOf('Ready to accept connections');
  const warnings =
    from >= 0 && from < to
      ? linesOf(log.slice(from, to)).filter((line) => parseLogLine(line) && !isRoutine(line))
      : linesWith(log, 'AOF-loading-client');
  return shortened(distinct(warnings).slice(-maxEarlierLines), hide);
}

/** A Sentinel's last refusal of a peer's certificate. It says so only once a minute for each peer. */
export function identityLines(log: string, hide?: Hide): readonly string[] {
  return shortened(linesWith(log, '-tls-identity-mismatch').slice(-1), hide);
}

/** Most logs lack the text, and are not split. */
function linesWith(log: string, text: string): readonly string[] {
  return log.includes(text) ? linesOf(log).filter((line) => line.includes(text)) : [];
}

const maxRepeatedErrors = 3;

/** The error lines that recur apart from their numbers, the most frequent first, each as it came last. */
export function repeatedErrors(log: string, hide?: Hide): readonly RepeatedLine[] {
  const lines = linesOf(log);
  const errors = lines.flatMap((line, at) => (isError(line) ? { line, at } : []));
  return [...Map.groupBy(errors, ({ line }) => gistOf(line)).values()]
    .filter((same) => same.length > 1)
    .sort((a, b) => b.length - a.length)
    .slice(0, maxRepeatedErrors)
    .flatMap((same) => {
      const [firstAt = 0, lastAt = 0] = [same[0]?.at, same.at(-1)?.at];
      const usualGap = (lastAt - firstAt) / (same.length - 1);
      const isOngoing = same.length > 2 && lines.length - 1 - lastAt <= 2 * usualGap;
      return shortened([withoutPrefix(lines[lastAt] ?? '')], hide).map((text) => ({
        text,
        count: same.length,
        ...(isOngoing && { isOngoing }),
      }));
    });
}

function isError(line: string): boolean {
  const text = withoutPrefix(line);
  if (/^-failover-abort|^Currently unable to failover/.test(text)) return true;
  // Election and start-up messages are routine, not errors.
  if (text !== line && (electionText.test(text) || startUpText.test(text))) return false;
  return errorText.test(text) || syncFailureText.test(text);
}

/** Whether Redis wrote the line while it was a replica. */
export function isOfReplica(line: string): boolean {
  return parseLogLine(withoutClasses(line))?.role === 'replica';
}

/** A line of Redis without its process id, time and level; any other line as it is. */
export function withoutPrefix(line: string): string {
  const words = withoutClasses(line);
  return (parseLogLine(words)?.text ?? words) + line.slice(words.length);
}

/** What stays the same when a message is repeated, by one container or by its siblings. */
export function gistOf(line: string): string {
  return withoutPrefix(line).replaceAll(/\d+/g, '0');
}

function isRoutine(line: string): boolean {
  const parsed = parseLogLine(line);
  if (parsed === null) return false;
  return !parsed.isWarning || startUpText.test(parsed.text) || busyHostText.test(parsed.text);
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with the escape character
const colours = /\u001b\[[\d;]*m/g;

/** A log without colours, which could also split a secret so that it is not recognised. */
export function withoutColours(log: string): string {
  return log.replaceAll(colours, '');
}

function linesOf(log: string): readonly string[] {
  // Redis quotes a refused line as it is, and a script often leaves redis-cli's CR in one.
  return withoutColours(log)
    .replaceAll(/^>>> '.*\r[^\n]*'$/gm, (line) => line.replaceAll('\r', '\\r'))
    .split(/\r\n?|\n/)
    .map((line) => line.trimEnd())
    .filter((line) => line !== '');
}

/** The last occurrence of each message. */
function distinct(lines: readonly string[]): readonly string[] {
  const byGist = new Map<string, string>();
  for (const line of lines) {
    const gist = gistOf(line);
    byGist.delete(gist);
    byGist.set(gist, line);
  }
  return [...byGist.values()];
}

function shortened(lines: readonly string[], hide: Hide = (line) => line): readonly string[] {
  const cut = (whole: string): string => {
    const line = whole.length > maxLineChars ? withoutPrefix(whole) : whole;
    return line.length > maxLineChars ? `${line.slice(0, maxLineChars).toWellFormed()}…` : line;
  };
  return lines.map((line) => keepingClasses(line, (words) => cut(hide(words))));
}
