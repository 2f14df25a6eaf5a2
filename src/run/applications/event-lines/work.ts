import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import type { EventLine, LineEvent } from '../../../model/application/event-lines/protocol.ts';
import type { PendingFault } from '../watcher.ts';

/** When a workload printed one kind of event. */
interface Period {
  readonly firstUs: number;
  lastUs: number;
  /** The longest that it stated. */
  leaseMs: number;
}

interface Question extends PendingFault {
  readonly nowUs: number;
  /** When the fault before was healed. What has not worked since is still stuck. */
  readonly earlierHealedUs: number;
}

/** The longest lease that a run waits out. */
const maxLeaseMs = 60_000;

/** What the lines so far say about the work, for the run's waits. Verdicts do not use it. */
export class Work {
  readonly #workloads = new Map<string, Map<LineEvent, Period>>();
  /** When each pod last did a job. */
  readonly #lastDoneUs = new Map<string, number>();
  /** The jobs that are not done, with the times at which they were enqueued. */
  readonly #open = new Map<string, number>();
  /** A worker's log may be read before its producer's. */
  readonly #doneFirst = new Set<string>();
  /** The jobs that are not done, with the times at which they were last started. */
  readonly #started = new Map<string, number>();
  #longestJobUs = 0;

  add(workload: string, pod: string, { event, id, leaseMs = 0 }: EventLine, atUs: number): void {
    const periods = this.#workloads.get(workload) ?? new Map<LineEvent, Period>();
    this.#workloads.set(workload, periods);
    const period = periods.get(event) ?? { firstUs: atUs, lastUs: atUs, leaseMs };
    periods.set(event, period);
    period.lastUs = Math.max(period.lastUs, atUs);
    period.leaseMs = Math.max(period.leaseMs, leaseMs);
    if (event === 'done') this.#lastDoneUs.set(pod, Math.max(atUs, this.#lastDoneUs.get(pod) ?? 0));
    if (event === 'enqueued' && !this.#doneFirst.delete(id)) this.#open.set(copied(id), atUs);
    if (event === 'done' && !this.#open.delete(id)) this.#doneFirst.add(copied(id));
    if (event === 'started') this.#started.set(copied(id), atUs);
    if (event === 'done') {
      this.#longestJobUs = Math.max(this.#longestJobUs, atUs - (this.#started.get(id) ?? atUs));
      this.#started.delete(id);
    }
  }

  has(event: LineEvent): boolean {
    return [...this.#workloads.values()].some((periods) => periods.has(event));
  }

  /** Whether a workload has printed this event at two different times. */
  hasRepeated(event: LineEvent): boolean {
    return [...this.#workloads.values()].some((periods) => {
      const period = periods.get(event);
      return period !== undefined && period.lastUs > period.firstUs;
    });
  }

  /** Whether one of these pods did jobs only before this moment, while another has done one since. */
  hasIdlePod(pods: readonly string[], sinceUs: number): boolean {
    const timesUs = pods.flatMap((pod) => this.#lastDoneUs.get(pod) ?? []);
    return timesUs.some((us) => us <= sinceUs) && timesUs.some((us) => us > sinceUs);
  }

  hasOpenJobBefore(cutOffUs: number): boolean {
    for (const atUs of this.#open.values()) if (atUs < cutOffUs) return true;
    return false;
  }

  /** Whether such a job has been started, and has not yet taken clearly longer than any other. */
  hasRunningJobBefore(cutOffUs: number, nowUs: number): boolean {
    const sinceUs = nowUs - this.#longestJobUs - budgetSlackMs * 1000;
    return [...this.#started].some(
      ([id, atUs]) => atUs > sinceUs && (this.#open.get(id) ?? Infinity) < cutOffUs,
    );
  }

  /** The workloads that worked before the fault, and have neither worked again nor used up their budget. */
  standing(question: Question): readonly string[] {
    const { injectedUs, sinceUs, earlierHealedUs, nowUs, budgetMs, graceMs } = question;
    const hasJobs = this.#open.size > 0 || !this.has('enqueued');
    return [...this.#workloads].flatMap(([workload, periods]) => {
      const stands = ([event, { firstUs, lastUs, leaseMs }]: [LineEvent, Period]): boolean => {
        // `started` counts too, because a job that was fetched before can be done without Redis.
        const isWorker = event === 'started' || event === 'done';
        if (event === 'released' || (isWorker && !hasJobs)) return false;
        if (firstUs >= injectedUs || lastUs <= earlierHealedUs || lastUs > sinceUs) return false;
        // A lock whose release failed stays blocked for its lease.
        return nowUs < injectedUs + (budgetMs + graceMs + Math.min(leaseMs, maxLeaseMs)) * 1000;
      };
      return [...periods].some(stands) ? [workload] : [];
    });
  }
}

/** V8 keeps a whole log in memory for as long as a slice of it lives. */
export function copied(text: string): string {
  return Buffer.from(text).toString();
}
