import { expect, test } from 'vitest';
import type { EventBody } from '../../../src/model/event.ts';
import type { Report } from '../../../src/model/report.ts';
import type { SuiteReport } from '../../../src/model/suite.ts';
import { migrateEvents, migrateSuite } from '../../../src/stored/migrate.ts';

const report = { tool: { checks: [] }, plan: {} } as unknown as Report;
const waited = 'waited 30.0s for 6 Redis pods to be started';

test.each<[string, EventBody, string]>([
  ['an old deadline', { kind: 'broken', message: waited }, 'deadline'],
  ['an old crash', { kind: 'broken', message: 'pod a: redis crashed' }, 'defect'],
  ['an old wait for forming', { kind: 'formed', ok: false, by: 'self', detail: waited }, 'defect'],
  [
    'a recorded kind',
    { kind: 'broken', message: waited, failure: { kind: 'defect', symptoms: [] } },
    'defect',
  ],
])('%s is judged as its release judged it', (_, event, kind) => {
  expect(migrateEvents(report, [{ atUs: 0, ...event }])).toMatchObject([{ failure: { kind } }]);
});

test("a suite's errors are read from its reasons only where they were not stored", () => {
  const reasons = ['clean-up failed', 'pause: no image', 'not run: dns'];
  const old = { verdict: 'error', reasons, rows: [{ id: 'pause' }] } as unknown as SuiteReport;
  expect(migrateSuite(old).errors).toEqual(['clean-up failed']);
  expect(migrateSuite({ ...old, errors: [] }).errors).toEqual([]);
});
