import { holdAfterPromotionMs } from '../expectations/hold-after-promotion.ts';
import { type Dose, type DoseTraits, parseStrength } from '../model/dose.ts';
import type { FaultStep } from '../model/fault-step.ts';
import type { Timing } from '../topology/topology.ts';
import type { Fault, Injection } from './fault.ts';
import { halfTimeoutMs } from './node/disturb.ts';

/** The traits of a dose that must cause no failover, no restart and no lost write. */
export const tolerated = { tolerated: true, takeover: 'none', losses: 'none' } as const;

/** The traits of a dose after which a failover is as right as none. */
export const eitherOutcome = { takeover: 'free', losses: 'paused' } as const;

/** The traits of a fault under which no write needs to be served. */
export const untilHealed = { refusesWrites: true, budgetsFromHealing: true } as const;

/** What differs from `eitherOutcome` for a master that is blocked for the whole duration. */
export function stallTraits({ durationMs }: Dose, timing: Timing): Partial<DoseTraits> {
  const survivesMs = halfTimeoutMs(timing);
  return {
    survivesMs,
    ...(timing.promotion === null && { losses: 'none' }),
    ...(durationMs <= survivesMs && tolerated),
  };
}

/** As long as a promotion would take. A shorter hold would prove nothing about the other servers. */
export function usualHoldMs(step: FaultStep, { promotion, silenceMs }: Timing): number {
  return Math.max(promotion?.highMs ?? 0, 2 * silenceMs, holdAfterPromotionMs(step, silenceMs));
}

/** A step's dose with its defaults filled in, and the traits that follow; empty without `dosing`. */
export function resolveDose(
  fault: Fault,
  step: FaultStep,
  timing: Timing,
): { readonly dose?: Dose; readonly traits?: DoseTraits } {
  const { dosing, lastsMs, losses, takeover, refusesWrites } = fault;
  if (!dosing) return {};
  const heldMs = Math.max(
    dosing.durationMs?.(timing) ?? usualHoldMs(step, timing),
    step.awayMs ?? 0,
  );
  const ownMs = step.hold === 'none' && lastsMs ? lastsMs(timing) : heldMs;
  const range = dosing.strength;
  const dose = {
    durationMs: step.durationMs ?? Math.min(ownMs, dosing.maxDurationMs ?? ownMs),
    ...(range && {
      strength: parseStrength(step.strength ?? '', range.unit) ?? range.byDefault(timing),
    }),
  };
  return { dose, traits: { losses, takeover, refusesWrites, ...dosing.traits?.(dose, timing) } };
}

/** The dose of a fault with `dosing`. Its strength is 0 if it has none. */
export function doseOf({ dose }: Pick<Injection, 'dose'>): Required<Dose> {
  if (!dose) throw new Error('the fault has no dosing');
  return { strength: 0, ...dose };
}
