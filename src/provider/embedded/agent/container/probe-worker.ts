import type { Probe } from '../store/pod-objects.ts';
import type { AttemptOutcome } from './probe-attempt.ts';

interface ProbeWorkerOptions {
  readonly probe: Probe;
  /** When the container started, by `performance.now()`. The probe's delay counts from then. */
  readonly containerStartMs: number;
  readonly attempt: (timeoutMs: number, signal: AbortSignal) => Promise<AttemptOutcome>;
  /** Called with the probe's first result and whenever it changes. */
  readonly onResult: (ok: boolean, message: string) => void;
  readonly onFailure: (message: string) => void;
  /**
   * Probes early and often until the first success. Harmless where the result starts as "not yet"
   * (readiness, startup), because extra failures are not counted.
   */
  readonly eager: boolean;
}

/** When an eager probe makes its extra attempts, ms after its delay. */
const eagerMs = [25, 60, 120, 220, 350, 500, 700];
/** The kubelet notices a started container when it next lists them, up to 1 s later. */
const relistMs = 1000;

/**
 * Runs one probe until it is stopped. The result changes after `successThreshold` or
 * `failureThreshold` equal attempts in a row (pkg/kubelet/prober/worker.go).
 */
export function startProbe(options: ProbeWorkerOptions): () => void {
  const { probe } = options;
  const startMs = performance.now();
  // A postStart hook or a startup probe may have used up some or all of the delay.
  const dueMs = options.containerStartMs + (probe.initialDelaySeconds ?? 0) * 1000;
  const delayMs = Math.max(0, dueMs - startMs);
  // Kubernetes takes 0 for the default.
  const periodMs = (probe.periodSeconds || 10) * 1000;
  const timeoutMs = (probe.timeoutSeconds || 1) * 1000;
  const successes = probe.successThreshold || 1;
  const failures = probe.failureThreshold || 3;
  const stop = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  let wake = () => {};
  let result: boolean | null = null;
  let last: boolean | null = null;
  let inRow = 0;

  const look = async (counted: boolean) => {
    const outcome = await options.attempt(timeoutMs, stop.signal);
    if (stop.signal.aborted) return;
    if (!outcome.ok) {
      if (!counted) return;
      options.onFailure(outcome.message);
    }
    inRow = last === outcome.ok ? inRow + 1 : 1;
    last = outcome.ok;
    if (inRow < (outcome.ok ? successes : failures) || result === outcome.ok) return;
    result = outcome.ok;
    options.onResult(outcome.ok, outcome.message);
  };
  const wait = (ms: number) =>
    new Promise<void>((resolve) => {
      wake = resolve;
      timer = setTimeout(resolve, ms);
    });

  const run = async () => {
    const firstCountedMs = Math.max(delayMs, Math.min(periodMs, relistMs));
    if (options.eager && successes <= 1) {
      for (const at of eagerMs) {
        if (delayMs + at >= firstCountedMs + relistMs || result === true) break;
        await wait(Math.max(0, startMs + delayMs + at - performance.now()));
        if (stop.signal.aborted) return;
        await look(false);
      }
    }
    for (let next = firstCountedMs; !stop.signal.aborted; next += periodMs) {
      const left = startMs + next - performance.now();
      if (left <= -periodMs) continue; // a slow attempt ate this turn, as a ticker drops it
      await wait(Math.max(0, left));
      if (!stop.signal.aborted) await look(true);
    }
  };
  void run();
  return () => {
    stop.abort();
    clearTimeout(timer);
    wake();
  };
}
