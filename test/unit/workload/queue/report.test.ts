import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { answers } from '../../../../src/report/answers.ts';
import { requestCounts } from '../../../../src/report/tally.ts';
import { clientsRun, scriptClient } from '../../checker/clients/script-client.ts';
import { times } from '../../checker/script-plan.ts';
import { type QueueScript, queueRun } from './queue-run.ts';

function reportOf(script: QueueScript) {
  const { operations, findings } = evaluate(queueRun(script));
  return { ...clientsRun([]).report, operations, checks: findings };
}

const isLast = (key: string, ms: number) =>
  key === 'k0' && ms >= times.stopped - 300 && ms < times.stopped;

test('the report speaks of jobs, their redeliveries and the consumers', () => {
  const report = reportOf({ processed: (key, ms) => (isLast(key, ms) ? [ms, 28_000] : [ms]) });
  expect(answers(report, null).slice(3)).toMatchObject([
    { answer: 'None', tone: 'good', more: expect.stringContaining('jobs were processed') },
    { topic: 'consumers', answer: '7.5s', more: expect.stringContaining('3 redelivered') },
  ]);
  expect(requestCounts(report)).toContainEqual(['redelivered', 3]);
});

test('lost jobs are the RPO, and without deliveries it is not measured', () => {
  const losses = (script: QueueScript) => answers(reportOf(script), null)[3];
  const processed = (key: string, ms: number) => (isLast(key, ms) ? [] : [ms]);
  expect(losses({ isGone: isLast, processed })).toMatchObject({ answer: '3 lost', tone: 'bad' });
  expect(losses({ without: 'deliveries' })?.answer).toBe('Not measured');
});

test.each([
  [27_900, 'pass', 'producers and consumers resumed'],
  [60_000, 'fail', 'no job of c0 was processed for'],
])('a library whose consumer is back at %i ms: %s', (backMs, verdict, reason) => {
  const client = scriptClient();
  const atMs = 101_000;
  const jobs = client.operations
    .filter(({ outcome }) => outcome === 'ok')
    .map(({ id, key, endUs }) => {
      const ms = endUs / 1000;
      const isAway = key === 'c0' && ms >= times.stopped && ms < backMs;
      return [id, atMs - (isAway ? backMs : ms)] as const;
    });
  client.events.push({
    atUs: atMs * 1000,
    kind: 'deliveries',
    instance: 'a',
    first: 0,
    jobs,
    idleMs: 0,
  });
  const judged = evaluate({ ...queueRun({}), clients: [client] });
  expect(judged.verdict).toBe(verdict);
  expect(judged.clients).toMatchObject([
    { verdict, reason: expect.stringContaining(reason), lost: 0 },
  ]);
  const symptoms = judged.clients?.[0]?.symptoms.map(({ id }) => id);
  expect(symptoms).toEqual(verdict === 'fail' ? ['consumer-stuck'] : []);
});
