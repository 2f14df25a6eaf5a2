import { InfrastructureError } from '../../../../model/errors.ts';
import { type ChangedDefault, defaultsOnlyIn } from '../../../../redis/changed-defaults.ts';
import { knows, releases, type ServerVersion } from '../../../../redis/versions.ts';

/**
 * Options of redis.conf that an image's server knows and the local program in its place does not.
 */
export interface YoungerOptions {
  /** Options that do not affect the test: encodings, logs, statistics, speed. They are removed. */
  readonly leftOut: readonly string[];
  /** Those of `leftOut` that the local version knows, but that its build refuses. */
  readonly unbuilt?: readonly string[];
  /** Options that only have a new name; the old one is used. */
  readonly renamed: Readonly<Record<string, string>>;
  /** Options that change what clients or peers see, so they cannot be removed. */
  readonly telling: readonly string[];
  /** The arguments that turn off a newer local server's defaults, at which it would exit. */
  readonly optOuts?: readonly string[];
}

/** The options that `asked` knows and `local` does not. */
export function youngerOptions(asked: ServerVersion, local: ServerVersion): YoungerOptions {
  const younger = releases.filter((release) => knows(asked, release) && !knows(local, release));
  return {
    leftOut: younger.flatMap(({ leftOut }) => leftOut?.split(' ') ?? []),
    renamed: Object.fromEntries(younger.flatMap(({ renamed }) => Object.entries(renamed ?? {}))),
    telling: younger.flatMap(({ telling }) => telling ?? []),
    optOuts: optOutsFor('data', asked, local),
  };
}

/** The arguments that turn off the defaults which only the local program has. */
export function optOutsFor(
  kind: ChangedDefault['of'],
  asked: ServerVersion,
  local: ServerVersion,
): readonly string[] {
  return defaultsOnlyIn(local, asked).flatMap(({ of, optOut }) =>
    of === kind && optOut ? `--${optOut.join(' ')}` : [],
  );
}

/**
 * The new options that objects set, in files of their ConfigMaps and Secrets or as arguments.
 * @returns the options that will be removed
 * @throws InfrastructureError for an option without which the set-up would be another
 */
export function youngerOptionsIn(
  objects: readonly unknown[],
  { leftOut, telling }: YoungerOptions,
  image: string,
): readonly string[] {
  const isSet = optionTest(objects);
  const missing = telling.find(isSet);
  if (missing !== undefined) throw new InfrastructureError(tooOldText(image, missing));
  return leftOut.filter(isSet);
}

export function optionTest(objects: readonly unknown[]): (name: string) => boolean {
  const text = JSON.stringify(objects);
  return (name) =>
    new RegExp(String.raw`(?:"|\\n|--)(?:[ \t]|\\t)*${name}(?=[ "]|\\[nrt])`, 'i').test(text);
}

export function tooOldText(image: string, option: string): string {
  return `${image}, which is too old for the option ${option} of the manifests; name a newer server with --image NAME=/PATH/redis-server, or run with --provider kind`;
}
