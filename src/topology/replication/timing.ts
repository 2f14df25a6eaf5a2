import type { RunEvent } from '../../model/event.ts';
import type { NodeView } from '../../model/view.ts';
import type { WorldState } from '../state.ts';
import type { Settings, Timing } from '../topology.ts';

/** Sentinel's defaults (sentinel.c: SENTINEL_DEFAULT_DOWN_AFTER, SENTINEL_DEFAULT_FAILOVER_TIMEOUT). */
export const sentinelDefaults: Settings = {
  silenceMs: 30_000,
  failoverTimeoutMs: 180_000,
  known: false,
};

/**
 * A single server has no failure detection, so this only has to be long enough for a meaningful
 * observation.
 */
export const singleDefaults: Settings = { silenceMs: 5000, known: true };

/** How long a change of roles may take before it counts as permanent, ms. */
const minRecoveryMs = 60_000;

/**
 * The waits when Sentinels fail over, from the slowest of their settings. A promotion comes
 * down-after-milliseconds after the last PONG, which may be 1 s older than the exit, plus 0.1 s for
 * the quorum and 0.3 s for the election; it may be 1 s more when the Sentinel's own timer was late
 * (docs/reference/sentinel.md, measured at 2, 5 and 30 s). A failed election is repeated after twice
 * the failover timeout (sentinel.c, sentinelStartFailoverIfNeeded).
 */
export function sentinelTiming(settings: Settings): Timing {
  const { silenceMs, spreadMs, failoverTimeoutMs = 180_000 } = settings;
  const highMs = silenceMs + 2000;
  const failedElectionMs = 2 * failoverTimeoutMs;
  const leastHoldMs = highMs + failedElectionMs;
  return {
    silenceMs,
    promotion: { lowMs: Math.max(0, silenceMs - 1000), highMs },
    ...(spreadMs === undefined ? {} : { spreadMs }),
    failedElectionMs,
    leastHoldMs,
    recoveryMs: Math.max(minRecoveryMs, silenceMs + 30_000),
    stableMs: Math.max(10_000, 2 * silenceMs),
  };
}

/**
 * The timing without automatic failover: how long the server is held down, and how long it must
 * stay healthy afterwards.
 */
export function singleTiming({ silenceMs }: Settings): Timing {
  return {
    silenceMs,
    promotion: null,
    failedElectionMs: 0,
    leastHoldMs: silenceMs,
    recoveryMs: minRecoveryMs,
    stableMs: 2 * silenceMs,
  };
}

/**
 * The settings that the Sentinels reported before the first fault, the slowest value of each; null
 * when none reported any. The last report of each Sentinel counts, because one that was just sent
 * SENTINEL MONITOR has the defaults for a moment.
 */
export function sentinelSettings(events: readonly RunEvent[], world: WorldState): Settings | null {
  const last = new Map<string, NodeView>(world.sentinels);
  let hasReport = false;
  for (const event of events) {
    if (event.kind === 'fault' && hasReport) break;
    if (event.kind === 'view' && event.view.sentinel?.masters.length) {
      last.set(event.view.uid, event.view);
      hasReport = true;
    }
  }
  const masters = [...last.values()].flatMap(({ sentinel }) => sentinel?.masters ?? []);
  if (masters.length === 0) return null;
  const downAfterValues = masters.map(({ downAfterMs }) => downAfterMs);
  const silenceMs = Math.max(...downAfterValues);
  const spreadMs = silenceMs - Math.min(...downAfterValues);
  return {
    silenceMs,
    ...(spreadMs > 0 ? { spreadMs } : {}),
    failoverTimeoutMs: Math.max(...masters.map(({ failoverTimeoutMs }) => failoverTimeoutMs)),
    known: true,
  };
}
