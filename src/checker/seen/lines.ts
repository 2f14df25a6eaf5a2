/** The timed lines of a failure. They come from the evidence alone, and name no cause. */
import { quantity } from '../../model/text/quantity.ts';
import type { MasterPeriod } from '../availability/master-periods.ts';
import { namesText } from '../diagnostics/describe.ts';
import type { IndexedFault } from '../run-index.ts';
import { isFromFiles, type Loss } from './loss.ts';

export interface TimedLine {
  readonly atUs: number;
  readonly text: string;
  /** Log lines that belong to the event. */
  readonly quotes?: readonly string[];
}

function sinceText(atUs: number, fault: IndexedFault | null): string {
  const seconds = (atUs - (fault?.beginUs ?? 0)) / 1e6;
  return `${seconds < 0 ? '' : '+'}${seconds.toFixed(1)}s`;
}

export function faultLine({ name, targets, beginUs }: IndexedFault): TimedLine {
  const pods = namesText([...new Set(targets.map(({ pod }) => pod))]);
  return { atUs: beginUs, text: `fault: ${name}${pods && ` of ${pods}`}` };
}

const timeWidth = 8;

/** Times count from the fault, or without one from the start of the run. */
export function seenLines(fault: IndexedFault | null, lines: readonly TimedLine[]): string[] {
  const first = fault ? faultLine(fault) : { atUs: 0, text: 'the run started' };
  return [first, ...lines]
    .filter(({ atUs }) => Number.isFinite(atUs))
    .sort((a, b) => a.atUs - b.atUs)
    .flatMap(({ atUs, text, quotes = [] }) => [
      `${sinceText(atUs, fault).padEnd(timeWidth - 1)} ${text}`,
      ...quotes.map((quote) => `${' '.repeat(timeWidth)}| ${quote}`),
    ]);
}

function roleText({ server, followed }: MasterPeriod): string {
  return `${server.pod} ${followed ? 'was promoted' : 'started as a master'}`;
}

export function lossLines(loss: Loss): string[] {
  const { writer, successor, survivors, fault, count, firstUs, lastUs } = loss;
  const { pod, stopUs } = writer.server;
  const writes =
    count === null
      ? 'had acknowledged writes that were lost'
      : `acknowledged ${quantity(count, 'lost write')}, until ${sinceText(lastUs, fault)}`;
  const lines: TimedLine[] = [
    // A client may reach a new master before the observer does.
    { atUs: Math.min(writer.fromUs, firstUs), text: roleText(writer) },
    { atUs: firstUs, text: `${pod} ${writes}` },
    writer.demotedUs < stopUs
      ? { atUs: writer.demotedUs, text: `${pod} became a replica, and discarded those writes` }
      : { atUs: stopUs, text: `${pod} stopped` },
  ];
  if (!successor) return seenLines(fault, lines);
  const { fromUs, followed } = successor;
  const unsynced = followed && isFromFiles(loss) ? ' before it had synced' : '';
  lines.push({ atUs: fromUs, text: roleText(successor) + unsynced });
  const copies = (isFromFiles(loss) ? survivors : []).flatMap(({ pod, syncsUs }) => {
    const atUs = syncsUs.find((us) => us >= fromUs && us <= fault.endUs);
    return atUs === undefined ? [] : { pod, atUs };
  });
  lines.push({
    atUs: Math.max(...copies.map(({ atUs }) => atUs)),
    text: `${namesText(copies.map((one) => one.pod))} copied that data set`,
  });
  return seenLines(fault, lines);
}
