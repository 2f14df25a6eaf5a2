import { expect, test } from 'vitest';
import { fixContext } from '../../../../src/checker/fixes/fix.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { at, indexedFault, runIndexOf } from '../small-index.ts';

const placesIn = (file: string) =>
  [{ anchor: 'server-workload', workload: 'redis', place: { object: 'redis', file } }] as const;
const first = at(0, { kind: 'places', places: placesIn('old.yaml') });
const second = at(11_001, { kind: 'places', upgraded: true, places: placesIn('new.yaml') });
const rollout = (refusal: string | null) =>
  at(11_000, {
    kind: 'rollout',
    faultId: 'f1',
    refusal,
    changes: [],
    restarted: [],
    resize: { addedServers: [], addedSentinels: [], removed: [] },
    newPassword: false,
  });
const fileAt = (endUs: number, ...events: readonly RunEvent[]) =>
  fixContext(runIndexOf([first, ...events]), indexedFault({ endUs })).places[0]?.place.file;

test('from an upgrade on, places are in the new set-up', () => {
  expect(fileAt(100e6, rollout(null), second)).toBe('new.yaml');
});

test('before an upgrade and after a refused one, places are in the first set-up', () => {
  expect(fileAt(10e6, rollout(null), second)).toBe('old.yaml');
  expect(fileAt(100e6, rollout('Forbidden'))).toBe('old.yaml');
});

test('an old report names no place after an upgrade', () => {
  expect(fileAt(100e6, rollout(null))).toBeUndefined();
});
