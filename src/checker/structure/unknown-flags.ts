import type { CheckExemption } from '../../model/verdict/exemption.ts';
import { unknownFlagsIn } from '../../topology/state.ts';
import { type RunIndex, worldAt } from '../run-index.ts';

/** The flags of a newer release, which may or may not say that a node is in trouble. */
export function unjudgedFlags({ events, faults, endUs }: RunIndex): readonly CheckExemption[] {
  const worlds = [...faults.map(({ after }) => after), worldAt(events, endUs)];
  return [...new Set(worlds.flatMap(unknownFlagsIn))].map((flag) => ({
    type: 'unknown-flag',
    check: 'topology-converged',
    subject: { kind: 'data', name: `the flag ${flag}` },
    reason: 'no version that this tool knows has that flag',
  }));
}
