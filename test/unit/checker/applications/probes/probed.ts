import type { ProbeTry, TryOutcome } from '../../../../../src/model/application/probes/events.ts';
import type { ProbePlan } from '../../../../../src/model/application/probes/probe.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { type ScriptedEvidence, type ScriptOptions, scriptRun } from '../../script.ts';

/** What a try that starts at this second does, and for how many seconds. Null: none is made. */
export type App = (second: number) => TryOutcome | readonly [TryOutcome, number] | null;

export interface ProbedOptions extends ScriptOptions {
  readonly probe?: Partial<ProbePlan>;
  readonly detail?: string;
}

export const outFor =
  (fromS: number, toS: number, outcome: ReturnType<App> = 'failed'): App =>
  (second) =>
    second >= fromS && second < toS ? outcome : 'ok';

/**
 * The scripted run with a probe `login`, tried from 6 s on. The fault comes at 20 s, Redis is
 * writable again after 7.5 s, the budget is 13 s, and the victim is released at 36 s.
 */
export function probedRun(app: App, options: ProbedOptions = {}): ScriptedEvidence {
  const probe: ProbePlan = {
    name: 'login',
    timeoutMs: 5000,
    everyMs: 1000,
    outageBudgetMs: null,
    target: { kind: 'exec', workload: 'deployment/web', container: null, command: 'check' },
    ...options.probe,
  };
  const events: RunEvent[] = [];
  let before: TryOutcome = 'ok';
  for (let startUs = 6_500_000; ;) {
    const result = app(startUs / 1e6);
    const [outcome, seconds] = typeof result === 'string' ? [result, 0.01] : (result ?? [null, 0]);
    const endUs = startUs + seconds * 1e6;
    if (endUs > (options.endMs ?? 100_000) * 1000) break;
    if (outcome !== null) {
      const isNew = outcome !== before && outcome !== 'ok' && outcome !== 'timeout';
      const detail = isNew && { detail: options.detail ?? 'exit code 1: no connection' };
      const one: ProbeTry = { startUs, endUs, outcome, ...detail };
      events.push({ atUs: endUs, kind: 'probe-tries', probe: probe.name, tries: [one] });
      before = outcome;
    }
    startUs = Math.max(endUs, startUs + probe.everyMs * 1000);
  }
  return scriptRun({
    releasedMs: 36_000,
    backMs: 42_000,
    ...options,
    plan: (plan) => ({ ...(options.plan?.(plan) ?? plan), probes: [probe] }),
    events: (all) => [...(options.events?.(all) ?? all), ...events].sort((a, b) => a.atUs - b.atUs),
  });
}
