import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { openLedgers } from '../checker/counter/ledgers.ts';
import { type ClientEvidence, type Evidence, ofKind } from '../checker/run-index.ts';
import { describeError, UsageError } from '../model/errors.ts';
import { clientFiles } from '../model/event/client.ts';
import type { RunEvent } from '../model/event.ts';
import { faultNames } from '../model/fault.ts';
import { historyFile } from '../model/operation.ts';
import type { Plan } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import { readNdjson } from '../platform/ndjson/reader.ts';
import { migrateEvents, migrateReport } from './migrate.ts';
import { eventLinesIn } from './read-event-lines.ts';
import { readHistory } from './read-history.ts';
import { writtenFaultList } from './stored-fault-list.ts';

/**
 * Reads the evidence of a stored run line by line. Requests are kept in columns and ledger entries
 * as indexes into them, so that ten million requests fit into 600 MB. `stored` is report.json as it was
 * written; the evidence of an earlier version is migrated. `onScanned` is called when the history's
 * file is read.
 */
export function readEvidence(reportDir: string, stored: Report, onScanned?: () => void): Evidence {
  const files = { history: 'history.ndjson', events: 'events.ndjson' };
  const { events, ...load } = readLoad(reportDir, stored.plan, files, onScanned);
  const { plan, environment, notApplicable = [] } = migrateReport(stored);
  const faultList = writtenFaultList(stored);
  return {
    plan,
    ...(faultList && { faultList }),
    topology: environment.topology,
    events: migrateEvents(stored, events),
    ...load,
    notApplicable,
    clients: readClients(reportDir, plan, events),
    ...eventLinesIn(reportDir),
  };
}

/**
 * Reads the evidence of the client libraries that the run's events name. A client whose files cannot
 * be read is inconclusive, because it must not keep Redis from being judged.
 */
export function readClients(
  reportDir: string,
  plan: Plan,
  events: readonly RunEvent[],
): readonly ClientEvidence[] {
  return ofKind(events, 'client-library').map((client) => {
    try {
      if (/^\.|[/\\]/.test(client.id)) throw new TypeError('its id is not the name of a folder');
      return { client, ...readLoad(reportDir, plan, clientFiles(client.id)) };
    } catch (error) {
      const unreadable = describeError(error).replaceAll(join(reportDir, '/'), '');
      return { client, events: [], operations: [], unreadable };
    }
  });
}

/** The events of a run of this version, without its ledgers. */
export function readEvents(reportDir: string): readonly RunEvent[] {
  const events: RunEvent[] = [];
  readNdjson(join(reportDir, 'events.ndjson'), (value) => {
    const event = asEvent(value);
    if (event.kind !== 'ledger') events.push(event);
  });
  return events;
}

/** The history's path in the form that the run wrote, or else in the form that is there now. */
export function historyPath(reportDir: string, plan: Plan, name?: string): string {
  const written = join(reportDir, historyFile(plan, name));
  const other = join(reportDir, historyFile({ compress: !plan.compress }, name));
  return existsSync(written) || !existsSync(other) ? written : other;
}

function readLoad(
  reportDir: string,
  plan: Plan,
  files: ReturnType<typeof clientFiles>,
  onScanned?: () => void,
) {
  const history = readHistory(historyPath(reportDir, plan, files.history), onScanned);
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
  history.ids.freeIndex();
  return { events, operations: history, ledgers };
}

function asEvent(value: unknown): RunEvent {
  const line = value as RunEvent;
  if (typeof line?.kind !== 'string' || !Number.isFinite(line.atUs)) {
    throw new TypeError('it is not an event');
  }
  if (line.kind === 'fault' && !faultNames.includes(line.name)) {
    throw new TypeError('it names a fault that this version does not know');
  }
  return line;
}
