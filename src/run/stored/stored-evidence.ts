import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { openLedgers } from '../../checker/counter/ledgers.ts';
import { buildHistory } from '../../checker/history.ts';
import { type ClientEvidence, type Evidence, ofKind } from '../../checker/run-index.ts';
import { describeError, UsageError } from '../../model/errors.ts';
import { clientFiles } from '../../model/event/client.ts';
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
  const files = { history: 'history.ndjson', events: 'events.ndjson' };
  const { events, ...load } = readLoad(reportDir, files);
  const { plan, environment, notApplicable = [] } = migrateReport(stored);
  return {
    plan,
    topology: environment.topology,
    events: migrateEvents(stored, events),
    ...load,
    notApplicable,
    clients: readClients(reportDir, events),
  };
}

/**
 * Reads the evidence of the client libraries that the run's events name. A client whose files cannot
 * be read is inconclusive, because it must not keep Redis from being judged.
 */
export function readClients(
  reportDir: string,
  events: readonly RunEvent[],
): readonly ClientEvidence[] {
  return ofKind(events, 'client-library').map((client) => {
    try {
      if (/^\.|[/\\]/.test(client.id)) throw new TypeError('its id is not the name of a folder');
      return { client, ...readLoad(reportDir, clientFiles(client.id)) };
    } catch (error) {
      const unreadable = describeError(error).replaceAll(join(reportDir, '/'), '');
      return { client, events: [], operations: [], unreadable };
    }
  });
}

function readLoad(reportDir: string, files: ReturnType<typeof clientFiles>) {
  const path = join(reportDir, files.history);
  // A run that ended before its load started may have no history.
  const bytes = existsSync(path) ? statSync(path).size : 0;
  const builder = buildHistory(Math.ceil(bytes / minLineBytes));
  if (bytes > 0) readNdjson(path, (value) => builder.add(asOperation(value)));
  const history = builder.finish();

  const ledgers = openLedgers(history);
  const events: RunEvent[] = [];
  const eventsPath = join(reportDir, files.events);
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
  return { events, operations: history, ledgers };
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
