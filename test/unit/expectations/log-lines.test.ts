import { describe, expect, test } from 'vitest';
import { exitLines, syncLines, withoutPrefix } from '../../../src/expectations/log-lines.ts';

const redis = (...lines: string[]) =>
  lines.map((line, index) => `1:M 02 Jan 2026 03:04:05.${100 + index} ${line}\n`).join('');
const start = redis(
  '# oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo',
  '# Server initialized',
  '# WARNING Memory overcommit must be enabled! Without it, a background save or replication may fail',
);
const texts = (lines: readonly string[]) => lines.map(withoutPrefix);

describe('why a container ended', () => {
  test('the errors after the last routine line, without the warnings of every start', () => {
    const log = redis(
      '* Reading RDB base file on AOF loading...',
      "# Can't handle RDB format version 14",
      '# Error reading the RDB base file, AOF loading aborted',
    );
    expect(texts(exitLines(start + log))).toEqual([
      "Can't handle RDB format version 14",
      'Error reading the RDB base file, AOF loading aborted',
    ]);
  });

  test('a refused configuration, however much a script prints after it', () => {
    const refusal = [
      '*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***',
      'Reading the configuration file, at line 3',
      ">>> 'apendonly yes'",
      'Bad directive or wrong number of arguments',
    ];
    expect(exitLines(`\n${refusal.join('\n')}\n${'Waiting for ping\n'.repeat(500)}`)).toEqual(
      refusal,
    );
  });

  test('the error above a long stack trace, and its end', () => {
    const frames = [...'abcdefghij'].map((name) => `    at ${name} (app.js)`);
    const lines = exitLines(['listening', 'Error: no REDIS_URL', ...frames].join('\n'));
    expect(lines).toEqual(['Error: no REDIS_URL', ...frames.slice(-5)]);
  });

  test('what a killed server was doing', () => {
    const log = start + redis('* Loading RDB', '* RDB age 3 seconds');
    expect(texts(exitLines(log))).toEqual(['Loading RDB', 'RDB age 3 seconds']);
  });

  test('a repeated line once, a long one shortened, and nothing of an empty log', () => {
    expect(exitLines('try 1\ntry 2\ntry 3\n')).toEqual(['try 3']);
    expect(exitLines('x'.repeat(9000))).toEqual([`${'x'.repeat(400)}…`]);
    expect(exitLines('\n')).toEqual([]);
  });
});

describe('why a sync failed', () => {
  test.each([
    '# Unexpected reply to PSYNC from master: -NOAUTH Authentication required.',
    '# Unable to AUTH to MASTER: -WRONGPASS invalid username-password pair',
    '# Error condition on socket for SYNC: Connection refused',
    '# Timeout receiving bulk data from MASTER...',
    '# Client id=9 flags=S scheduled to be closed ASAP for overcoming of output buffer limits.',
    "# Can't save in background: fork: Cannot allocate memory",
    '# Disconnecting timedout replica (streaming sync): 10.0.0.2:6379',
  ])('%s', (line) => {
    const attempt = redis('* Connecting to MASTER 10.0.0.1:6379', line);
    expect(texts(syncLines(start + attempt.repeat(30)))).toEqual([line.slice(2)]);
  });

  const attempts = (...ends: string[]) =>
    redis(...ends.flatMap((end) => ['* Connecting to MASTER 10.0.0.1:6379', end])).replaceAll(
      '1:M',
      '1:S',
    );
  const denied = '# Unable to AUTH to MASTER: -WRONGPASS invalid username-password pair';
  const unwritable =
    '# Opening the temp file needed for MASTER <-> REPLICA synchronization: Read-only file system';
  const tooNew = "# Can't handle RDB format version 14";

  test.each([
    ['another failure', [denied, tooNew], [tooNew]],
    ['a failure in unknown words', [denied, unwritable, unwritable], [unwritable]],
    [
      'an attempt that is under way',
      [tooNew, denied, '* MASTER <-> REPLICA sync started'],
      [denied],
    ],
    ['a success', [denied, '* MASTER <-> REPLICA sync: Finished with success'], []],
  ])("only a replica's latest outcome counts, before %s", (_, ends, expected) => {
    expect(texts(syncLines(attempts(...ends)))).toEqual(expected.map((line) => line.slice(2)));
  });

  test('a healthy sync and an election give no line', () => {
    const log = redis(
      '* MASTER <-> REPLICA sync started',
      '* Partial resynchronization not possible (no cached master)',
      '* MASTER <-> REPLICA sync: Finished with success',
      "# Failover election won: I'm the new master.",
    );
    expect(syncLines(start + log)).toEqual([]);
  });
});

test('a carriage return in a refused line is shown, and does not push out the reason', () => {
  const banner = '*** FATAL CONFIG FILE ERROR ***\nReading the configuration file, at line 2\n';
  const log = `${banner}>>> 'sentinel monitor m kv\r 6379 2'\nCan't resolve instance hostname.\n`;
  expect(exitLines(log).slice(-2)).toEqual([
    String.raw`>>> 'sentinel monitor m kv\r 6379 2'`,
    "Can't resolve instance hostname.",
  ]);
});

test("a start script's own error stands before the refusal that it led to", () => {
  const refusal = ['*** FATAL CONFIG FILE ERROR ***', ">>> 'replicaof  6379'"];
  const error = 'Could not connect to Redis at sentinel:26379: Connection refused';
  expect(exitLines(['asking the Sentinels', error, ...refusal].join('\n'))).toEqual([
    error,
    ...refusal,
  ]);
});
