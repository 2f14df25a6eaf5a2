/**
 * A shortcut for the first install: startup and readiness probes are also tried within their delay.
 * The real timers run beside these attempts and alone count failures, kill and start liveness.
 */
import type { Container, Pod, Probe } from '../store/pod-objects.ts';
import type { AttemptOutcome } from './probe-attempt.ts';

const earlyPeriodMs = 500;

/** A container that counts as started or ready, although its real timers have not said so yet. */
export interface Unconfirmed {
  readonly pod: string;
  /** When its delays are over, by `performance.now()`. */
  readonly dueMs: number;
}

/** What the containers of a node share. */
export interface EarlyProbes {
  isOn: boolean;
  readonly unconfirmed: Set<Unconfirmed>;
  /** A probe has passed before its delay was over. */
  onPass(): void;
}

interface EarlyOptions {
  readonly early?: EarlyProbes | undefined;
  readonly pod: Pod;
  readonly container: Container;
  readonly containerStartMs: number;
  attempt(probe: Probe, timeoutMs: number, signal: AbortSignal): Promise<AttemptOutcome>;
  onStarted(): void;
  onReady(ready: boolean): void;
}

/** How the real timers steer the early attempts of one container instance. */
interface EarlyAttempts {
  /** The container has started. */
  tryReadiness(): void;
  /** The real timers agree, or the container is ending. */
  end(): void;
  /** A real attempt has failed, so a kubelet would not have called the container ready. */
  revoke(): void;
}

export function startEarly(options: EarlyOptions): EarlyAttempts {
  const { early, containerStartMs } = options;
  const { startupProbe, readinessProbe } = options.container;
  const dueMs = (probe?: Probe) => containerStartMs + (probe?.initialDelaySeconds ?? 0) * 1000;
  const own = {
    pod: options.pod.metadata.name,
    dueMs: Math.max(dueMs(startupProbe), dueMs(readinessProbe)),
  };
  const ended = new AbortController();
  let triesReadiness = false;

  async function tryEarly(probe: Probe, untilMs: number, onPass: () => void): Promise<void> {
    const isAllowed = () => early?.isOn && !ended.signal.aborted && performance.now() < untilMs;
    for (let inRow = 0; isAllowed(); ) {
      const { ok } = await options.attempt(probe, (probe.timeoutSeconds || 1) * 1000, ended.signal);
      inRow = ok ? inRow + 1 : 0;
      if (inRow >= (probe.successThreshold || 1) && isAllowed()) {
        early?.unconfirmed.add(own);
        early?.onPass();
        return onPass();
      }
      await new Promise((resolve) => setTimeout(resolve, earlyPeriodMs));
    }
  }
  function tryReadiness(): void {
    if (triesReadiness) return;
    triesReadiness = true;
    if (readinessProbe) void tryEarly(readinessProbe, own.dueMs, () => options.onReady(true));
    else options.onReady(true);
  }
  function end(): void {
    ended.abort();
    early?.unconfirmed.delete(own);
  }

  if (startupProbe) {
    void tryEarly(startupProbe, dueMs(startupProbe), () => {
      options.onStarted();
      tryReadiness();
    });
  }
  return {
    tryReadiness,
    end,
    revoke() {
      if (!early?.unconfirmed.has(own)) return;
      options.onReady(false);
      end();
    },
  };
}
