import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { SnapshotEvent } from '../model/event/fault.ts';
import type { RunEvent } from '../model/event.ts';
import { diskFacts, diskFile, nothingOnDisk } from './disk-facts.ts';

/** The events, corrected by the files under nodes/, and where the two differ. */
interface Reconciled {
  readonly events: readonly RunEvent[];
  /** One line for each difference. */
  readonly mismatches: readonly string[];
}

/**
 * Compares what the events say of each pod's nodes.conf with the stored file. Where they differ
 * both are judged, so that neither can hide what the other shows. A file that the run wrote and
 * that is now missing counts as not seen.
 */
export function withStoredDisk(
  reportDir: string,
  events: readonly RunEvent[],
  written: ReadonlySet<string>,
): Reconciled {
  const mismatches: string[] = [];
  const reconciled = events.flatMap((event): readonly RunEvent[] => {
    if (event.kind !== 'snapshot') return [event];
    const file = diskFile(event);
    const text = readOrNull(join(reportDir, file));
    if (text === null) {
      if (!written.has(file)) return [event];
      mismatches.push(`${file} is gone, and with it what ${event.pod} had on disk`);
      return [{ ...event, ...nothingOnDisk, error: `${file} is gone` }];
    }
    const facts = diskFacts(text);
    if (same(event, facts)) return [event];
    mismatches.push(
      `${file} and events.ndjson differ: own address ${facts.diskMyselfIp ?? 'none'} and ${event.diskMyselfIp ?? 'none'}, ${facts.diskNodes.length} and ${event.diskNodes.length} nodes; both are judged`,
    );
    return [event, { ...event, ...facts }];
  });
  return { events: reconciled, mismatches };
}

function same(event: SnapshotEvent, facts: Pick<SnapshotEvent, 'diskMyselfIp' | 'diskNodes'>) {
  const { diskMyselfIp, diskNodes } = event;
  return JSON.stringify({ diskMyselfIp, diskNodes }) === JSON.stringify(facts);
}

function readOrNull(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return null;
  }
}
