import { expect, test } from 'vitest';
import { startRefusal } from '../../../../src/checker/diagnostics/server-log.ts';

const adviceFor = (reason) =>
  startRefusal([">>> 'sentinel monitor main 10.0.0.1 6379 2'", reason], true).advice.summary;

test('a master that is monitored twice is not taken for wrong arguments', () => {
  expect(adviceFor('Duplicate master name.')).toContain('once');
  expect(adviceFor('Quorum must be 1 or greater.')).toContain('arguments');
});

test.each([
  "Can't open or create append-only dir appendonlydir: Permission denied",
  "Can't open the append-only file: Permission denied",
  'Fatal error loading the DB: Permission denied. Exiting.',
  "Can't open nodes.conf in order to acquire a lock: Permission denied",
])('names fsGroup and runAsUser for "%s"', (line) => {
  expect(startRefusal([line], false).advice.summary).toMatch(/runAsUser and fsGroup/);
});

test.each([
  "Can't open or create append-only dir appendonlydir: Read-only file system",
  'sh: /scripts/start.sh: Permission denied',
])('does not blame the volume’s owner for "%s"', (line) => {
  expect(startRefusal([line], false)).toBeNull();
});

test('a monitor line without its host is blamed on the start order', () => {
  const adviceOf = (line: string) => startRefusal([`>>> '${line}'`], true)?.advice.summary;
  expect(adviceOf('sentinel monitor main  6379 2')).toContain('wait until it has found the master');
  expect(adviceOf('sentinel monitor kv-0 6379 2')).toContain('arguments');
});

test('a file after an option is not blamed on that option', () => {
  const adviceOf = (line: string) => startRefusal([`>>> '${line}'`], false)?.advice.summary;
  expect(adviceOf('maxmemory "64mb" "/settings/store.conf"')).toContain('the first argument');
  expect(adviceOf('dir "/missing"')).toContain('arguments of dir');
});
