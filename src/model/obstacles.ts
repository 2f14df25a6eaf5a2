/** Lets independent checks all run, so that the user learns of every obstacle at once. */
import { ChaosError, InterruptedError, UsageError } from './errors.ts';

/** Runs a check. It may keep a UsageError for later, and then gives undefined. */
export type Attempt = <T>(check: () => T | Promise<T>) => Promise<T | undefined>;

export const stopAtFirst: Attempt = async (check) => check();

/**
 * Does `work` to its end, or up to an error outside an `attempt`.
 * @throws the first refusal, with its class, kind and position, and with the others on further lines
 */
export async function withAllObstacles<T>(work: (attempt: Attempt) => Promise<T>): Promise<T> {
  const refusals: UsageError[] = [];
  const attempt: Attempt = (check) =>
    stopAtFirst(check).catch((error: unknown) => {
      if (!(error instanceof UsageError)) throw error;
      refusals.push(error);
      return undefined;
    });
  const [end] = await Promise.allSettled([work(attempt)]);
  const [first] = refusals;
  const fatal = end.status === 'rejected' ? end.reason : null;
  if (fatal instanceof InterruptedError) throw fatal;
  if (first === undefined) return end.status === 'fulfilled' ? end.value : Promise.reject(fatal);
  const all = [...refusals, ...(fatal instanceof ChaosError ? [fatal] : [])];
  // A set-up may be read twice.
  const [, ...others] = new Set(all.map(({ message }) => message));
  const { problem, position, kind, cause } = first;
  throw new (first.constructor as typeof UsageError)([problem, ...others].join('\nalso: '), {
    cause,
    ...(position && { position }),
    ...(kind && { kind }),
  });
}
