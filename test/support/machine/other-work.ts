import { readdirSync, readFileSync } from 'node:fs';

/** The parent of the kernel's threads, which mostly work for the tests. */
const kthreadd = 2;

/**
 * Counts the CPU ticks of the programs that run on this machine now, before the tests start theirs.
 * @returns what tells their sum so far; always 0 without /proc
 */
export function countOtherWork(): () => number {
  const ticks = new Map<number, number>();
  const alive = new Set(pids().filter((pid) => pid !== process.pid));
  return () => {
    for (const pid of alive) {
      const used = ticksOfProgram(pid);
      if (used === null) alive.delete(pid);
      else ticks.set(pid, used);
    }
    return [...ticks.values()].reduce((sum, used) => sum + used, 0);
  };
}

function pids(): number[] {
  return process.platform === 'linux' ? readdirSync('/proc').map(Number).filter(Boolean) : [];
}

/** utime and stime of proc(5); null for a kernel thread or a process that has ended. */
function ticksOfProgram(pid: number): number | null {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    const at = (field: number) => Number(fields[field - 3]);
    return at(4) === kthreadd ? null : at(14) + at(15);
  } catch {
    return null;
  }
}
