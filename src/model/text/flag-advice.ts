/** Sentences that point to a flag. Some plans refuse or ignore a flag, and get other advice. */
import type { Plan } from '../plan.ts';
import { quantity } from './quantity.ts';

/** A rate that two cores carry for several runs, and that still times an outage well. */
const modestRate = 60;

/** The flags, with their values, that make this plan easier on a busy host. */
export function busyHostFlags({ setup, load, faults }: Plan): readonly string[] {
  // Only the shipped manifests have this field, and their single server ignores it.
  const timeoutMs = setup.topology === 'standalone' ? null : setup.nodeTimeoutMs;
  return [
    ...(load.rate > modestRate && !faults.assertOnly ? [`--rate ${modestRate}`] : []),
    ...(timeoutMs ? [`--node-timeout ${Math.ceil((2 * timeoutMs) / 1000)}s`] : []),
  ];
}

/** `more CPU or --rate 60`. */
export function busyHostAdvice(plan: Plan): string {
  return ['more CPU', ...busyHostFlags(plan)].join(' or ');
}

/** How this plan gets more faults. */
export function moreFaultsAdvice({ faults }: Pick<Plan, 'faults'>): string {
  if (faults.assertOnly) return 'test it with faults';
  if (faults.minutes != null) return 'raise --minutes';
  // The steps that a flag such as --beside makes are counted by --failovers.
  return faults.steps?.length
    ? 'raise --repetitions (or --failovers, if no plan file lists the steps)'
    : 'raise --failovers';
}

/** What a finding says when missing data may be no fault of the set-up. */
export const howToAllow = 'if this data may be lost, as in a cache, add --loss any';

export function leftOutText(done: number, planned: number): string {
  const left = planned - done;
  const [were, them] = left === 1 ? ['was', 'it'] : ['were', 'them'];
  return `${left} of the ${quantity(planned, 'default failover')} ${were} left out, because a check had failed and the set-up had not recovered; --keep-going runs ${them}`;
}
