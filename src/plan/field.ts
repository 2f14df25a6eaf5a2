import type { Plan } from '../model/plan.ts';
import type { Codec } from './codec/codec.ts';
import type { Reach } from './reach.ts';

/** One setting with its place in a plan file, its flag, its Action input and its help text. */
export interface PlanField<T> {
  /** Its place in the plan file: `section.key` or `key`. */
  readonly path: string;
  /**
   * The flag without dashes, which is also the Action's input unless `input` names another; null
   * when it is only in plan files.
   */
  readonly flag: string | null;
  readonly input?: string;
  /** Another spelling of the flag on the command line, with its dashes. */
  readonly alias?: string;
  /** The placeholder for the value in the help; null for a switch. */
  readonly placeholder: string | null;
  readonly codec: Codec<T>;
  readonly reach: Reach;
  /** The default as the help and the schema describe it; null when there is none. */
  readonly defaultText: string | null;
  readonly description: string;
  /** The value in a resolved plan; null when it is not set. */
  of(plan: Plan): NoInfer<T> | null;
}

/**
 * An entry of the field table. Its codec decides the type of the setting.
 * @param reach `parts` for maps, whose keys each declare their own
 */
export function field<T>(reach: Reach | 'parts', entry: Omit<PlanField<T>, 'reach'>): PlanField<T> {
  return { ...entry, reach: reach === 'parts' ? (entry.codec.parts ?? 'program') : reach };
}
