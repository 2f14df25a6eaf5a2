import { defaultFault, type HoldMode } from '../../model/fault.ts';
import { type FaultPlan, isAimed, leastFaults, stepOfNumber } from '../../model/fault-step.ts';
import { leftOutText } from '../../model/text/flag-advice.ts';
import { quantity } from '../../model/text/quantity.ts';
import { expandFaults, listFacts } from '../../topology/fault-list.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

/** What the report says about default failovers that were left out; null when none was. */
export function leftOutFailovers(
  run: Pick<RunIndex, 'plan' | 'topology' | 'events'>,
): string | null {
  const [event] = ofKind(run.events, 'left-out');
  return event ? leftOutText(event.done, event.planned) : droppedDefaults(run);
}

type Deletion = HoldMode | 'aimed';

/** The deletions of a default run that the plan's count or hold drops. The crash has its own note. */
function droppedDefaults({
  plan,
  topology,
  events,
}: Parameters<typeof leftOutFailovers>[0]): string | null {
  const { name, named, fromBase, steps = [], failovers, minutes = null, hold } = plan.faults;
  if (name !== defaultFault || named || fromBase || steps.length > 0) return null;
  const holdsOf = (faults: FaultPlan): readonly Deletion[] => {
    const list = expandFaults(
      { ...plan, faults: { ...faults, crash: false } },
      { ...listFacts(topology, events), hasSentinelPods: false, forcesElection: false },
    );
    return Array.from({ length: leastFaults(list) }, (_, at) => stepOfNumber(list, at + 1)).map(
      (step) => (isAimed(step) ? 'aimed' : step.hold),
    );
  };
  const usual = holdsOf({ ...plan.faults, failovers: null, minutes: null, hold: 'auto' });
  const own = holdsOf(plan.faults);
  const count = (holds: readonly Deletion[], mode: Deletion) =>
    holds.filter((one) => one === mode).length;
  const lacks = (mode: Deletion): number => count(usual, mode) - count(own, mode);
  // A campaign with a duration repeats its fault.
  const held = minutes !== null && hold === 'auto' ? 0 : lacks('auto');
  const dropped = [
    ...(lacks('aimed') > 0 ? ['the return during the election'] : []),
    ...(lacks('none') > 0
      ? ['the plain deletion, after which the master may return before a failover']
      : []),
    ...(held > 0 ? [`${quantity(held, 'deletion')} with a hold`] : []),
  ];
  const flags = [
    ...(failovers === null ? [] : [`--failovers ${failovers}`]),
    ...(minutes === null ? [] : [`--minutes ${minutes}`]),
    ...(hold === 'none' ? ['--hold none'] : []),
  ];
  return dropped.length > 0
    ? `${flags.join(' ')} drops from the default faults ${dropped.join(', and ')}`
    : null;
}
