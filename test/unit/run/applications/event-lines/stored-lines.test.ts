import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { noLease } from '../../../../../src/model/application/event-lines/event-lines.ts';
import { digestEvidence } from '../../../../../src/stored/evidence-files.ts';
import { eventLinesIn } from '../../../../../src/stored/read-event-lines.ts';
import { printingPods, textsOf } from './printing-pods.ts';

async function stored(texts: readonly string[], compress = false) {
  const run = printingPods({ compress });
  await run.pass(700);
  run.add('worker-0').print(...texts);
  const { inject, finish } = run.watch();
  await inject();
  await finish();
  return { ...run, file: join(run.path, 'event-lines.ndjson') };
}

test.each([
  ['event-lines.ndjson', false],
  ['event-lines.ndjson.gz', true],
])("%s has a digest, and gives the lines back on the run's clock", async (file, compress) => {
  const more = Array.from({ length: 3000 }, (_, at) => `done job-${at}`);
  const { path, read } = await stored(['acquired x 2000', 'released x', ...more], compress);
  const lines = read();
  expect(textsOf(lines)).toEqual(['acquired x', 'released x', ...more]);
  expect([...lines.leaseMs.subarray(0, 2), lines.idCount]).toEqual([2000, noLease, 3001]);
  expect(Math.abs((lines.atUs[0] ?? 0) - 700_000)).toBeLessThan(lines.clocks[0]?.errorUs ?? 0);
  const report = { plan: {}, environment: { topology: 'cluster' } };
  expect(digestEvidence(path, report)[0]?.file).toBe(file);
});

test('IDs that differ only in a secret stay different, and the secret is not stored', async () => {
  const { read, file } = await stored(['done a-hunter1', 'done a-hunter2', 'done a-hunter1']);
  expect([...read().id]).toEqual([0, 1, 0]);
  expect(readFileSync(file, 'utf8')).not.toContain('hunter');
});

test.each<[string, (text: string) => string, string]>([
  ['lacks its end', (text) => text.replace(/.*"kind":"end".*\n/, ''), 'is cut off'],
  ['lacks a line', (text) => text.replace(/.*"id":"a".*\n/, ''), 'stored 2 event lines'],
  ['has a torn line', (text) => text.slice(0, -9), 'is damaged'],
  ['names no source', (text) => text.replace('"source":0', '"source":7'), 'not an event line'],
])('a file that %s is unreadable', async (_, change, message) => {
  const { read, file } = await stored(['done a', 'done b']);
  writeFileSync(file, change(readFileSync(file, 'utf8')));
  expect(read()).toMatchObject({
    end: null,
    flaws: [{ kind: 'unreadable', message: expect.stringContaining(message) }],
  });
});

test('a report without the file has no event lines', () => {
  expect(eventLinesIn(printingPods().path)).toEqual({});
});
