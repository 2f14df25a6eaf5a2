import { readFileSync } from 'node:fs';
import { openRunQueue } from './run-queue.ts';

/** How busy the host was during the past interval. */
interface HostLoad {
  /**
   * The share of time in which some process waited for a CPU (PSI `some`); null when the kernel has
   * no PSI.
   */
  readonly cpuPressure: number | null;
  /** The share of all CPU time that the hypervisor took; null when this is not Linux. */
  readonly steal: number | null;
  /** The longest delay of our own event loop, ms. */
  readonly loopLagMs: number;
  /**
   * The share of time in which our own process waited for a CPU; null when the kernel does not
   * count it.
   */
  readonly runDelay: number | null;
}

/** Each tick wakes the process. A delay may seem shorter by up to this much. */
const tickMs = 25;

/** Each sample describes the time since the previous one. */
export function openHostLoad(): { sample(): HostLoad; close(): void } {
  // `monitorEventLoopDelay` loses a delay that is still running when its histogram is reset.
  let tickedMs = performance.now();
  let lagMs = 0;
  const tick = (): void => {
    const nowMs = performance.now();
    lagMs = Math.max(lagMs, nowMs - tickedMs - tickMs);
    tickedMs = nowMs;
  };
  const ticker = setInterval(tick, tickMs).unref();
  const runDelay = openRunQueue();
  let before = read();
  return {
    sample() {
      tick();
      const now = read();
      const spentUs = (now.atMs - before.atMs) * 1000;
      const jiffies = now.totalJiffies - before.totalJiffies;
      const load: HostLoad = {
        cpuPressure:
          now.pressureUs === null || before.pressureUs === null || spentUs <= 0
            ? null
            : Math.min(1, (now.pressureUs - before.pressureUs) / spentUs),
        steal: jiffies > 0 ? (now.stealJiffies - before.stealJiffies) / jiffies : null,
        loopLagMs: Math.round(lagMs),
        runDelay: runDelay(),
      };
      lagMs = 0;
      before = now;
      return load;
    },
    close: () => clearInterval(ticker),
  };
}

function read() {
  const cpu = firstLine('/proc/stat').split(/\s+/).slice(1).map(Number);
  const pressure = /total=(\d+)/.exec(firstLine('/proc/pressure/cpu'));
  return {
    atMs: performance.now(),
    pressureUs: pressure ? Number(pressure[1]) : null,
    stealJiffies: cpu[7] ?? 0,
    totalJiffies: cpu.reduce((sum, value) => sum + value, 0),
  };
}

function firstLine(path: string): string {
  try {
    return readFileSync(path, 'utf8').split('\n')[0] ?? '';
  } catch {
    return '';
  }
}
