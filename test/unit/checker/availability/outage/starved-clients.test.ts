import { describe, expect, test } from 'vitest';
import { withStarvedClients } from '../../../../../src/checker/availability/outage/starved-clients.ts';
import { isPressed } from '../../../../../src/checker/guards/starved.ts';
import { victim } from '../../script-plan.ts';
import { at, faultStory } from '../../small-story.ts';
import { loadOf, probe, secondVictim, silent, span, still } from './visitors.ts';

/**
 * Goal: our own app counts as starved only if a shard that took writes was silent on a busy host.
 * Method: two of three masters are hit; a key of the third is silent from 20 s on.
 */
const host = (second: number, cpuPressure: number | null) =>
  at(second * 1000, { kind: 'host', cpuPressure, steal: 0, loopLagMs: 0, runDelay: 0 });
const wrote = (second: number, key: string, ok: boolean) => at(second * 1000, probe(key, ok));
const fine = wrote(1, 'k2', true);

function starved({ until = 25, rate = 40, probes = [fine], targets = [victim, secondVictim] }) {
  const story = loadOf(
    [...silent('hits', 10, 40), ...silent('k2', 20, until)],
    [host(21, 1), ...probes],
    rate,
  );
  return withStarvedClients(story, faultStory({ targets }), span(0, 60));
}

describe('the silence of a spared key', () => {
  test.each([
    ['a second', 40, 21],
    ['ten of its requests', 5, 24],
  ])('is a standstill once it lasts for %s', (_, rate, until) => {
    expect(starved({ rate, until })).toEqual([still(20, until)]);
    expect(starved({ rate, until: until - 0.001 })).toEqual([]);
  });

  test.each([
    ['served just as it began', [wrote(20, 'k2', true)]],
    ['refused only by a victim', [fine, wrote(22, 'hits', false)]],
    ['refused only afterwards', [fine, wrote(26, 'k2', false)]],
  ])('is a standstill when the observer was %s', (_, probes) => {
    expect(starved({ probes })).toEqual([still(20, 25)]);
  });

  test.each([
    ['not heard of', []],
    ['refused for a part of it', [fine, wrote(22, 'k2', false), wrote(23, 'k2', true)]],
    ['refused just as it ended', [fine, wrote(25, 'k2', false)]],
    ['refused by another spared shard', [fine, wrote(1, 'k1', false)]],
  ])('is no standstill when the observer was %s', (_, probes) => {
    expect(starved({ probes, targets: [victim] })).toEqual([]);
  });
});

test.each([
  ['busy at a pressure of 90 %', host(22, 0.9), true],
  ['not busy at less', host(22, 0.89), false],
  ['not busy where the kernel does not tell', host(22, null), false],
  ['not busy by a sample of the second before', host(20, 1), false],
  ['busy by a sample up to a second later', host(26, 1), true],
  ['not busy by a later one', host(26.001, 1), false],
])('from 20 s to 25 s the host is %s', (_, sample, wanted) => {
  expect(isPressed({ events: [sample] }, span(20, 25))).toBe(wanted);
});
