import type { Fault, Hold } from '../fault/fault.ts';
import type { FaultEvent } from '../model/event/fault.ts';
import type { FaultTarget, Prediction } from '../model/fault.ts';
import type { FaultStep } from '../model/fault-step.ts';
import type { WorldState } from '../topology/state.ts';
import type { Timing } from '../topology/topology.ts';
import type { TopologyContext } from './context.ts';

/** A fault with its chosen targets. */
export interface AimedFault extends Pick<FaultEvent, 'dose' | 'traits'> {
  readonly id: string;
  /** Includes the traits that follow from the dose. */
  readonly fault: Fault;
  readonly step: FaultStep;
  readonly targets: readonly FaultTarget[];
  readonly predicted: Prediction | null;
}

/** A fault that was injected, with the holds that must be released. */
export interface InjectedFault extends AimedFault {
  /** The state in which the fault's targets were chosen. */
  readonly before: WorldState;
  readonly holds: readonly Hold[];
  /** Whether the victims are kept down until their holds are released. */
  readonly held: boolean;
  readonly timing: Timing;
  readonly injectedUs: number;
  /** When our part of the injection was done. */
  readonly doneUs: number;
  /** What identified each victim's process before the fault (incarnation.ts), by uid. */
  readonly runIds: ReadonlyMap<string, string>;
  /** Whether replicas were promoted and the holds released. Each is set only once. */
  readonly progress: { promoted: boolean; released: boolean };
}

/** Records a stage of a fault; `detail` is shown to the user. */
export function recordFault(
  { recorder }: Pick<TopologyContext, 'recorder'>,
  { id, fault, step, targets, predicted }: AimedFault,
  stage: FaultEvent['stage'],
  detail: string,
  more: Pick<FaultEvent, 'held' | 'return' | 'keptDownMs' | 'draws' | 'dose' | 'traits'> = {},
): void {
  recorder.record({
    kind: 'fault',
    faultId: id,
    name: fault.name,
    hold: step.hold,
    stage,
    targets,
    predicted,
    detail,
    ...more,
  });
}
