import type { EventOf } from '../../checker/run-index.ts';
import { findFault, isGraceful, traitsOf } from '../../fault/catalogue.ts';
import type { RunEvent } from '../../model/event.ts';
import type { RaceRuleId } from '../../model/setting-rules.ts';

const startsRace: Readonly<Record<RaceRuleId, (fault: EventOf<'fault'>) => boolean>> = {
  // A client must reach the returned pod before the Sentinels demote it.
  'start-ignores-sentinels': ({ name }) => traitsOf(name).ends !== 'never',
  // A write, or the server's exit, must fall into the handover.
  'handover-without-pause': isGraceful,
  'handover-without-wait': isGraceful,
  // A new pod must start while the survivor is not ready.
  'discovery-hides-survivor': ({ traits }) => traits?.joint === true,
  // The master must go before its replica, and stay away until that one is unready.
  'rollout-deletes-unready-replicas': ({ name }) => findFault(name).rollsTo !== undefined,
};

/** Whether a fault hit a master in such a way that only timing decided whether this mistake showed. */
export function wasRaced(id: RaceRuleId, events: readonly RunEvent[]): boolean {
  return events.some(
    (event) =>
      event.kind === 'fault' &&
      event.targets.some(({ role }) => role === 'master') &&
      startsRace[id](event),
  );
}
