import { describe, expect, test } from 'vitest';
import { withMemoryNote } from '../../../../src/checker/availability/memory-note.ts';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { IndexedFault } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Finding } from '../../../../src/model/finding.ts';
import { at, faultStory, storyOf } from '../small-story.ts';
import { evidenceOf, storedRun } from '../stored/stored-run.ts';
import { masterAt } from './victim/sentinel-story.ts';

/**
 * Goal: a green run in which each master was kept down does not hide what a plain delete may do to
 * masters that keep nothing. Method: a stored green run with Sentinels, with what one event says
 * changed.
 */
function promotionNotes(change: (event: RunEvent) => RunEvent): readonly (string | undefined)[] {
  const evidence = evidenceOf(storedRun('sentinel'));
  const { findings } = evaluate({ ...evidence, events: evidence.events.map(change) });
  return findings.filter(({ id }) => id === 'promotion').map(({ note }) => note);
}

const persisting =
  (persists: boolean) =>
  (event: RunEvent): RunEvent =>
    event.kind === 'snapshot' ? { ...event, persists } : event;

test('masters behind Sentinels that write nothing to their disks: a word on plain deletes', () => {
  const notes = promotionNotes(persisting(false));
  expect(notes.length).toBeGreaterThan(0);
  for (const note of notes) expect(note).toContain('after a plain delete');
  for (const note of promotionNotes(persisting(true)))
    expect(note ?? '').not.toContain('after a plain delete');
});

test('after a plain delete the data itself has told', () => {
  const notes = promotionNotes((event) =>
    event.kind === 'fault' && event.stage === 'injected'
      ? { ...event, held: false }
      : persisting(false)(event),
  );
  expect(notes.length).toBeGreaterThan(0);
  for (const note of notes) expect(note ?? '').not.toContain('after a plain delete');
});

describe('a replica and two masters that keep nothing were held', () => {
  const targets = [masterAt(0, { role: 'slave' }), masterAt(1), masterAt(2)];
  const fault = faultStory({ held: true, hold: 'auto', targets });
  const unread = { diskMyselfIp: null, diskNodes: [], announceIp: null, nodeTimeoutMs: null };
  const run = storyOf(
    targets.map(({ pod, uid }) =>
      at(0, {
        ...unread,
        kind: 'snapshot',
        stage: 'before',
        faultId: 'f1',
        pod,
        uid,
        persists: false,
        error: null,
      }),
    ),
  );
  const green: Finding = {
    id: 'promotion',
    verdict: 'pass',
    expected: '',
    observed: '',
    evidence: [],
  };
  const note = (finding: Finding, ...others: IndexedFault[]) =>
    withMemoryNote({ ...run, faults: [fault, ...others] }, fault, finding).note;
  test('the note names the first master, after what was noted already', () => {
    expect(note(green)).toMatch(/^redis-1 may not have/);
    expect(note({ ...green, note: 'late' })).toMatch(/^late; redis-1 may not have/);
  });
  test('a red check gets no note', () => {
    expect(note({ ...green, verdict: 'fail' })).toBeUndefined();
  });
  test('only another fault that was meant to have no hold makes it needless', () => {
    expect(note(green, faultStory({ id: 'f2', hold: 'none' }))).toBeUndefined();
    expect(note(green, faultStory({ id: 'f2', hold: 'auto' }))).toBeDefined();
  });
});
