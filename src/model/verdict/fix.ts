import type { fix, patch } from '../schema/fix.ts';
import type { TypeOf } from '../schema/nodes.ts';

/** What to change about a cause, a warning or a lint finding, as reports have it. */
export type Fix = TypeOf<typeof fix>;
export type Snippet = NonNullable<Fix['snippet']>;
export type Place = NonNullable<Fix['place']>;

/** What a report says of fix.patch. */
export type PatchReport = TypeOf<typeof patch>;
export type Verification = NonNullable<PatchReport['verification']>;

/** A check or a warning. */
export interface Fixable {
  readonly id: string;
  readonly faultId?: string;
  readonly client?: string;
  readonly cause?: { readonly id: string };
  readonly fix?: Fix;
}

/** The checker has no manifests, so a result that it finds again keeps the fix that the run wrote. */
export function withFixesOf<T extends Fixable>(
  written: readonly Fixable[],
  judged: readonly T[],
): T[] {
  const keyOf = ({ id, faultId, client, cause }: Fixable): string =>
    [id, faultId, client, cause?.id].join();
  const byKey = Map.groupBy(
    written.filter(({ fix }) => fix),
    keyOf,
  );
  return judged.map((one) => {
    const fix = one.fix && byKey.get(keyOf(one))?.shift()?.fix;
    return fix ? { ...one, fix } : one;
  });
}

export interface Withheld {
  readonly condition: NonNullable<Fix['withheld']>;
  /** Completes "No fix is known: …". */
  readonly reason?: string;
}

export function noFix({ condition, reason }: Withheld): Fix {
  return { summary: `No fix is known${reason ? `: ${reason}` : ''}`, withheld: condition };
}

function snippetIn(language: Snippet['language']) {
  return (...lines: readonly string[]): Snippet => ({ language, text: lines.join('\n') });
}

/** Each function builds a snippet from lines in its language. */
export const yaml = snippetIn('yaml');
export const redisConf = snippetIn('redis.conf');
export const sentinelConf = snippetIn('sentinel.conf');
export const shell = snippetIn('shell');
