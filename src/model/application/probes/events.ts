/** `untried` is a failure of ours (the exec API, our pod), and never counts against the user. */
export type TryOutcome = 'ok' | 'failed' | 'timeout' | 'untried';

/** One try of a probe, on the run's clock. */
export interface ProbeTry {
  readonly startUs: number;
  readonly endUs: number;
  readonly outcome: TryOutcome;
  /** The user's pod that took the try. It is left out for an image, and where no pod was ready. */
  readonly pod?: string;
  /** The HTTP status of the answer. */
  readonly status?: number;
  /** Where a redirect leads, without its user part and query. */
  readonly location?: string;
  /**
   * Why it was no success, such as `status 503: ...` or `exit code 1: ...` with the end of the
   * output. It is left out when it is that of the pod's try before, and after many different ones.
   */
  readonly detail?: string;
}

export const isFailure = ({ outcome }: ProbeTry): boolean =>
  outcome === 'failed' || outcome === 'timeout';

/**
 * The tries of one probe that have ended since its last event, in order. Only tries in different pods
 * overlap. A try that the end of the run cuts short is not recorded.
 */
export interface ProbeTriesEvent {
  readonly kind: 'probe-tries';
  /** The name in `Plan.probes`. */
  readonly probe: string;
  readonly tries: readonly ProbeTry[];
  /** The pods that are tried from now on. It is recorded when they change. */
  readonly pods?: readonly string[];
  /** How many more pods are ready than a probe tries. */
  readonly podsLeftOut?: number;
}

type Answer = Pick<ProbeTry, 'status' | 'location'>;

/** 304 is the page's own answer to a conditional request. */
export function isRedirect({ status = 0 }: Answer): boolean {
  return status >= 300 && status < 400 && status !== 304;
}

export function answerText({ status, location }: Answer): string {
  return `status ${status}${location === undefined ? '' : ` (a redirect to ${location})`}`;
}
