import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { answers } from '../../../../src/report/answers/answers.ts';
import { requestCounts } from '../../../../src/report/answers/tally.ts';
import { clientTable } from '../../../../src/report/tables/client-table.ts';
import { clientsRun, scriptClient } from '../../checker/clients/script-client.ts';
import { check } from '../../checker/judging.ts';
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
  expect(answers(report, null).slice(3, 5)).toMatchObject([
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

test('jobs that were processed before Redis lost them are the RPO too', () => {
  expect(answers(reportOf({ isGone: isLast }), null)[3]).toMatchObject({
    answer: '3 lost',
    tone: 'bad',
  });
});

test('only a BullMQ run says that its options are tuned', () => {
  const noteOf = (script: QueueScript) =>
    check(evaluate(queueRun(script)), 'consumers-resume').note;
  expect(noteOf({ workload: 'bullmq' })).toContain('BullMQ ran with tuned options');
  expect(noteOf({})).toBeUndefined();
});

/** A library whose consumer of c0 takes nothing from the victim's end until `backMs`. */
function queueClient(backMs: number) {
  const client = scriptClient();
  const atMs = 101_000;
  const jobs = client.operations
    .filter(({ outcome }) => outcome === 'ok')
    .flatMap(({ id, key, endUs }) => {
      const ms = endUs / 1000;
      const isAway = key === 'c0' && ms >= times.stopped && ms < backMs;
      const processedMs = isAway ? backMs : ms;
      return processedMs > atMs ? [] : [[id, atMs - processedMs] as const];
    });
  client.events.push({
    atUs: atMs * 1000,
    kind: 'deliveries',
    instance: 'a',
    first: 0,
    jobs,
    idleMs: 0,
  });
  return client;
}

test.each([
  [27_900, 'pass', 'producers and consumers resumed', /^producers \d\.\ds, consumers 7\.\ds$/],
  [
    60_000,
    'fail',
    'no job of c0 was processed for',
    /^fail: producers \d\.\ds, consumers (39|40)\.\ds$/,
  ],
  [200_000, 'fail', 'no consumer took them', /^fail: producers .*, \d+ unprocessed$/],
])('a library whose consumer is back at %i ms: %s', (backMs, verdict, reason, cell) => {
  const judged = evaluate({ ...queueRun({}), clients: [queueClient(backMs)] });
  expect(judged.verdict).toBe(verdict);
  expect(judged.clients).toMatchObject([
    { verdict, reason: expect.stringContaining(reason), lost: 0 },
  ]);
  const symptoms = judged.clients?.[0]?.symptoms.map(({ id }) => id);
  expect(symptoms).toEqual(verdict === 'fail' ? ['consumer-stuck'] : []);
  expect(clientTable(judged.clients ?? []).rows[0]?.cells[0]).toMatch(cell);
});

test("a library's job that Redis lost after it was processed fails, and no option is blamed", () => {
  const client = queueClient(0);
  const last = client.operations.findLast(
    ({ key, outcome, endUs }) => key === 'c0' && outcome === 'ok' && endUs < times.stopped * 1000,
  );
  const events = client.events.map((event) =>
    event.kind === 'ledger'
      ? { ...event, entries: event.entries.filter((id) => id !== last?.id) }
      : event,
  );
  const judged = evaluate({ ...queueRun({}), clients: [{ ...client, events }] });
  expect(judged.clients).toMatchObject([{ verdict: 'fail', lost: 1, fix: null }]);
  expect(check(judged, 'client-survives').why).toMatch(/lost 1 job\. Redis acknowledged/);
});
