import { expect, test } from 'vitest';
import { readLogSince } from '../../../src/kube/client/log-since.ts';
import type { LogPosition } from '../../../src/model/kube/log-read.ts';
import { kubeletLog } from './kubelet-log.ts';

function reader() {
  const time = { ms: 1798361000000 };
  const log = kubeletLog(() => time.ms);
  let after: LogPosition | null = null;
  const read = async (restarts = log.restarts) => {
    const { parts, missed, position } = await readLogSince(log.fetch, { after, restarts });
    after = position;
    const lines = parts.flatMap((part) => part.lines.map((line) => `${part.restarts} ${line}`));
    return missed ? ['missed', ...lines] : lines;
  };
  return { time, log, read };
}

test('overlapping reads return each line once, also equal lines with equal times', async () => {
  const { log, read } = reader();
  log.write('a\na\n');
  expect(await read()).toEqual(['0 a', '0 a']);
  expect(await read()).toEqual([]);
  log.write('a\nb\n');
  expect(await read()).toEqual(['0 a', '0 b']);
});

test('a line that is half written comes whole with a later read', async () => {
  const { log, read } = reader();
  log.write('a\nha');
  expect(await read()).toEqual(['0 a']);
  log.write('lf\n');
  expect(await read()).toEqual(['0 half']);
});

test('the bytes fetched grow with the log and not with its square', async () => {
  const { time, log, read } = reader();
  for (let second = 0; second < 200; second++, time.ms += 1000) {
    log.write('line\n');
    expect(await read()).toEqual(['0 line']);
  }
  expect(log.bytesServed).toBeLessThanOrEqual(3 * 200 * 30);
});

test.each([
  ['shows it', 1],
  ['lags behind', 0],
])('a restart loses nothing when the status %s', async (_, restarts) => {
  const { log, read } = reader();
  log.write('a\n');
  await read();
  log.write('b\n');
  log.restart();
  expect(await read(restarts)).toEqual(['0 b']);
  log.write('c\n');
  expect(await read(1)).toEqual(['1 c']);
});

test('an instance that printed only between two reads is read', async () => {
  const { log, read } = reader();
  await read();
  log.write('a\n');
  log.restart();
  log.write('b\n');
  expect(await read()).toEqual(['0 a', '1 b']);
});

test('two restarts between reads may have missed lines', async () => {
  const { log, read } = reader();
  log.write('a\n');
  await read();
  for (const text of ['b\n', 'c\n']) {
    log.restart();
    log.write(text);
  }
  expect(await read()).toEqual(['missed', '1 b', '2 c']);
});

test('a rotation may have missed lines, and does not repeat the instance before', async () => {
  const { log, read } = reader();
  log.write('a\n');
  log.restart();
  log.write('b\n');
  await read();
  log.rotate();
  await expect(read()).rejects.toThrow('no longer has the lines');
  log.write('c\n');
  expect(await read()).toEqual(['missed', '1 c']);
  expect(await read()).toEqual([]);
});

test("the kubelet's complaint in a successful answer is a failure, not an empty log", async () => {
  const fetch = async () => 'unable to retrieve container logs for containerd://4f2a';
  await expect(readLogSince(fetch, { after: null, restarts: 0 })).rejects.toThrow('unable to');
});
