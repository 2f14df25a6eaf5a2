/** What a fix says beside its change. */
import type { Snippet } from '../model/verdict/fix.ts';
import type { Correction } from './remedy.ts';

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
