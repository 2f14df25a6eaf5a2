import { expect, test } from 'vitest';
import { openProgress } from '../../../src/cli/progress.ts';

/**
 * Goal: a person sees where a run is, and a log stays short. Method: the same run told to a terminal
 * and to a pipe, with a clock of its own.
 */
function told(isTTY: boolean, columns = 60, quiet = false): string {
  let written = '';
  let nowMs = 0;
  const write = (text: string) => {
    written += text;
    return true;
  };
  const stream = { isTTY, columns, write } as unknown as NodeJS.WriteStream;
  const progress = openProgress({ stream, quiet, elapsedMs: () => nowMs });
  progress.phase('deploy');
  for (const ready of [1, 2, 3]) {
    nowMs += 1000;
    progress.status(`${ready} of 6 pods are ready`);
  }
  progress.say('nobody formed the cluster: it is formed now');
  nowMs = 12_300;
  progress.phase('inject');
  progress.pulse?.('200 ok/s; half within 5 ms; master redis-cluster-0, redis-cluster-1');
  nowMs = 20_000;
  progress.end();
  return written;
}

test('a pipe, CI or an agent gets one line for each phase and message, and nothing that moves', () => {
  expect(told(false)).toBe(
    [
      '   0.0s  deploy',
      '   3.0s    nobody formed the cluster: it is formed now',
      '  12.3s  inject',
      '',
    ].join('\n'),
  );
});

test('a terminal has one line that changes, with time, state and pulse, and keeps a line a phase', () => {
  const written = told(true);
  const drawn = written.split('\r\x1b[2K');
  expect(drawn).toContain('   2.0s  deploy: 2 of 6 pods are ready');
  expect(drawn.find((line) => line.includes('200 ok/s'))).toMatch(/^ {2}12\.3s {2}inject \| 200/);
  expect(drawn.filter((line) => line.endsWith('\n'))).toEqual([
    '   3.0s    nobody formed the cluster: it is formed now\n',
    '  12.3s  deploy done\n',
    '  20.0s  inject done\n',
  ]);
  // a line that wraps could not be taken back
  for (const line of drawn) if (!line.endsWith('\n')) expect(line.length).toBeLessThan(60);
});

test('quiet is quiet', () => {
  expect(told(true, 60, true)).toBe('');
});

test.each([true, false])('text of a pod is printed as text (terminal: %s)', (isTTY) => {
  let written = '';
  const write = (text: string) => {
    written += text;
  };
  const stream = { isTTY, columns: 200, write } as unknown as NodeJS.WriteStream;
  const progress = openProgress({ stream, quiet: false, elapsedMs: () => 0 });
  const text = '\u001b]0;title\u0007 ##[error]x';
  progress.status(text);
  progress.pulse?.(text);
  progress.say(text);
  expect(written).toContain('\\u001b]0;title\\u0007 ##\\[error]x');
  for (const raw of ['\u001b]', '\u0007', '##[']) expect(written).not.toContain(raw);
});
