import { findFault } from '../../fault/catalogue.ts';
import { UnsuitableFaultError } from '../../model/errors.ts';
import { stepsOf } from '../../model/fault-step.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import type { Capability, DiskOptions } from '../../provider/provider.ts';
import { needsDisks } from '../../source/target/fault-fit.ts';

const gibibyte = 2 ** 30;

/**
 * A disk may hold a snapshot, an append-only file that has doubled, and the temporary successor of
 * each. Unused space costs nothing, so the rest is margin.
 */
const copiesOfData = 8;

/** The disks that the plan's faults need; null when the claims stay as they are. */
export function disksOf(plan: Plan): DiskOptions | null {
  const needs = stepsOf(plan.faults).flatMap(({ fault, hold }) => findFault(fault).needs(hold));
  if (!needsDisks(needs)) return null;
  const dataGibibytes = Math.ceil((copiesOfData * (plan.load.dataBytes ?? 0)) / gibibyte);
  return { sizeBytes: (1 + dataGibibytes) * gibibyte, losesPower: needs.includes('disk-power') };
}

/** Why this machine cannot make the disks or devices for a fault with these needs; null when it can. */
async function diskObstacle(
  needs: readonly Capability[],
  provider: ProviderName,
  signal: AbortSignal,
): Promise<string | null> {
  if (provider === 'embedded' && needs.includes('packet-delay')) {
    const { probeDelay } = await import('../../provider/embedded/delay-probe.ts');
    const lack = await probeDelay(signal);
    return lack && `the embedded provider cannot delay packets here: ${lack}; try --provider kind`;
  }
  if (!needsDisks(needs) || provider !== 'embedded') return null;
  const { probeDisks } = await import('../../provider/embedded/disk-probe.ts');
  const lack = await probeDisks(needs.includes('disk-power'), signal);
  return lack && `the embedded provider cannot make its disks here: ${lack}; try --provider kind`;
}

/** @throws UnsuitableFaultError naming the fault and what the machine lacks */
export async function refuseMissingDisks(
  plan: Plan,
  provider: ProviderName,
  signal: AbortSignal,
): Promise<void> {
  const holds = new Map(stepsOf(plan.faults).map(({ fault, hold }) => [fault, hold]));
  for (const [fault, hold] of holds) {
    const lack = await diskObstacle(findFault(fault).needs(hold), provider, signal);
    if (lack !== null) throw new UnsuitableFaultError(`fault ${fault}: ${lack}`);
  }
}
