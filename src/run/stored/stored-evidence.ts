import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { openLedgers } from '../../checker/counter/ledgers.ts';
import { buildHistory } from '../../checker/history.ts';
import type { Evidence } from '../../checker/run-index.ts';
import { UsageError } from '../../model/errors.ts';
import type { RunEvent } from '../../model/event.ts';
import { type Operation, outcomes } from '../../model/operation.ts';
import type { Report } from '../../model/report.ts';
import { readNdjson } from '../../platform/ndjson/reader.ts';
import { migrateEvents, migrateReport } from './migrate.ts';

/** A lower bound for a line of history.ndjson, used to preallocate memory. */
const minLineBytes = 150;

/**
 * Reads the evidence of a stored run line by line. Requests are kept in columns and ledger entries
 * as indexes into them, so that ten million requests fit into 1 GB. `stored` is report.json as it was
 * written; the evidence of an earlier version is migrated.
 */
export function readEvidence(reportDir: string, stored: Report): Evidence {
  const path = join(reportDir, 'history.ndjson');
  // A run that ended before its load started may have no history.
  const bytes = existsSync(path) ? statSync(path).size : 0;
  const builder = buildHistory(Math.ceil(bytes / minLineBytes));
  if (bytes > 0) readNdjson(path, (value) => builder.add(asOperation(value)));
  const history = builder.finish();

  const ledgers = openLedgers(history);
  const events: RunEvent[] = [];
  const eventsPath = join(reportDir, 'events.ndjson');
  if (!existsSync(eventsPath)) throw new UsageError(`there is no ${eventsPath}`);
  readNdjson(eventsPath, (value) => {
    const event = asEvent(value);
    if (event.kind === 'ledger') {
      ledgers.add(event);
      events.push({ ...event, entries: [] });
    } else {
      events.push(event);
    }
  });
  const { plan, environment, notApplicable = [] } = migrateReport(stored);
  return {
    plan,
    topology: environment.topology,
    events: migrateEvents(stored, events),
    operations: history,
    ledgers,
    notApplicable,
  };
}

function asOperation(value: unknown): Operation {
  const line = value as Operation;
  const isOperation =
    typeof line?.id === 'string' &&
    typeof line.key === 'string' &&
    Number.isFinite(line.intendedUs) &&
    Number.isFinite(line.startUs) &&
    Number.isFinite(line.endUs) &&
    outcomes.includes(line.outcome) &&
    (line.value === null || Number.isFinite(line.value));
  if (!isOperation) throw new TypeError('it is not a request of the history');
  return line;
}

function asEvent(value: unknown): RunEvent {
  const line = value as RunEvent;
  if (typeof line?.kind !== 'string' || !Number.isFinite(line.atUs)) {
    throw new TypeError('it is not an event');
  }
  return line;
}
