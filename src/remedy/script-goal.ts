import type { ServerFacts } from '../model/server-facts.ts';

/** The container runs these commands just before it starts the server. */
export interface ScriptGoal {
  readonly kind: 'script';
  readonly server: ServerFacts;
  readonly lines: readonly string[];
}
