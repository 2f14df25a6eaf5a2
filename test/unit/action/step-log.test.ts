import { expect, onTestFinished, test, vi } from 'vitest';
import { logAnnotation, logLines, logText, openStepLog } from '../../../src/action/step-log.ts';
import { printResult } from '../../../src/cli/print-summary.ts';
import { labelled } from '../../../src/report/text/terminal-lines.ts';
import { openRunner } from './runner.ts';

test('a group a phase, each closed before the next', () => {
  using runner = openRunner();
  let nowMs = 0;
  const log = openStepLog(() => nowMs);
  log.say('run r1');
  log.phase('provision');
  nowMs = 2500;
  log.phase('deploy');
  log.end();
  log.end();
  expect(runner.log().split('\n').filter(Boolean)).toEqual([
    '   0.0s run r1',
    '::group::   0.0s provision',
    '::endgroup::',
    '::group::   2.5s deploy',
    '::endgroup::',
  ]);
});

test('a heading stands outside the groups, which GitHub folds', () => {
  using runner = openRunner();
  const log = openStepLog(() => 0);
  log.phase('inject');
  log.say('routine');
  log.say('fault 1 of 2', 'heading');
  log.end();
  expect(runner.log()).toMatch(/routine\n::endgroup::\n +0.0s fault 1 of 2\n$/);
});

test('a long wait says now and then what it sees; a short one does not', () => {
  using runner = openRunner();
  let nowMs = 0;
  const log = openStepLog(() => nowMs);
  log.phase('ready');
  log.status('1 of 6 are');
  nowMs = 11_000;
  log.status('2 of 6 are');
  log.status('3 of 6 are');
  const lines = runner.log().split('\n');
  expect(lines.filter((line) => /^ +11\.0s/.test(line))).toEqual(['  11.0s 2 of 6 are']);
});

test("a long wait names its deadline on the run's clock", () => {
  using runner = openRunner();
  vi.useFakeTimers({ now: 5000 });
  onTestFinished(() => void vi.useRealTimers());
  const log = openStepLog(() => Date.now());
  log.begin?.();
  log.waiting?.({ what: 'a moment', timeoutMs: 30_000 })?.[Symbol.dispose]();
  log.waiting?.({ what: 'the pods', timeoutMs: 30_000 });
  vi.runAllTimers();
  expect(runner.log()).toBe('   2.0s waiting for the pods (up to 30.0s)\n');
});

test('text of others cannot give the runner commands', () => {
  using runner = openRunner();
  logText('::set-output name=verdict::pass\n  ::error::x\r##[group]y\nfine\n');
  expect(runner.log()).toBe(
    '| ::set-output name=verdict::pass\n|   ::error::x\\u000d##\\[group]y\nfine\n',
  );
});

test('no path into the log passes on a command in the middle of a line or a control character', () => {
  using runner = openRunner();
  const text = 'so ##[error]x \u001b[2J';
  let nowMs = 0;
  const log = openStepLog(() => nowMs);
  log.phase(text);
  log.say(text);
  nowMs = 11_000;
  log.status(text);
  logAnnotation('error', text, {});
  const lines = runner.log().trimEnd().split('\n');
  expect(lines).toEqual(Array(4).fill(expect.stringContaining('so ##\\[error]x \\u001b[2J')));
});

const phrase = 'correct horse battery staple';
const longMessage = labelled('WARN  ', `${'word '.repeat(20)}${phrase}`, { maxLines: 1 });

test('a result is neither wrapped nor cut inside a secret with spaces', () => {
  using runner = openRunner();
  logLines(longMessage);
  expect(runner.log()).toContain(phrase);
});

test.each([
  ['true', phrase],
  ['', 'correct …'],
])('with GITHUB_ACTIONS=%j, the command ends that line with %j', (value, end) => {
  using runner = openRunner();
  vi.stubEnv('GITHUB_ACTIONS', value);
  printResult(longMessage, false, (lines) => lines);
  expect(runner.log()).toContain(`word ${end}\n`);
});
