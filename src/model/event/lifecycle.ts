import type { TopologyName } from '../plan.ts';
import type { Place } from '../verdict/fix.ts';
import type { StartSymptom } from '../verdict/symptom.ts';
import type { Violation } from '../verdict/violation.ts';

/** How the run itself went, and what ended it. */
export type LifecycleEvent =
  | PhaseEvent
  | TopologyEvent
  | FormedEvent
  | NoteEvent
  | UncountableEvent
  | OutsideMasterEvent
  | PodsStoppedEvent
  | BrokenEvent
  | RefusedStartEvent
  | GaveUpEvent
  | LeftOutEvent
  | InfrastructureEvent
  | LeftoverEvent;

export type PhaseName =
  | 'provision'
  | 'steps'
  | 'deploy'
  | 'ready'
  | 'connect'
  | 'form'
  | 'settle'
  | 'page'
  | 'fill'
  | 'load-before'
  | 'snapshot'
  | 'inject'
  | 'observe'
  | 'heal'
  | 'recover'
  | 'load-after'
  | 'window'
  | 'verify'
  | 'drain'
  | 'audit'
  | 'report'
  | 'dispose';

interface PhaseEvent {
  readonly kind: 'phase';
  readonly name: PhaseName;
  readonly edge: 'begin' | 'end';
  readonly faultId?: string;
}

/** What the servers are according to themselves, when the plan does not say it. */
interface TopologyEvent {
  readonly kind: 'topology';
  readonly name: TopologyName;
}

/** The set-up has formed: by whom, and how. */
interface FormedEvent {
  readonly kind: 'formed';
  readonly ok: boolean;
  readonly by: 'tool' | 'self' | 'already';
  /** Set when no node met another and forming was left to an operator: its resource, `KIND/NAME`. */
  readonly owner?: string;
  readonly detail: string;
  /** Set unless `ok`. */
  readonly failure?: SetupFailure;
}

/** Why the run gave up on a set-up. For old reports, stored/migrate.ts derives it from the message. */
export interface SetupFailure {
  /** A `deadline` passed, in the run or in a pod. A slow machine causes that too, but no `defect`. */
  readonly kind: 'deadline' | 'defect';
  readonly symptoms: readonly StartSymptom[];
}

/** A note for the user that is kept with the evidence. */
interface NoteEvent {
  readonly kind: 'note';
  readonly text: string;
}

/** A deployed server or Sentinel was connected to a master outside the test cluster. */
interface OutsideMasterEvent {
  readonly kind: 'outside-master';
  readonly address: string;
  readonly message: string;
}

/** How the run stopped its pods because the tested master was outside. */
interface PodsStoppedEvent {
  readonly kind: 'pods-stopped';
  readonly message: string;
}

/** No page with a counter ever appeared, so the run ended as inconclusive before any fault. */
interface UncountableEvent {
  readonly kind: 'uncountable';
  readonly message: string;
}

/**
 * The set-up did not become ready, form or settle by its deadline, so the run could not go on. This
 * is a finding (`topology-formed`) and not an error.
 */
interface BrokenEvent {
  readonly kind: 'broken';
  readonly failure?: SetupFailure;
  readonly message: string;
  /** The last violations; left out when the run gave up for another reason, and by old versions. */
  readonly wrong?: readonly Violation[];
  /** Left out when the servers or no single workload are to blame, and by old versions. */
  readonly workload?: BlockingWorkload;
}

/** Two instances of a container in a row exited with the same refusal (rules/never-starts.ts). */
export interface RefusedStartEvent {
  readonly kind: 'refused-start';
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
  /** The container's restarts before the second of them. */
  readonly restarts: number;
  /** `refuses the directive x` */
  readonly reason: string;
}

/** The wait for a recovery ended before its deadline, because this container can never start. */
interface GaveUpEvent extends Pick<RefusedStartEvent, 'pod' | 'container' | 'reason'> {
  readonly kind: 'gave-up';
}

/** The default failovers after the first `done` were left out, because the set-up stayed broken. */
interface LeftOutEvent {
  readonly kind: 'left-out';
  readonly done: number;
  readonly planned: number;
}

/** A workload without a server whose pods did not start. */
export interface BlockingWorkload {
  /** `Deployment shop` */
  readonly name: string;
  readonly place: Place;
  /** False when `--only-redis` would leave it out. */
  readonly isNeeded: boolean;
}

/** The cluster, an image, the disk or the tool itself ended the run, so the verdict is `error`. */
interface InfrastructureEvent {
  readonly kind: 'infrastructure';
  readonly message: string;
}

/**
 * Something that the run had created could not be removed. The run cannot pass then, but a failure
 * is not hidden either.
 */
interface LeftoverEvent {
  readonly kind: 'leftover';
  readonly message: string;
}
