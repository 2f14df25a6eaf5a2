import { expect, test } from 'vitest';
import { startRefusal } from '../../../src/checker/diagnostics/server-log.ts';
import { keepingClasses } from '../../../src/expectations/line-classes.ts';
import { exitLines, isOfReplica, withoutPrefix } from '../../../src/expectations/log-lines.ts';
import { isRedisError, quotedReply } from '../../../src/expectations/workloads/redis-error.ts';

const hiding = (secret: string) => (text: string) => text.replaceAll(secret, '******');

test('a line stays a Redis error when the address that shows it is hidden', () => {
  const log = 'starting\nconnect ECONNREFUSED redis-x7k2p.cache:6379\n';
  const lines = exitLines(log, hiding('redis-x7k2p.cache:6379'));
  expect(lines).toEqual(['starting', 'connect ECONNREFUSED ****** [class: redis-error]']);
  expect(lines.map(isRedisError)).toEqual([false, true]);
});

test("another service's error does not become Redis's when its address is hidden", () => {
  const lines = exitLines('connect ECONNREFUSED pg-x7k2p:5432', hiding('pg-x7k2p:5432'));
  expect(lines).toEqual(['connect ECONNREFUSED ******']);
  expect(lines.some(isRedisError)).toBe(false);
});

test('a line that keeps its class gets no suffix', () => {
  expect(keepingClasses('WRONGPASS for hunter22', hiding('hunter22'))).toBe('WRONGPASS for ******');
});

test('hiding a line again changes neither it nor its class', () => {
  const once = keepingClasses('invalid username-password pair', hiding('pair'));
  expect(quotedReply(once)).toBe('WRONGPASS');
  expect(keepingClasses(once, hiding('WRONGPASS'))).toBe(once);
});

test('a refused start keeps its reason in each format of the log', () => {
  const message = 'Wrong signature trying to load DB from file';
  const json = JSON.stringify({
    pid: 1,
    role: 'replica',
    timestamp: '1',
    level: 'warning',
    message,
  });
  for (const log of [`1:S 04 Jan 2027 10:00:00.000 # ${message}`, json]) {
    const [line = ''] = exitLines(log, hiding('signature'));
    expect(withoutPrefix(line)).toMatch(/^Wrong \*{6} trying/);
    expect(isOfReplica(line)).toBe(true);
    expect(startRefusal([line], false)?.text).toBe('cannot load its snapshot, which is damaged');
  }
});

test('lines are chosen from the real text', () => {
  const log = ['Fatal: no licence', ...'abcdef'].join('\n');
  expect(exitLines(log, hiding('Fatal'))[0]).toBe('******: no licence');
});

test('a line keeps a class whose words are cut off', () => {
  const [line = ''] = exitLines(`${'x '.repeat(300)}READONLY`);
  expect(line).not.toContain('x READONLY');
  expect(quotedReply(line)).toBe('READONLY');
});
