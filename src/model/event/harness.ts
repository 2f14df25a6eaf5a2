/** How well the run itself worked: its clocks, its load and its host. */
export type HarnessEvent =
  | ClockEvent
  | BlindEvent
  | GeneratorEvent
  | GeneratorsEvent
  | GeneratorClockEvent
  | GeneratorLostEvent
  | HostEvent;

/** One echo that compares the observer's clock with ours. */
interface ClockEvent {
  readonly kind: 'clock';
  readonly offsetUs: number;
  readonly errorUs: number;
  /**
   * Changes when the observer restarts, because its clock may then start from another zero. Old
   * versions left it out.
   */
  readonly boot?: string;
}

/**
 * The observer was silent, restarted or dropped events between these times, µs since run start.
 * Old versions also recorded the pauses of its reader.
 */
interface BlindEvent {
  readonly kind: 'blind';
  readonly fromUs: number;
  readonly toUs: number;
}

/**
 * How late the load generator was over the past second. A generator pod's sample counts its own
 * slots, and `atUs` is when the pod took it, converted like the times of its operations.
 */
export interface GeneratorEvent {
  readonly kind: 'generator';
  /** The index of the generator pod; left out when the run sends the load itself. */
  readonly generator?: number;
  readonly scheduled: number;
  readonly started: number;
  readonly maxLagUs: number;
  readonly inFlight: number;
}

/** The load comes from pods: pod i sends slots i, i + count, … Recorded before the first slot. */
interface GeneratorsEvent {
  readonly kind: 'generators';
  readonly count: number;
  /** The open requests at which one pod makes its next one wait. */
  readonly maxInFlight: number;
}

/**
 * A generator pod's clock compared with ours: our time = its time + `offsetUs`. Recorded before its
 * first slot, every few seconds, and after its last operation, so that a step shows.
 */
interface GeneratorClockEvent {
  readonly kind: 'generator-clock';
  readonly generator: number;
  readonly offsetUs: number;
  readonly errorUs: number;
}

/**
 * The run gave up a generator pod; recorded once, at that moment. Its slots without a report are in
 * the history as `notReported`. The run stops the pod before it reads the final state.
 */
interface GeneratorLostEvent {
  readonly kind: 'generator-lost';
  readonly generator: number;
  /** What the run saw, as a clause: `its pod was deleted`. */
  readonly reason: string;
}

/**
 * The host during the past second: the share of time in which processes waited for a CPU (PSI), the
 * share that the hypervisor took, and the delay of our event loop.
 */
export interface HostEvent {
  readonly kind: 'host';
  readonly cpuPressure: number | null;
  readonly steal: number | null;
  readonly loopLagMs: number;
  /**
   * The share of the time in which our own process was ready to run and waited for a CPU; null when
   * the kernel does not count it. Old versions left it out.
   */
  readonly runDelay?: number | null;
}
