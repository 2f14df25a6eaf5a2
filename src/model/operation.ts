/**
 * The outcome of a request.
 * - `ok`: acknowledged; the write was applied.
 * - `rejected`: certainly not applied (refused, MOVED, CLUSTERDOWN, READONLY, LOADING, NOAUTH…).
 * - `indeterminate`: it may have been applied or not (timeout, reset, EOF, a 5xx without a class).
 */
export type Outcome = 'ok' | 'rejected' | 'indeterminate';

export const outcomes: readonly Outcome[] = ['ok', 'rejected', 'indeterminate'];

/** One request of the load, as it appears in history.ndjson. Times are µs since run start. */
export interface Operation {
  /** Unique in the run, at most 16 bytes. It is also the request's entry in the key's ledger. */
  readonly id: string;
  readonly key: string;
  readonly worker: number;
  /** When the schedule wanted it to start. */
  readonly intendedUs: number;
  readonly startUs: number;
  readonly endUs: number;
  readonly outcome: Outcome;
  /** The counter's value in the answer; null unless `ok`. */
  readonly value: number | null;
  /** Error class (`CLUSTERDOWN`, `timeout`, `ECONNREFUSED`, `http-502`…); null when `ok`. */
  readonly error: string | null;
  /**
   * The server that executed it, as `NODE_ID@ADDRESS` from the app's answer; null when the answer
   * did not name it.
   */
  readonly node: string | null;
  /** The index of the generator pod that had its slot; left out when the run sent it itself. */
  readonly generator?: number;
  /**
   * With `generator`: how far its times may be off. All three were moved to the run's clock by one
   * and the same offset, so their differences are exact. They are not widened; the checker does that.
   */
  readonly clockErrorUs?: number;
}

/** The highest `generator` that a history can hold. */
export const maxGeneratorIndex = 65_535;

/** The most digits of an id's number, which is written in base 36. */
export const maxIdDigits = 8;

/** The value of a character as a digit of base 36; -1 when it is none. */
export function idDigit(code: number): number {
  if (code >= 0x30 && code <= 0x39) return code - 0x30;
  return code >= 0x61 && code <= 0x7a ? code - 0x61 + 10 : -1;
}

/** The name under which a run with this plan stores a history. */
export function historyFile(
  plan: { readonly compress?: boolean },
  name = 'history.ndjson',
): string {
  return plan.compress ? `${name}.gz` : name;
}

/** The error class of a rate limit (HTTP 429). */
export const rateLimited = 'http-429';
/** A rate limit may answer this too, and so may an app that is down: 503 with `Retry-After`. */
export const serviceUnavailable = 'http-503-retry-after';
/** The error class of a request that the load could not send in time. */
export const notSent = 'generator-late';
/**
 * The error class of a slot that a lost generator never reported. The run writes a line for each
 * such slot up to the drain: `indeterminate`, all three times the slot's, `worker` 0, and the
 * generator's largest `clockErrorUs`.
 */
export const notReported = 'generator-lost';
/** The error class of a message that was published, and that the app's subscriber missed. */
export const notHeard = 'not-heard';

/** Whether the error is a timeout, as opposed to a refusal or a broken connection. */
export function isTimeout(error: string): boolean {
  return /time-?d?out/i.test(error);
}

/** Where the load enters, for a sentence. Generator pods use no LoadBalancer. */
export function loadEntryText({ generators }: { readonly generators?: object | null }): string {
  return generators ? 'the app’s Service' : 'the LoadBalancer';
}
