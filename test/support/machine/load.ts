import { readFileSync } from 'node:fs';

/** What the kernel has counted since the machine started; null where it does not say. */
export interface Counted {
  readonly atMs: number;
  /** Microseconds in which some task waited for a processor (PSI). */
  readonly stalledUs: number | null;
  /** Ticks of all processors, and those that nobody used. */
  readonly ticks: { readonly all: number; readonly idle: number } | null;
  /** Ticks of programs that are not the tests'. */
  readonly otherTicks: number;
}

/** How busy the machine was between two looks, as shares of the time. */
export interface Load {
  readonly pressure: number | null;
  readonly idle: number | null;
  readonly otherWork: number;
}

export function countNow(otherTicks = 0): Counted {
  const total = /^some .*total=(\d+)/m.exec(read('/proc/pressure/cpu'))?.[1];
  return {
    atMs: performance.now(),
    stalledUs: total === undefined ? null : Number(total),
    ticks: ticksOf(read('/proc/stat')),
    otherTicks,
  };
}

/** Of the text of /proc/stat (proc(5): user, nice, system, idle, iowait, irq, softirq, steal). */
export function ticksOf(stat: string): Counted['ticks'] {
  const fields = /^cpu +([\d ]+)$/m.exec(stat)?.[1]?.split(' ').map(Number).slice(0, 8);
  if (fields === undefined) return null;
  const [, , , idle = 0, waiting = 0] = fields;
  return { all: fields.reduce((sum, ticks) => sum + ticks, 0), idle: idle + waiting };
}

export function loadBetween(first: Counted | undefined, last: Counted | undefined): Load {
  if (first === undefined || last === undefined || last.atMs <= first.atMs)
    return { pressure: null, idle: null, otherWork: 0 };
  const stalled =
    first.stalledUs === null || last.stalledUs === null ? null : last.stalledUs - first.stalledUs;
  const ticks = first.ticks && last.ticks ? last.ticks.all - first.ticks.all : 0;
  return {
    pressure: stalled === null ? null : Math.min(1, stalled / 1000 / (last.atMs - first.atMs)),
    idle: ticks > 0 ? ((last.ticks?.idle ?? 0) - (first.ticks?.idle ?? 0)) / ticks : null,
    otherWork: ticks > 0 ? (last.otherTicks - first.otherTicks) / ticks : 0,
  };
}

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
