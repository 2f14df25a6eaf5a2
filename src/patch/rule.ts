import type { Plan } from '../model/plan.ts';
import type { Server } from '../source/server/server.ts';
import type { Setup } from '../source/setup.ts';
import type { Edit } from './edits.ts';

/** What a rule knows besides the server. */
export interface RuleContext {
  readonly plan: Plan;
  readonly setup: Setup;
  /** The servers and Sentinels under test. */
  readonly servers: readonly Server[];
}

/** Corrects one kind of mistake in one server; null when the server does not certainly have it. */
export type Rule = (server: Server, context: RuleContext) => Change | null;

export interface Change {
  /** Without a final period, and without a value from the manifests. */
  readonly summary: string;
  readonly edits: readonly Edit[];
}

export function change(summary: string, ...parts: readonly (Edit | readonly Edit[] | null)[]) {
  const edits = parts.flat();
  return edits.length > 0 && edits.every((edit) => edit !== null) ? { summary, edits } : null;
}
