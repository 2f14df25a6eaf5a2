/** What a fix says beside its change. */
import type { Snippet } from '../model/verdict/fix.ts';
import type { Correction } from './remedy.ts';

/** How to replace pods whose probe lets a rollout delete them all at once. */
export const rollOneByOne =
  'Replace one pod at a time, by lowering the partition of the rolling update step by step. With Sentinels, a plain rollout is safe too while the pod with the lowest ordinal is the master';

export function summaryOf(general: string, { summary = general, caveat }: Correction): string {
  return caveat ? `${summary}; ${caveat}` : summary;
}

/** A snippet that is pasted without these comments can do the harm that a patch avoids. */
export function withCautions(snippet: Snippet, corrections: readonly Correction[]): Snippet {
  const cautions = corrections.flatMap(({ question, doubt, migration }) => [
    ...[question, doubt].map((text) => text && `# answer this first: ${text}`),
    migration && `# needs a migration where it already runs: ${migration.reason}`,
    migration?.kind === 'append-only' && '# on running servers first CONFIG SET appendonly yes',
  ]);
  return { ...snippet, text: [...new Set(cautions.filter(Boolean)), snippet.text].join('\n') };
}
