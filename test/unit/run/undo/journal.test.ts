import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { WriteError } from '../../../../src/model/errors.ts';
import { findJournals, markUndone, openJournal } from '../../../../src/run/undo/journal.ts';

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'rkc-journal-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

test('an undo is on disk as soon as it is recorded, and gone with the file once all are done', async () => {
  const journal = openJournal(dir, 'r1');
  const first = await journal.record({ kind: 'hold', pod: 'a' });
  const second = await journal.record({ kind: 'kind-cluster', name: 'rkc-r1' });
  expect(findJournals(dir)[0]?.pending.map(({ undo }) => undo.kind)).toEqual([
    'kind-cluster',
    'hold',
  ]);
  expect(findJournals(dir)[0]?.ownerAlive).toBe(true);
  await journal.done(second);
  journal.close();
  expect(findJournals(dir)[0]?.pending.map(({ id }) => id)).toEqual([first]);
  await journal.done(first);
  journal.close();
  expect(readdirSync(dir)).toEqual([]);
});

test('ignores a truncated last line', async () => {
  const journal = openJournal(dir, 'r1');
  await journal.record({ kind: 'hold', pod: 'a' });
  appendFileSync(journal.path, '{"id":"u2","undo":{"ki');
  expect(findJournals(dir)[0]?.pending.length).toBe(1);
});

test('the owner of a journal is told apart from a later process with its pid', () => {
  writeFileSync(
    join(dir, 'r2.ndjson'),
    `${JSON.stringify({ run: 'r2', owner: { pid: process.pid, startTicks: 1 } })}\n`,
  );
  expect(findJournals(dir)[0]?.ownerAlive).toBe(false);
});

test('markUndone keeps the undos that failed', async () => {
  const journal = openJournal(dir, 'r1');
  const first = await journal.record({ kind: 'hold', pod: 'a' });
  const second = await journal.record({ kind: 'hold', pod: 'b' });
  const [found] = findJournals(dir);
  if (!found) throw new Error('no journal');
  markUndone(found, new Set([second]));
  const [again] = findJournals(dir);
  expect(again?.pending.map(({ id }) => id)).toEqual([first]);
  if (again) markUndone(again, new Set([first]));
  expect(existsSync(journal.path)).toBe(false);
});

test('a missing folder has no journals', () => {
  expect(findJournals(join(dir, 'nowhere'))).toEqual([]);
});

test('reports and throws when an undo cannot be written, so that its action does not run', async () => {
  const failures: WriteError[] = [];
  const journal = openJournal(dir, 'r1', (error) => failures.push(error));
  await journal.record({ kind: 'hold', pod: 'a' });
  const kept = readFileSync(journal.path, 'utf8');
  rmSync(journal.path);
  mkdirSync(journal.path); // as good as a full disk: no append gets through
  await expect(journal.record({ kind: 'hold', pod: 'b' })).rejects.toThrow(/cannot write/);
  // An undo counts as done even when that cannot be written.
  await journal.done('u1');
  expect(failures.length).toBe(2);
  expect(journal.pending()).toEqual([]);

  // With space again, the truncated line does not corrupt the next.
  rmSync(journal.path, { recursive: true });
  writeFileSync(journal.path, `${kept}{"id":"u2","un`);
  await journal.record({ kind: 'hold', pod: 'c' });
  expect(findJournals(dir)[0]?.pending.map(({ undo }) => undo.pod)).toEqual(['c', 'a']);
});

test('leaves no file behind when the journal cannot be created', () => {
  writeFileSync(join(dir, 'file'), '');
  expect(() => openJournal(join(dir, 'file', 'below'), 'r1')).toThrow(/cannot write/);
});
