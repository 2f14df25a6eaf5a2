import type { Origin } from '../../kube/resolved/origin.ts';
import type { ObjectEdit } from '../edits.ts';

/** How some rendered objects stand to a goal. */
export interface Reading {
  /** `likely`: a script hides the setting, so only the running server can confirm it. */
  readonly state: 'met' | 'likely' | 'unmet';
  /** What would meet an unmet goal; null where the objects leave a doubt. */
  readonly edits: readonly ObjectEdit[] | null;
  /**
   * What may change on the way to the goal, each with all below it. An empty path is a whole object.
   * Take those of the readings before and after a change, so that new objects are among them.
   */
  readonly mayChange: readonly Origin[];
  /** What a chart may change or remove as a side effect of the goal. The user is told. */
  readonly mayFollow?: readonly Origin[];
}

export function stateOf(isMet: boolean): Reading['state'] {
  return isMet ? 'met' : 'unmet';
}

export const unreachable: Reading = { state: 'unmet', edits: null, mayChange: [] };
