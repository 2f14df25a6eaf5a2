import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { openProgress } from '../../../src/cli/progress.ts';

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  vi.stubEnv('TERM', 'xterm');
  vi.stubEnv('NO_COLOR', '1');
  vi.stubEnv('FORCE_COLOR', undefined);
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

function open(isTTY: boolean, columns = 70, { quiet = false, verbose = true } = {}) {
  let written = '';
  const stream = Object.assign(new PassThrough(), {
    isTTY,
    columns,
    getColorDepth: () => (process.env.NO_COLOR ? 1 : 8),
    write(text: string) {
      written += text;
      return true;
    },
  }) as unknown as NodeJS.WriteStream;
  /** The rows that a terminal shows after it has obeyed the erase codes. */
  const screen = () => {
    const rows: string[] = [];
    for (const frame of written.split('\r\x1b[2K')) {
      const parts = frame.split('\x1b[1A\x1b[2K');
      rows.splice(-parts.length);
      rows.push(...(parts.at(-1) ?? '').split('\n'));
    }
    return rows;
  };
  const progress = openProgress({ stream, quiet, verbose, elapsedMs: () => Date.now() });
  progress.begin?.();
  return { progress, screen, written: () => written };
}

test('a pipe gets a line for each phase, message and long wait, without control codes', () => {
  const { progress, written } = open(false);
  progress.phase('deploying');
  progress.waiting?.({ what: 'a quick answer', timeoutMs: 5000 })?.[Symbol.dispose]();
  progress.waiting?.({ what: 'the pods', timeoutMs: 30_000 });
  progress.status('2 of 6 pods are ready');
  vi.advanceTimersByTime(3000);
  progress.say('promotion is failing', 'bad');
  progress.end();
  expect(written().split('\n')).toEqual([
    '   0.0s  deploying',
    '   2.0s    waiting for the pods (up to 30.0s)',
    '   3.0s    promotion is failing',
    '',
  ]);
});

test('a pipe is never silent for long while a phase runs, and stays silent after the end', () => {
  const { progress, written } = open(false);
  progress.phase('observing the fault');
  vi.advanceTimersByTime(20_000);
  progress.status('holding the target down');
  progress.pulse?.('60 ok/s');
  vi.advanceTimersByTime(20_000);
  progress.end();
  vi.advanceTimersByTime(60_000);
  expect(written().split('\n').slice(1)).toEqual([
    '  20.0s    observing the fault',
    '  40.0s    holding the target down; 60 ok/s',
    '',
  ]);
});

test('a terminal shows the wait and its deadline, then keeps one line per phase', () => {
  const { progress, screen } = open(true);
  progress.phase('deploying');
  const wait = progress.waiting?.({ what: 'the pods', timeoutMs: 12_000 });
  progress.status('2 of 6 pods are ready');
  progress.pulse?.('x'.repeat(200));
  vi.advanceTimersByTime(3000);
  expect(screen()).toEqual([
    '   3.0s  deploying  ███░░░░░░░░░ 3.0s of up to 12.0s',
    '           waiting for the pods',
    '           2 of 6 pods are ready',
    `           ${'x'.repeat(58)}`,
  ]);
  progress.say('formed');
  wait?.[Symbol.dispose]();
  progress.phase('cleaning up');
  vi.advanceTimersByTime(1000);
  progress.end();
  vi.advanceTimersByTime(1000);
  expect(screen()).toEqual([
    '   3.0s    formed',
    '   3.0s  deploying (3.0s)',
    '   4.0s  cleaning up (1.0s)',
    '',
  ]);
});

test.each([
  ['a terminal', true, {}, true],
  ['a terminal with NO_COLOR', true, { NO_COLOR: '1' }, false],
  ['a pipe', false, {}, false],
  ['a pipe with FORCE_COLOR', false, { FORCE_COLOR: '1' }, true],
])('colour on %s', (_, isTTY, env: Record<string, string>, coloured) => {
  vi.stubEnv('NO_COLOR', undefined);
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  const { progress, written } = open(isTTY);
  progress.say('failing', 'bad');
  expect(written().includes('\x1b[31mfailing')).toBe(coloured);
});

test.each([true, false])(
  'the short progress leaves out details and minor phases (terminal: %s)',
  (isTTY) => {
    const { progress, screen } = open(isTTY, 70, { verbose: false });
    progress.phase('deploying', 'deploy');
    progress.phase('connecting', 'connect');
    progress.say('found six servers', 'detail');
    progress.say('keeping the deployment');
    progress.end();
    expect(screen()).toEqual([
      expect.stringContaining('deploying'),
      '   0.0s    keeping the deployment',
      '',
    ]);
  },
);

test('the short progress announces a long wait with its deadline, on a clock that never restarts', () => {
  const { progress, written } = open(false, 70, { verbose: false });
  progress.phase('deploying', 'deploy');
  const short = progress.waiting?.({ what: 'the pods', timeoutMs: 60_000 });
  vi.advanceTimersByTime(5000);
  short?.[Symbol.dispose]();
  progress.phase('waiting for recovery', 'recover');
  progress.waiting?.({ what: 'the replicas', timeoutMs: 70_000 });
  vi.advanceTimersByTime(45_000);
  progress.end();
  progress.say('between two runs');
  progress.begin?.();
  progress.say('the next run');
  expect(written().split('\n')).toEqual([
    '   0.0s  deploying',
    '  17.0s    waiting for the replicas (up to 1m10s)',
    '  47.0s    waiting for recovery',
    '  50.0s    between two runs',
    '  50.0s    the next run',
    '',
  ]);
});

test('--quiet prints no progress', () => {
  const { progress, written } = open(true, 70, { quiet: true });
  progress.phase('deploying');
  progress.say('formed');
  progress.end();
  expect(written()).toBe('');
});

test.each([true, false])('text of a pod is printed as text (terminal: %s)', (isTTY) => {
  const { progress, written } = open(isTTY, 200);
  const text = '\u001b]0;title\u0007 ##[error]x';
  progress.phase('deploying');
  progress.status(text);
  progress.pulse?.(text);
  progress.waiting?.({ what: text, timeoutMs: 5000 });
  progress.say(text, 'bad');
  vi.advanceTimersByTime(3000);
  expect(written()).toContain('\\u001b]0;title\\u0007 ##\\[error]x');
  for (const raw of ['\u001b]', '\u0007', '##[']) expect(written()).not.toContain(raw);
});
