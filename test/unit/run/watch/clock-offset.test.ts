import { expect, test } from 'vitest';
import { startClockOffset } from '../../../../src/run/watch/clock-offset.ts';

/** Goal: the offset is right to within its bound, and a slow echo makes it no worse. */
const echo = (sentUs: number, tripUs: number, skewUs: number, boot = 'a') => ({
  sentUs,
  receivedUs: sentUs + tripUs,
  remoteUs: sentUs + skewUs - 1_000_000,
  boot,
  kernels: null,
});

test('a slow, lopsided echo does not replace a quick one', () => {
  const clock = startClockOffset();
  clock.add(echo(0, 200, 100));
  clock.add(echo(1_000_000, 20_000, 19_900)); // all of the delay on the way there
  const { offsetUs, errorUs } = clock.at(1_020_000);
  expect(Math.abs(offsetUs - 1_000_000)).toBeLessThanOrEqual(errorUs);
  expect(errorUs).toBeLessThan(300);
});

test('combines two echoes that were slow in opposite directions', () => {
  const clock = startClockOffset();
  clock.add(echo(0, 20_000, 19_900));
  expect(clock.at(20_000).errorUs).toBe(10_000);
  clock.add(echo(20_000, 20_000, 100));
  const { offsetUs, errorUs } = clock.at(40_000);
  expect(Math.abs(offsetUs - 1_000_000)).toBeLessThanOrEqual(errorUs);
  expect(errorUs).toBeLessThan(200);
});

test('the bound grows with age until a newer echo is the better one', () => {
  const clock = startClockOffset();
  clock.add(echo(0, 200, 100));
  expect(clock.at(60_000_000).errorUs).toBeGreaterThan(5000);
  clock.add(echo(60_000_000, 4000, 2000));
  expect(clock.at(60_004_000).errorUs).toBe(2000);
});

test('a restarted clock gets a new offset, however slow its first echo', () => {
  const clock = startClockOffset();
  clock.add(echo(0, 200, 100));
  clock.add({ sentUs: 1000, receivedUs: 9000, remoteUs: 50, boot: 'b', kernels: null });
  expect(clock.at(9000)).toEqual({ offsetUs: 4950, errorUs: 4000 });
});

test('an echo that contradicts the previous ones replaces them', () => {
  const clock = startClockOffset();
  clock.add(echo(0, 200, 100));
  clock.add({ ...echo(1_000_000, 4000, 2000), remoteUs: 3_002_000 });
  expect(clock.at(1_004_000)).toEqual({ offsetUs: -2_000_000, errorUs: 2000 });
});

const kernels = {
  ours: { kernel: 'k', zeroUs: 5_000_000, errorUs: 2 },
  theirs: { kernel: 'k', zeroUs: 6_000_100, errorUs: 3 },
};

test('on a shared kernel clock, neither a slow echo nor age adds error', () => {
  const clock = startClockOffset();
  clock.add({ ...echo(0, 40_000, 15_000), kernels });
  expect(clock.at(40_000)).toEqual({ offsetUs: 1_000_100, errorUs: 5 });
  expect(clock.at(900_000_000)).toEqual({ offsetUs: 1_000_100, errorUs: 5 });
});

test('another kernel, or a clock of the container’s own on the same one, is measured by its echo', () => {
  const elsewhere = startClockOffset();
  const theirs = { ...kernels.theirs, kernel: 'other' };
  elsewhere.add({ ...echo(0, 400, 200), kernels: { ...kernels, theirs } });
  expect(elsewhere.at(400)).toEqual({ offsetUs: 1_000_000, errorUs: 200 });

  const shifted = startClockOffset();
  const later = { ...kernels.theirs, zeroUs: 99_000_000 };
  shifted.add({ ...echo(0, 400, 200), kernels: { ...kernels, theirs: later } });
  expect(shifted.at(400)).toEqual({ offsetUs: 1_000_000, errorUs: 200 });
});
