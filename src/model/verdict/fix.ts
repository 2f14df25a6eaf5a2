import type { fix, patch } from '../schema/fix.ts';
import type { TypeOf } from '../schema/nodes.ts';

/** What to change about a cause, a warning or a lint finding, as reports have it. */
export type Fix = TypeOf<typeof fix>;
export type Snippet = NonNullable<Fix['snippet']>;
export type Place = NonNullable<Fix['place']>;

/** What a report says of fix.patch. */
export type PatchReport = TypeOf<typeof patch>;
export type Verification = NonNullable<PatchReport['verification']>;

/** The checks, whose fixes have the place and the snippet of the patch's change for their cause. */
export function withPatchedFixes<
  T extends { readonly cause?: { readonly id: string }; readonly fix?: Fix },
>(checks: readonly T[], patch: PatchReport): T[] {
  return checks.map((check) => {
    const { place, snippet } = patch.changes.find(({ cause }) => cause === check.cause?.id) ?? {};
    // In the same file, the checker's line is the one that goes with the checker's snippet.
    if (!check.fix || !place || (!snippet && place.file === check.fix.place?.file)) return check;
    return { ...check, fix: { ...check.fix, place, ...(snippet && { snippet }) } };
  });
}

function snippetIn(language: Snippet['language']) {
  return (...lines: readonly string[]): Snippet => ({ language, text: lines.join('\n') });
}

/** Snippets from their lines. */
export const yaml = snippetIn('yaml');
export const redisConf = snippetIn('redis.conf');
export const sentinelConf = snippetIn('sentinel.conf');
export const shell = snippetIn('shell');
