import type { FaultRecord } from '../../model/fault.ts';
import { masteredShard, silentFromMs } from '../../model/fault.ts';
import { html, type Markup, nothing } from './markup.ts';

/** The time to full recovery, ms after the loss of the target. */
export function recoveryMs({ timeline }: FaultRecord): number {
  const fromMs = silentFromMs(timeline) ?? 0;
  return Math.max(0, (timeline.firstOkMs ?? 0) - fromMs, (timeline.redundantMs ?? 0) - fromMs);
}

/**
 * One fault as a bar, with one scale for all faults: red while no write survived, grey while a
 * replica was missing. A fault that clients did not notice has no red at all. With `staysDegraded`
 * a replica was missing to the end. The numbers are next to it.
 */
export function recoveryBar(fault: FaultRecord, longestMs: number, staysDegraded = false): Markup {
  const { firstOkMs } = fault.timeline;
  const gap = masteredShard(fault.target) === null ? undefined : fault.survivingGap;
  const lastAckMs = gap
    ? Math.min(gap.fromMs, fault.timeline.lastAckMs ?? Infinity)
    : fault.timeline.lastAckMs;
  const fromMs = silentFromMs(fault.timeline);
  if (fromMs === null) return nothing;
  const percent = (ms: number) => Math.min(100, Math.max(0, (100 * ms) / longestMs));
  const lost = fault.mode === 'unrecovered';
  const silentFrom = lastAckMs === null ? 0 : percent(lastAckMs - fromMs);
  const silentTo = firstOkMs === null ? (lost ? 100 : 0) : percent(firstOkMs - fromMs);
  const parts: readonly (readonly [string, number])[] = [
    ['', silentTo > silentFrom ? silentFrom : 0],
    ['silent', Math.max(0, silentTo - silentFrom)],
    ['short', Math.max(0, (staysDegraded ? 100 : percent(recoveryMs(fault))) - silentTo)],
  ];
  const drawn = parts
    .filter(([, width]) => width > 0)
    .map(([name, width]) => html`<i class="${name}" style="width:${width.toFixed(1)}%"></i>`);
  return html`<span aria-hidden="true">${drawn}</span>`;
}
