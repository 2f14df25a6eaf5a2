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
import {
  claimJournal,
  findJournals,
  markUndone,
  openJournal,
} from '../../../../src/run/undo/journal.ts';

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

test('the owner of a journal is distinguished from a later process with its pid', () => {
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

function claimed(runId: string) {
  const journal = claimJournal(dir, 'rkc-dev', runId);
  if ('heldBy' in journal) throw new Error(`held by ${journal.heldBy}`);
  return journal;
}

test('runs have a claimed journal in turn, and `clean` only between them', async () => {
  const first = claimed('r1');
  await first.record({ kind: 'kind-cluster', name: 'rkc-dev' });
  expect(claimJournal(dir, 'rkc-dev', 'r2')).toEqual({ heldBy: `run r1 (process ${process.pid})` });
  expect(findJournals(dir)).toMatchObject([{ runId: 'rkc-dev', ownerAlive: true }]);
  first.close();
  expect(findJournals(dir)).toMatchObject([{ ownerAlive: false, pending: [{ id: 'r1-1' }] }]);
  const third = claimed('r3');
  expect(third.pending()).toEqual(first.pending());
  await third.done('r1-1');
  third.close();
  expect(readdirSync(dir)).toEqual([]);
});

test('the claim of a dead run does not stand, even if its last line is incomplete', () => {
  const dead = { run: 'rkc-dev', owner: { pid: process.pid, startTicks: 0 }, claim: 'r1' };
  writeFileSync(join(dir, 'rkc-dev.ndjson'), `${JSON.stringify(dead)}\n{"id":"r1-1","un`);
  expect(claimed('r2').pending()).toEqual([]);
});
