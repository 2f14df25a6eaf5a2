import { describe, expect, test } from 'vitest';
import type { RunEvent } from '../../../src/model/event.ts';
import { type Concurrency, type Machine, mayStart } from '../../support/machine/admission.ts';
import { loadBetween, ticksOf } from '../../support/machine/load.ts';
import { nextOf } from '../../support/machine/queue.ts';
import { starvation, withMoreRoom } from '../../support/machine/run-for-verdict.ts';
import { tellTurns } from '../../support/machine/turns.ts';

/**
 * Goal: runs of the tests go side by side without starving each other, and only what the machine left
 * undecided is run again. Method: the rules, by their inputs.
 */
const many = (count: number): Machine['running'] => Array(count).fill('many');
const idle: Machine = {
  running: [],
  sinceStartMs: Number.POSITIVE_INFINITY,
  pressure: 0.05,
  idle: 0.9,
  otherWork: 0,
  cpus: 2,
};

describe('one more run starts', () => {
  test.each<[string, Partial<Machine>]>([
    ['on an idle machine', {}],
    ['beside five that wait', { running: many(5), sinceStartMs: 5000 }],
    [
      'where tasks wait for a processor now and then, and some are idle',
      { running: many(3), sinceStartMs: 5000, pressure: 0.7, idle: 0.4 },
    ],
    [
      'on a machine that is busy with other work, when it would be the only one',
      { pressure: 1, idle: 0 },
    ],
    [
      'where other programs use most of the processors',
      { running: many(3), sinceStartMs: 5000, pressure: 1, idle: 0, otherWork: 0.6 },
    ],
    [
      'where no processor is idle, one a processor',
      { running: many(1), idle: 0.1, sinceStartMs: 16_000 },
    ],
    [
      'where nobody tells how busy it is, one a processor',
      { running: many(1), pressure: null, idle: null, sinceStartMs: 16_000 },
    ],
  ])('%s', (_, machine) => {
    expect(mayStart({ ...idle, ...machine }, 'many', 0)).toBe(true);
  });
  test.each<[string, Partial<Machine>]>([
    ['right after another has started', { running: many(1), sinceStartMs: 500 }],
    [
      'while no processor is idle and another is still starting',
      { running: many(1), idle: 0.1, sinceStartMs: 9000 },
    ],
    ['while no processor is idle, beside one a processor', { running: many(2), idle: 0.1 }],
    ['where a quota holds all back, beside one a processor', { running: many(2), pressure: 1 }],
    [
      'where other programs have little left to give',
      { running: many(3), idle: 0, otherWork: 0.2 },
    ],
    ['beside four a processor', { running: many(8), sinceStartMs: 5000 }],
    ['beside one that has the machine to itself', { running: ['none'] }],
    ['where nobody tells how busy it is, beside one a processor', { running: many(2), idle: null }],
  ])('not %s', (_, machine) => {
    expect(mayStart({ ...idle, ...machine }, 'many', 0)).toBe(false);
  });
  test('alone: not beside another, nor on a busy machine until it has been waited for', () => {
    expect(mayStart(idle, 'none', 0)).toBe(true);
    expect(mayStart({ ...idle, running: many(1) }, 'none', 1e9)).toBe(false);
    expect(mayStart({ ...idle, pressure: 0.9 }, 'none', 1000)).toBe(false);
    expect(mayStart({ ...idle, pressure: 0.9 }, 'none', 60_000)).toBe(true);
  });
});

test('with more room: beside one a processor, also those that come after it', () => {
  const later = { ...idle, sinceStartMs: 5000 };
  expect(mayStart({ ...later, running: many(2) }, 'few', 0)).toBe(true);
  expect(mayStart({ ...later, running: many(3) }, 'few', 0)).toBe(false);
  expect(mayStart({ ...later, running: ['few'] }, 'few', 0)).toBe(true);
  expect(mayStart({ ...later, running: ['few', 'many', 'many'] }, 'many', 0)).toBe(false);
});

test('files take turns, and runs of low concurrency start last', () => {
  const of = (owner: string, concurrency: Concurrency = 'many') => ({ owner, concurrency });
  const turns = new Map([
    ['known-bad', 7],
    ['faults', 5],
  ]);
  const next = (...waiting: readonly ReturnType<typeof of>[]) => nextOf(waiting, turns)?.owner;
  expect(next(of('known-bad'), of('faults'))).toBe('faults');
  expect(next(of('known-bad'), of('faults'), of('new'))).toBe('new');
  expect(next(of('new', 'few'), of('known-bad'))).toBe('known-bad');
  expect(next(of('new', 'none'), of('known-bad', 'few'))).toBe('known-bad');
  expect(next(of('new', 'none'))).toBe('new');
  expect(next()).toBeUndefined();
});

test('how busy a machine was, from two samples at what the kernel counts', () => {
  const stat = (idle: number, busy: number) =>
    ticksOf(`cpu  ${busy} 0 0 ${idle} 0 0 0 0 0 0\ncpu0 1`);
  const first = { atMs: 1000, stalledUs: 5_000_000, ticks: stat(100, 1000), otherTicks: 50 };
  const last = { atMs: 3000, stalledUs: 6_000_000, ticks: stat(200, 1300), otherTicks: 250 };
  expect(loadBetween(first, last)).toEqual({ pressure: 0.5, idle: 0.25, otherWork: 0.5 });
  expect(loadBetween(first, { ...last, stalledUs: null, ticks: ticksOf('') })).toEqual({
    pressure: null,
    idle: null,
    otherWork: 0,
  });
  expect(loadBetween(first, first)).toEqual({ pressure: null, idle: null, otherWork: 0 });
});

test('where the time went: how many of each kind, when, and how many at a time', () => {
  const turn = (concurrency: Concurrency, fromS: number, toS: number) => ({
    concurrency,
    fromMs: fromS * 1000,
    toMs: toS * 1000,
  });
  const turns = [turn('many', 0, 60), turn('many', 0, 120), turn('none', 130, 190)];
  expect(tellTurns(turns)).toBe(
    'runs of the product: 2 side by side from 0:00 to 2:00, 1.5 at a time; 1 alone from 2:10 to 3:10, 1.0 at a time',
  );
  expect(tellTurns(turns, 0.236)).toContain(
    '1.5 at a time; 24 % of the processors idle meanwhile; 1 alone',
  );
});

describe('starved', () => {
  const host = (cpuPressure: number | null, loopLagMs: number) =>
    ({ kind: 'host', atUs: 0, cpuPressure, steal: null, loopLagMs }) as unknown as RunEvent;
  const late = (maxLagUs: number) =>
    ({ kind: 'generator', atUs: 0, maxLagUs }) as unknown as RunEvent;
  test('by pressure, by the tool’s own lag or by the generator’s', () => {
    expect(starvation([host(0.9, 0), host(0.7, 0)])).toContain('80 %');
    expect(starvation([host(0, 300)])).toContain('300 ms');
    expect(starvation([late(400_000)])).toContain('400 ms');
  });
  test('not when there was time for it, nor when nothing says so', () => {
    expect(starvation([host(0.2, 12), host(null, 3), late(20_000)])).toBeNull();
    expect(starvation([])).toBeNull();
  });
});

test('more room: half the load, and twice the node timeout of a set-up that is ours', () => {
  const of = (line: string) => withMoreRoom(line.split(' ')).join(' ');
  expect(of('run --node-timeout 2s --rate 80 --fault pod-zero')).toBe(
    'run --fault pod-zero --rate 40 --node-timeout 4s',
  );
  expect(of('run --provider embedded')).toBe(
    'run --provider embedded --rate 100 --node-timeout 10s',
  );
  expect(of('run --manifests a.yaml --form tool')).toBe(
    'run --manifests a.yaml --form tool --rate 100',
  );
  expect(withMoreRoom(['run', 'plan.yaml'], false).join(' ')).toBe('run plan.yaml --rate 100');
});
