/** How well the run itself worked: its clocks, its load and its host. */
export type HarnessEvent = ClockEvent | BlindEvent | GeneratorEvent | HostEvent;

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

/** Nothing came from the observer between these times, µs since run start. */
interface BlindEvent {
  readonly kind: 'blind';
  readonly fromUs: number;
  readonly toUs: number;
}

/** How late the load generator was over the past second. */
export interface GeneratorEvent {
  readonly kind: 'generator';
  readonly scheduled: number;
  readonly started: number;
  readonly maxLagUs: number;
  readonly inFlight: number;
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
