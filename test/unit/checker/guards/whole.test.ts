import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { evidenceOf, storedRun } from '../stored/stored-run.ts';

/**
 * Goal: what is on record is shown to be all that was recorded, of one clock: nothing passes with a hole in it.
 * Method: a stored passing run, its events numbered as they were written, with lines taken out and times changed.
 */
const run = storedRun('standalone');
const numbered = run.events.map((event, index): RunEvent => ({ ...event, seq: index + 1 }));
const judged = (events: readonly RunEvent[], operations: readonly Operation[] = run.operations) =>
  evaluate({ ...evidenceOf(run), events, operations });
const middleUs = 15e6;
const later = <T extends { readonly atUs: number }>(event: T, byUs: number): T =>
  event.atUs > middleUs ? { ...event, atUs: event.atUs + byUs } : event;
const requestLater = (operation: Operation, byUs: number): Operation =>
  operation.startUs <= middleUs
    ? operation
    : {
        ...operation,
        intendedUs: operation.intendedUs + byUs,
        startUs: operation.startUs + byUs,
        endUs: operation.endUs + byUs,
      };

test('passes with the complete record', () => {
  expect(judged(numbered).verdict).toBe('pass');
});

describe('neither passes nor fails', () => {
  const refused = ({ outcome }: Operation) => outcome === 'rejected';
  const [first] = run.operations.filter(refused);
  const aroundRefused = ({ kind, atUs }: RunEvent) =>
    kind === 'generator' && atUs > (first?.startUs ?? 0) && atUs < (first?.startUs ?? 0) + 8e6;
  type Case = [what: string, events: readonly RunEvent[], operations: readonly Operation[]];
  const cases: Case[] = [
    ['without any one line', numbered.filter(({ kind }) => kind !== 'allowance'), run.operations],
    ['without its end', numbered.slice(0, -12), run.operations],
    [
      'without the refused requests and the samples that count them',
      numbered.filter((event) => !aroundRefused(event)),
      run.operations.filter((operation) => !refused(operation)),
    ],
    [
      'a clock that went on by 3 s in the middle, for all',
      numbered.map((event) => later(event, 3e6)),
      run.operations.map((operation) => requestLater(operation, 3e6)),
    ],
    ['the same, for the events alone', numbered.map((event) => later(event, 3e6)), run.operations],
    [
      'the same, for the requests alone',
      numbered,
      run.operations.map((operation) => requestLater(operation, 3e6)),
    ],
    [
      'a clock that was set back by 3 s',
      numbered.map((event) => later(event, -3e6)),
      run.operations,
    ],
    [
      'the observer’s clock, set by 3 s between two echoes',
      numbered.map((event) =>
        event.kind === 'clock' && event.atUs > middleUs
          ? { ...event, offsetUs: event.offsetUs + 3e6 }
          : event,
      ),
      run.operations,
    ],
  ];
  test.each(cases)('%s', (_, events, operations) => {
    const { verdict, findings } = judged(events, operations);
    expect(findings.filter((finding) => finding.verdict === 'fail')).toEqual([]);
    expect(verdict).toBe('inconclusive');
  });
});

test('requests that are missing are no outage', () => {
  const cluster = storedRun('cluster');
  const events = cluster.events.map((event, index): RunEvent => ({ ...event, seq: index + 1 }));
  const firstUs = Math.min(...cluster.operations.map(({ startUs }) => startUs));
  const operations = cluster.operations.filter(
    ({ startUs }) => startUs < firstUs + 2e6 || startUs > firstUs + 18e6,
  );
  const { findings } = evaluate({ ...evidenceOf(cluster), events, operations });
  const outage = findings.find(({ id }) => id === 'outage-within-budget');
  expect(outage?.verdict).toBe('inconclusive');
  expect(outage?.observed).toContain('what happened to the others is not known');
});
