import { describe, expect, test } from 'vitest';
import { missingEvents } from '../../../../src/checker/guards/whole-events.ts';
import { impossibleTimes, missingRequests } from '../../../../src/checker/guards/whole-history.ts';
import type { EventBody, RunEvent } from '../../../../src/model/event.ts';
import { at, request, runIndexOf } from '../small-index.ts';

/** Goal: a line more or less, or one of another clock, is noticed, and what is on record in full is not doubted. */
describe('of ten requests a second, the generator has counted as many as are on record', () => {
  const tenths = (...which: readonly number[]) => which.map((tenth) => tenth * 100);
  const second = tenths(1, 2, 3, 4, 5, 6, 7, 8, 9, 10);
  /** The starts, and by when so many had been counted, ms. */
  const missing = (
    starts: readonly number[],
    counted: readonly (readonly [ms: number, started: number])[],
    isNumbered = true,
  ) => {
    const events = counted.map(([ms, started], index): RunEvent => {
      const sample = { kind: 'generator', scheduled: started, started } as const;
      const event = at(ms, { ...sample, maxLagUs: 0, inFlight: 0 });
      return isNumbered ? { ...event, seq: index + 1 } : event;
    });
    const requests = starts.map((ms, index) => {
      const us = ms * 1000;
      return request({ id: `${index}`, intendedUs: us, startUs: us, endUs: us + index * 9000 });
    });
    const rate = (plan: Parameters<Parameters<typeof runIndexOf>[2] & object>[0]) => ({
      ...plan,
      load: { ...plan.load, rate: 10 },
    });
    return missingRequests(runIndexOf(events, requests, rate));
  };
  const told = (has: number, of: number) =>
    expect.stringContaining(`has ${has} of the ${of} requests that were started`);

  test('requires every counted request to be in the history', () => {
    expect(missing([], [[1000, 0]])).toBeNull();
    expect(missing(second, [[1000, 10]])).toBeNull();
    const two = [...second, ...second.map((ms) => ms + 1000)];
    const samples = [
      [1000, 10],
      [2000, 10],
    ] as const;
    expect(missing(two, samples)).toBeNull();
    expect(missing(two.slice(0, -1), samples)).toEqual(told(19, 20));
  });
  test('a scheduled request that the generator did not count is missing too', () => {
    expect(missing(tenths(1, 2, 3, 4, 6, 7, 8, 9, 10), [[1000, 9]])).toEqual(told(9, 10));
    // versions that did not number their events had requests outside the schedule
    expect(missing(tenths(1, 2, 3, 4, 6, 7, 8, 9, 10), [[1000, 9]], false)).toBeNull();
  });
  test('two may be under way between the two, three are of another clock', () => {
    const late = [1001, 1002];
    expect(missing([...tenths(1, 2, 3, 4, 5, 6, 7, 10), ...late], [[1000, 10]])).toBeNull();
    const three = [...tenths(1, 2, 3, 4, 5, 6, 7), ...late, 1003];
    expect(missing(three, [[1000, 10]], false)).toBeNull();
    expect(missing(three, [[1000, 10]])).toContain(
      'by 1.000 s the generator had counted 10 started requests and the history has 7',
    );
  });
  test('detects a request that ended before it started', () => {
    const ended = (endUs: number) =>
      impossibleTimes(runIndexOf([], [request({ startUs: 5, endUs })]));
    expect(ended(5)).toEqual([]);
    expect(ended(4)[0]).toContain('1 request ended before starting');
  });
});

describe('numbered events', () => {
  const line = (seq: number, ms: number, body: EventBody = { kind: 'note', text: '' }) => ({
    ...at(ms, body),
    seq,
  });
  const phase = (name: 'report' | 'drain', edge: 'begin' | 'end') =>
    ({ kind: 'phase', name, edge }) as const;
  const report = phase('report', 'begin');
  const host = { kind: 'host', loopLagMs: 0, steal: 0, cpuPressure: 0 } as const;

  test('are complete from the first to the report, in any order', () => {
    expect(missingEvents([line(3, 30, report), line(1, 10), line(2, 20)])).toBeNull();
    expect(missingEvents([at(10, host)])).toBeNull();
  });
  test('have a hole where a number is missing', () => {
    const holes = [line(1, 10), line(2, 20), line(5, 50), line(7, 70, report)];
    expect(missingEvents(holes)).toContain(
      '3 of 7 recorded events are missing, the first of them after 0.020 s',
    );
    expect(missingEvents([line(2, 20, report)])).toContain('1 of 2 recorded events are missing');
  });
  test('lack their end without the report’s beginning', () => {
    for (const other of [phase('report', 'end'), phase('drain', 'begin'), host]) {
      expect(missingEvents([line(1, 10, other)])).toContain('the recorded events end at 0.010 s');
    }
  });
  test('are of one clock, which is not set back by more than 1 s', () => {
    const back = (ms: number, body: EventBody) =>
      missingEvents([line(1, 3000, body), line(2, ms, body), line(3, 4000, report)]);
    expect(back(2000, host)).toBeNull();
    expect(back(1999, host)).toContain('it was 1.999 s after it had been 3.000 s');
    expect(back(1000, { kind: 'generator', generator: 1 })).toBeNull();
    // views are told when they are complete
    expect(back(1000, { kind: 'note', text: '' })).toBeNull();
  });
});
