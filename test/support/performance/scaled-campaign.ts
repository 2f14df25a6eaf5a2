import { closeSync, mkdirSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { RunEvent } from '../../../src/model/event.ts';
import { storedRun } from '../../unit/checker/stored/stored-run.ts';

/** A stored run takes so long, with what lies between two fail-overs, µs. */
const cycleUs = 44_000_000;
/** Said once in a run, at its end. */
const last: ReadonlySet<RunEvent['kind']> = new Set(['looks', 'counter-read']);

/**
 * Writes the report folder of a long campaign: a real run of two fail-overs `cycles` times over, each of its
 * requests `copies` times. What it costs to judge and to draw is a campaign's; its verdict is nobody's, because
 * the servers of each cycle begin anew.
 */
export function writeScaledCampaign(dir: string, cycles: number, copies: number): void {
  mkdirSync(dir, { recursive: true });
  const { report, events, operations } = storedRun('cluster');
  const end = events.findIndex(
    (event) => event.kind === 'phase' && (event.name === 'report' || event.name === 'dispose'),
  );
  const ledgers = new Map<string, string[]>();
  const eventsFile = openSync(join(dir, 'events.ndjson'), 'w');
  const historyFile = openSync(join(dir, 'history.ndjson'), 'w');
  for (let cycle = 0; cycle < cycles; cycle++) {
    const later = cycle * cycleUs;
    const isLast = cycle === cycles - 1;
    const told = events.filter(
      ({ kind }, place) =>
        kind !== 'ledger' &&
        (isLast || (place < end && !last.has(kind))) &&
        (cycle === 0 || kind !== 'initial'),
    );
    const lines = told.map((event) => {
      const fault =
        'faultId' in event && event.faultId
          ? { faultId: `f${2 * cycle + Number(event.faultId.slice(1))}` }
          : {};
      return `${JSON.stringify({ ...event, ...fault, atUs: event.atUs + later })}\n`;
    });
    writeSync(eventsFile, lines.join(''));
    const requests = operations.flatMap((operation, place) =>
      Array.from({ length: copies }, (_, copy) => {
        const id = `${cycle}.${place}.${copy}`;
        if (operation.outcome === 'ok') {
          const ledger = ledgers.get(operation.key) ?? [];
          ledger.push(id);
          ledgers.set(operation.key, ledger);
        }
        const { intendedUs, startUs, endUs } = operation;
        const times = {
          intendedUs: intendedUs + later,
          startUs: startUs + later,
          endUs: endUs + later,
        };
        return `${JSON.stringify({ ...operation, ...times, id })}\n`;
      }),
    );
    writeSync(historyFile, requests.join(''));
  }
  for (const event of events) {
    if (event.kind !== 'ledger') continue;
    const entries = ledgers.get(event.key) ?? [];
    const atUs = event.atUs + (cycles - 1) * cycleUs;
    writeSync(eventsFile, `${JSON.stringify({ ...event, entries, last: true, atUs })}\n`);
  }
  closeSync(eventsFile);
  closeSync(historyFile);
  writeFileSync(join(dir, 'report.json'), JSON.stringify({ ...report, evidence: [] }));
}
