import { expect, test } from 'vitest';
import { withDiagnostics } from '../../../../src/checker/diagnostics/describe.ts';
import { exitLines } from '../../../../src/expectations/log-lines.ts';
import { runningExcerpts } from '../../../../src/run/evidence/log-excerpts.ts';
import { podOf } from '../../topology/replication-world.ts';
import { causeOf, explained, failed, noDiagnosis } from './build-context.ts';
import { scripts } from './role-script.ts';

const logOf = (...lines: string[]) =>
  lines.map((line) => `1:M 01 Jan 2026 00:00:00.000 ${line}\n`).join('');
const denied =
  "# == CRITICAL == This server is sending an error to its AOF-loading-client: '-NOPERM hunter'";
const truncated = '# AOF loaded anyway because aof-load-truncated is enabled';
const mismatch = '# -tls-identity-mismatch slave 10.0.0.2:6379 #IP address mismatch';
const loading = (...lines: string[]) =>
  logOf(
    '* Server initialized',
    '# WARNING Memory overcommit must be enabled!',
    ...lines,
    '* Ready to accept connections tcp',
    '# Error later',
  );

function excerptsOf(text: string, earlier = []) {
  const redact = (line: string) => line.replaceAll('hunter', '***');
  return runningExcerpts(
    { redact },
    [{ pod: podOf(0), container: 'main', previous: false, text }],
    earlier,
  );
}
const lost = failed('counter-continuity', { kind: 'lost', copied: false, atUs: 9e6 });
const after = (text: string) => ({ ...noDiagnosis, loads: excerptsOf(text) });

test('an excerpt has each warning from loading once, without secrets', () => {
  const log = loading(denied, denied, truncated);
  const first = excerptsOf(log);
  const lines = [expect.stringContaining('-NOPERM ***'), expect.stringContaining('loaded anyway')];
  expect(first).toMatchObject([{ about: 'load', lines }]);
  expect(excerptsOf(log, first)).toEqual([]);
  expect(excerptsOf(loading())).toEqual([]);
});

test.each([
  ['the server that logged NOPERM is the next master', loading(denied), scripts.restart, true],
  ['its log has only warnings', logOf(denied), scripts.restart, true],
  ['it logged another warning', loading(truncated), scripts.restart, false],
  ['a replica took over', loading(denied), scripts.failover, false],
  ['another server started from its files', loading(denied), scripts.restartOfAll, false],
])("where %s, a loss is blamed on the default user's rights or not", (_, log, roles, isBlamed) => {
  expect(causeOf(lost, { roles, diagnosis: after(log) }) === 'replay-denied').toBe(isBlamed);
});

test('any failure quotes the warnings from loading', () => {
  const diagnosis = after(loading(truncated));
  const quoted = (finding) =>
    withDiagnostics(explained(finding, { diagnosis }), diagnosis).diagnostics;
  expect(quoted(lost)).toMatchObject([{ kind: 'load', lines: [truncated.slice(2)] }]);
  expect(quoted(failed('promotion'))).toEqual(quoted(lost));
});

test("one refusal of a peer's certificate explains Sentinels that do not form", () => {
  const causeWith = (log: string) =>
    causeOf(failed('topology-formed'), {
      diagnosis: { ...noDiagnosis, refusedPeers: excerptsOf(log) },
    });
  expect(causeWith(logOf(mismatch))).toBe('peer-certificate-refused');
  expect(causeWith(logOf('# +sdown slave 10.0.0.2:6379'))).toBeNull();
});

test.each(['Event loop cycle', 'Slow command'])('"%s off-CPU" is no lead', (what) => {
  const log = logOf('# Cannot go on', `# ${what} off-CPU (starved): took 90000us`, '# Fatal error');
  expect(exitLines(log).join()).not.toContain('off-CPU');
  expect(exitLines(log).join()).toMatch(/Cannot go on.*Fatal error/);
});
