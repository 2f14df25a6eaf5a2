import { describe, expect, test } from 'vitest';
import { accountsOf } from '../../../../src/checker/counter/accounting.ts';
import { lossesOf } from '../../../../src/checker/counter/losses.ts';
import { oneOwnerFinding } from '../../../../src/checker/data/one-owner.ts';
import { externalRequestBound } from '../../../../src/checker/loads/http-counter/external-requests.ts';
import type { AppEvent } from '../../../../src/model/event/counter.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { probes } from '../../../../src/plan/codec/probes.ts';
import { probesOf } from '../../../../src/plan/probes.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../small-index.ts';
import { duplicatesFinding, linearizableFinding } from './checks.ts';

/** A page that has been hit at 1, 2, 3… s with these numbers, read before at 0 and after at 60 s. */
const indexWith = (
  final: number,
  numbers: readonly number[],
  app: Partial<AppEvent>,
  change: (operation: Operation, index: number) => Operation = (same) => same,
) =>
  runIndexOf(
    [
      at(0, { kind: 'app', own: false, service: 'web', ...app }),
      at(0, initial('hits', 300, 0)),
      at(60_000, {
        kind: 'counter-read',
        key: 'hits',
        stage: 'after',
        value: final,
        owner: 'n@y',
        error: null,
      }),
    ],
    numbers.map((value, index) =>
      change(
        request({
          id: `o${index}`,
          startUs: (index + 1) * 1e6,
          endUs: (index + 1) * 1e6 + 900,
          value,
        }),
        index,
      ),
    ),
  );
const probe = { name: 'readinessProbe of web/app', count: 2, periodMs: 20_000 };
const quiet = { grown: 0, overMs: 5000 };
const noExternalTraffic = { visitors: [], rest: quiet };
const probed = { visitors: [probe], rest: quiet };

const judged = (...run: Parameters<typeof indexWith>) => {
  const told = indexWith(...run);
  const accounts = accountsOf(told);
  return {
    duplicates: duplicatesFinding(told, accounts),
    linearizable: linearizableFinding(told, accounts, lossesOf(told, accounts, [])),
  };
};

describe('external increments', () => {
  test('the probes of the page explain as many as their period allows', () => {
    // two pods, 60 s: three each, and two for the edges
    const run = indexWith(9, [], probed);
    expect(externalRequestBound(run, 'hits')?.seen).toBe(10);
    // from the first time that it was read to the last
    const between = [
      at(20_000, initial('hits', 300, 5)),
      ...run.events.flatMap((event) =>
        event.kind === 'counter-read' ? [{ ...event, atUs: 30e6 }] : [],
      ),
    ];
    const events = [...run.events, ...between].sort((a, b) => a.atUs - b.atUs);
    expect(externalRequestBound({ ...run, events }, 'hits')?.seen).toBe(10);
    const { duplicates, linearizable } = judged(13, [1, 4, 6], probed);
    expect(duplicates).toMatchObject({
      verdict: 'pass',
      note: expect.stringContaining('hits grew by 10 more'),
    });
    expect(duplicates.note).toContain('readinessProbe of web/app');
    expect(linearizable.verdict).toBe('pass');
  });

  test('notes possible external traffic even when the load explains the total', () => {
    const { duplicates } = judged(3, [1, 2, 3], probed);
    expect(duplicates).toMatchObject({
      verdict: 'pass',
      note: expect.stringContaining('by others'),
    });
    expect(judged(3, [1, 2, 3], noExternalTraffic).duplicates.note).toBeUndefined();
    expect(judged(4, [1, 2, 3], probed).duplicates.note).toContain('hits grew by 1 more');
  });

  test('but not where requests are missing from the record: then the surplus may be theirs', () => {
    const told = {
      ...indexWith(6, [1, 4, 6], noExternalTraffic),
      historyIncomplete: 'lines are missing',
    };
    expect(duplicatesFinding(told, accountsOf(told))).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining('lines are missing'),
    });
  });

  test('a small surplus may be external traffic or, during a fault, resent requests', () => {
    const { duplicates, linearizable } = judged(6, [1, 4, 6], noExternalTraffic);
    expect(duplicates).toMatchObject({
      verdict: 'pass',
      note: expect.stringContaining(
        'external traffic that was not seen in the 5 s before the load',
      ),
    });
    expect(linearizable.verdict).toBe('pass');
    const during = (beginUs: number, final = 6) => {
      const fault = indexedFault({ beginUs, injectedUs: beginUs, endUs: 60e6 });
      const run = { ...indexWith(final, [1, 4, 6], noExternalTraffic), faults: [fault] };
      return duplicatesFinding(run, accountsOf(run));
    };
    expect(during(1.5e6).verdict).toBe('inconclusive');
    expect(during(4e6).verdict).toBe('pass');
    // three unseen in 5 s are 36 in 60 s
    expect(during(1.5e6, 39).verdict).toBe('inconclusive');
    expect(during(1.5e6, 40)).toMatchObject({
      verdict: 'fail',
      symptoms: [{ kind: 'excess-increments', unknown: 0 }],
    });
    // when nothing fails any more, nothing is sent again
    expect(during(-2e6, 39).verdict).toBe('pass');
    expect(during(-2e6, 40).verdict).toBe('inconclusive');
  });

  test('many while something failed, and hardly any at another time, were sent again', () => {
    const fault = indexedFault({ beginUs: 20.5e6, injectedUs: 20.5e6, endUs: 60e6 });
    /** One request a second; so many numbers go to no request after the 20th, and after each tenth. */
    const judgedWith = (during: number, always = 0) => {
      const skipped = (index: number) =>
        (index >= 20 ? during : 0) + always * Math.floor(index / 10);
      const numbers = Array.from({ length: 55 }, (_, index) => index + 1 + skipped(index));
      const run = {
        ...indexWith(numbers.at(-1) ?? 0, numbers, noExternalTraffic),
        faults: [fault],
      };
      return duplicatesFinding(run, accountsOf(run)).verdict;
    };
    expect(judgedWith(4)).toBe('fail');
    expect(judgedWith(3)).toBe('inconclusive');
    expect(judgedWith(0, 1)).toBe('inconclusive');
  });

  test('external traffic at its usual rate explains a surplus during a fault', () => {
    const app = { visitors: [], rest: { grown: 0, overMs: 2000 } };
    const changes: Readonly<Record<number, Partial<Operation>>> = {
      // two at a time, of which the first to start got the greater number
      5: { value: 7, endUs: 7.5e6 },
      6: { value: 6 },
      50: { outcome: 'indeterminate', value: null },
      52: { outcome: 'rejected', value: null, endUs: 53.5e6 },
    };
    /** One request a second; the last failure makes half of the time the fault's, and 20 others came before it. */
    const judgedWith = (during: number) => {
      const skipped = (index: number) => (index >= 10 ? 20 : 0) + (index >= 40 ? during : 0);
      const numbers = Array.from({ length: 55 }, (_, index) => index + 1 + skipped(index));
      const run = indexWith(numbers.at(-1) ?? 0, numbers, app, (one, index) => ({
        ...one,
        ...changes[index],
      }));
      const fault = indexedFault({ beginUs: 27.5e6, injectedUs: 27.5e6, endUs: 60e6 });
      const told = { ...run, faults: [fault] };
      return duplicatesFinding(told, accountsOf(told)).verdict;
    };
    expect([judgedWith(22), judgedWith(23)]).toEqual(['inconclusive', 'fail']);
  });

  test('a number that the counter never reached fails', () => {
    const { linearizable } = judged(14, [1, 6, 60], probed);
    expect(linearizable).toMatchObject({
      verdict: 'fail',
      observed: expect.stringContaining('went to no request'),
    });
    expect(judged(2, [1, 3], noExternalTraffic).linearizable.verdict).toBe('fail');
    // what a request of unknown fate may have taken does not need anybody else
    const filled = judged(13, [1, 0, 13], probed, (operation, index) =>
      index === 1 ? { ...operation, outcome: 'indeterminate', value: null } : operation,
    );
    expect(filled.linearizable.verdict).toBe('pass');
  });

  test('a repeated or decreasing number fails even with external requests', () => {
    expect(judged(9, [1, 4, 4], probed).linearizable.verdict).toBe('fail');
    expect(judged(9, [1, 6, 4], probed).linearizable.verdict).toBe('fail');
  });

  test('an app that increments and then reads shows concurrent requests the same number', () => {
    // the three overlap: each ends after all have started
    const together = (final: number, numbers: readonly number[]) =>
      judged(final, numbers, noExternalTraffic, (operation) => ({ ...operation, endUs: 4e6 }))
        .linearizable;
    expect(together(3, [3, 3, 3]).verdict).toBe('pass');
    expect(together(3, [2, 3, 2]).verdict).toBe('pass');
    expect(together(4, [3, 4, 4]).verdict).toBe('pass'); // and somebody else came
    expect(together(2, [2, 2, 2]).verdict).toBe('fail'); // one was not counted
    expect(together(3, [3, 4, 4]).verdict).toBe('fail'); // no request had made it 4
    expect(together(3, [0, 3, 3]).verdict).toBe('fail'); // a 0 does not include the request’s own hit
    expect(judged(3, [1, 3, 3], noExternalTraffic).linearizable.verdict).toBe('fail'); // one after the other
    const lost = judged(3, [3, 0, 3], noExternalTraffic, (operation, index) => ({
      ...operation,
      endUs: 4e6,
      ...(index === 1 ? { outcome: 'indeterminate', value: null } : {}),
    }));
    expect(lost.linearizable.verdict).toBe('pass'); // one got no answer, and was counted
  });

  test('the external rate measured at rest bounds external requests under load', () => {
    const crawled = { visitors: [], rest: { grown: 9, overMs: 10_000 } };
    expect(externalRequestBound(indexWith(9, [], crawled), 'hits')?.max).toBe(78);
    expect(judged(60, [1, 20, 40], crawled).duplicates.note).toContain('added 9 in 10 s');
    expect(judged(90, [1, 20, 40], crawled).duplicates.verdict).toBe('inconclusive');
  });

  test('without a measurement of external traffic a surplus is inconclusive, and what fits still passes', () => {
    expect(judged(6, [1, 2, 3], {}).duplicates).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining('external traffic to the page was not measured'),
    });
    expect(judged(3, [1, 2, 3], {}).duplicates.verdict).toBe('pass');
  });

  test('a counter that others increment may grow while it is read, at one owner', () => {
    const reads = (app: Partial<AppEvent>, other = 'n@y') => {
      const read = (seed: string, value: string, owner: string) =>
        at(60_000, {
          kind: 'canary',
          purpose: 'counter',
          stage: 'after',
          seed,
          key: 'hits',
          expected: null,
          value,
          owner,
          error: null,
        });
      const { events, ...run } = indexWith(3, [1, 2, 3], app);
      return oneOwnerFinding({
        ...run,
        events: [...events, read('redis-0', '3', 'n@y'), read('redis-1', '4', other)],
      }).verdict;
    };
    expect(reads(probed)).toBe('pass');
    expect(reads(noExternalTraffic)).toBe('pass');
    expect(reads({ own: true })).toBe('inconclusive');
    expect(reads(probed, 'm@z')).toBe('fail');
  });
});

test.each([
  ['/', 41],
  ['/login', 0],
])('the tries of a probe of %s are no duplicates', (path, seen) => {
  const page = { port: null, path: '/', pattern: '(\\d+)', key: 'hits' };
  const plain = indexWith(43, [1, 22, 43], {
    page,
    visitors: [],
    rest: { grown: 0, overMs: 60_000 },
  });
  const tries = Array.from({ length: 40 }, (_, index) => ({
    startUs: index * 1e6,
    endUs: index * 1e6 + 900,
    outcome: 'ok' as const,
  }));
  const [probe] = probesOf({ probes: probes().fromText(`http://web${path}`) ?? [] }, undefined);
  const run = {
    ...plain,
    plan: { ...plain.plan, probes: probe ? [probe] : [] },
    events: [...plain.events, at(50_000, { kind: 'probe-tries', probe: probe?.name ?? '', tries })],
  };
  expect(externalRequestBound(plain, 'hits')).toMatchObject({ max: 3, seen: 0 });
  expect(externalRequestBound(run, 'hits')).toMatchObject({ max: 44, seen });
  expect(duplicatesFinding(plain, accountsOf(plain)).verdict).not.toBe('pass');
  expect(duplicatesFinding(run, accountsOf(run)).verdict).toBe('pass');
});
