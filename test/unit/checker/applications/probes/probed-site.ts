import { vi } from 'vitest';
import type { ProbePlan } from '../../../../../src/model/application/probes/probe.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { systemClock } from '../../../../../src/platform/clock.ts';
import { startTryLoop, type TryOnce } from '../../../../../src/run/applications/probes/try-loop.ts';
import { type ScriptedEvidence, type ScriptOptions, scriptRun } from '../../script.ts';

/** How a pod answers at this second: with a status, with a redirect to a path, or not at all. */
export type Site = (second: number, pod: string) => number | `/${string}` | 'hangs';

export interface SiteOptions extends Pick<ScriptOptions, 'name'> {
  readonly pods?: (second: number) => readonly string[];
  readonly everyMs?: number;
  readonly status?: number;
  /** The host stalls from the first of these seconds to the second. */
  readonly stall?: readonly [number, number];
}

export const podsOf = (count: number) => () =>
  Array.from({ length: count }, (_, index) => `web-${index}`);

/** Like `probedRun`, with a URL probe `web` whose tries the run's own loop makes on a fake clock. */
export async function probedSite(
  site: Site,
  { pods = podsOf(1), everyMs = 250, status, stall = [0, 0], ...options }: SiteOptions = {},
): Promise<ScriptedEvidence> {
  const request = { path: '/', method: 'GET', headers: {}, body: null, expect: null };
  const target = {
    kind: 'url',
    service: 'web',
    port: null,
    ...request,
    ...(status && { status }),
  } as const;
  const probe: ProbePlan = { name: 'web', timeoutMs: 2000, everyMs, outageBudgetMs: null, target };
  const isStalled = (second: number): boolean => second > stall[0] && second <= stall[1];
  const tryOnce: TryOnce = async (signal, pod = '') => {
    const second = Date.now() / 1000;
    const answer = site(second, pod);
    if (isStalled(second)) await systemClock.sleep(stall[1] * 1000 - Date.now(), signal);
    if (answer === 'hangs') {
      await systemClock.sleep(probe.timeoutMs, signal);
      return { outcome: 'timeout' };
    }
    if (typeof answer === 'string') return { outcome: 'ok', status: 302, location: answer };
    return { outcome: answer < 400 ? 'ok' : 'failed', status: answer, reason: `status ${answer}` };
  };
  const events: RunEvent[] = [];
  vi.useFakeTimers({ now: 6100 });
  try {
    const nowUs = (): number => Date.now() * 1000;
    const loop = startTryLoop(
      {
        clock: systemClock,
        signal: new AbortController().signal,
        folder: { write: () => {} },
        redact: (text) => text,
        recorder: { nowUs, record: (event) => void events.push({ ...event, atUs: nowUs() }) },
      },
      probe,
      { tryOnce, readyPods: async () => pods(Date.now() / 1000) },
    );
    await vi.advanceTimersByTimeAsync(13_800);
    loop.endBaseline();
    await vi.advanceTimersByTimeAsync(80_000);
    await loop.stop();
  } finally {
    vi.useRealTimers();
  }
  const withStall = (event: RunEvent): RunEvent =>
    event.kind === 'host' && isStalled(event.atUs / 1e6) ? { ...event, loopLagMs: 1000 } : event;
  return scriptRun({
    releasedMs: 45_000,
    backMs: 50_000,
    ...options,
    plan: (plan) => ({ ...plan, probes: [probe] }),
    events: (all) => [...all.map(withStall), ...events].sort((a, b) => a.atUs - b.atUs),
  });
}
