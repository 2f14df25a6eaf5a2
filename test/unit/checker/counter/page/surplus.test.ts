import { describe, expect, test } from 'vitest';
import { accountsOf } from '../../../../../src/checker/counter/accounting.ts';
import { externalRequestBound } from '../../../../../src/checker/loads/http-counter/external-requests.ts';
import { readsAfter } from '../../../../../src/checker/loads/http-counter/linearizable.ts';
import { mayBeResent } from '../../../../../src/checker/loads/http-counter/resent.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { Operation } from '../../../../../src/model/operation.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../../small-index.ts';
import { duplicatesFinding } from '../checks.ts';
import { finalRead, pageIndex, visits } from './page-index.ts';

/** Goal: whose the increments are that no visit of ours explains. */
const app = (grown: number, own = false) =>
  at(1, { kind: 'app', own, service: 'shop', visitors: [], rest: { grown, overMs: 10_000 } });
const faults = [indexedFault({ beginUs: 2e6, injectedUs: 2e6 })];

describe('others who request the page', () => {
  const first = at(10_000, initial('hits', 100));
  test.each([
    ['with our own app', [app(1, true), first, finalRead(1)]],
    ['without a first read', [app(1), finalRead(1)]],
    ['without a last read', [app(1), first]],
  ])('explain nothing %s', (_, events) => {
    expect(externalRequestBound(runIndexOf(events), 'hits')).toEqual({ max: 0, seen: 0, text: '' });
  });
  test('are reckoned for the time between the two reads, even from a single hit', () => {
    expect(externalRequestBound(runIndexOf([app(1), first, finalRead(1)]), 'hits')).toEqual({
      max: 4,
      seen: 3,
      text: 'external traffic that added 1 in 10 s before the load',
    });
  });
  test("are not reckoned by another key's reads", () => {
    const events = [
      app(1),
      at(0, initial('k', 200)),
      first,
      finalRead(1),
      { ...finalRead(1, 'k'), atUs: 30e6 },
    ];
    expect(externalRequestBound(runIndexOf(events), 'hits')?.max).toBe(4);
  });

  test.each(['visitors', 'rest'])('have no bound without the field %s', (field) => {
    expect(
      externalRequestBound(runIndexOf([{ ...app(1), [field]: undefined }]), 'hits'),
    ).toBeNull();
  });

  test('are a note and no contradiction', () => {
    const run = pageIndex(visits(1, 3), 3, app(1));
    const { verdict, note, contradiction } = duplicatesFinding(run, accountsOf(run));
    expect([verdict, contradiction]).toEqual(['pass', undefined]);
    expect(note).toContain('1 more than the load explains');
  });
  test('are not mentioned beside a duplicate of another key', () => {
    const run = {
      ...pageIndex(visits(1, 50), 50, app(1), at(0, initial('k', 200)), finalRead(1, 'k')),
      faults,
    };
    const { verdict, note } = duplicatesFinding(run, accountsOf(run));
    expect([verdict, note]).toEqual(['fail', undefined]);
  });
});

describe('requests may have been sent again', () => {
  const resent = (operations: readonly Operation[], beginUs: number, injectedUs = beginUs) => {
    const run = { ...pageIndex(operations, null), faults: [indexedFault({ beginUs, injectedUs })] };
    return accountsOf(run).map((account) => mayBeResent(run, account))[0];
  };
  test.each([
    ['settled before', 'no', 1e6 - 1],
    ['settled just as', 'maybe', 1e6],
    ['began just as', 'maybe', 3e6 + 1],
    ['began after', 'no', 3e6 + 2],
  ])('if a fault %s a number was skipped: %s', (_, expected, beginUs) => {
    expect(resent(visits(1, 2, 4, 5), beginUs)).toBe(expected);
  });
  test('surely from seven on, if the trouble lasted twice as long as the calm', () => {
    const skipping = (count: number) => [
      request(),
      request({ id: 'b', startUs: 2e6, endUs: 3e6, value: 2 + count }),
    ];
    expect(resent(skipping(6), 0, 1e6)).toBe('maybe');
    expect(resent(skipping(7), 0, 1e6)).toBe('sure');
  });
});

describe('an app that reads its counter in a second command', () => {
  const together = [request({ value: 2 }), request({ id: 'b', value: 2, startUs: 1 })];
  test.each<[string, boolean, Operation[], number | null, RunEvent[]]>([
    ['shows a visit that began as this one ended', true, together, 2, []],
    ['is believed without a final value', false, together, null, []],
    ['shows a visit that is still to come', false, visits(2, 3), 3, []],
    ['shows the visits of others', true, visits(2, 3), 3, [app(1)]],
    ['explains a surplus', false, together, 50, [app(0)]],
  ])('%s: %s', (_, expected, operations, final, events) => {
    const run = { ...pageIndex(operations, final, ...events), faults };
    expect(accountsOf(run).map((account) => readsAfter(run, account))).toEqual([expected]);
  });
});
