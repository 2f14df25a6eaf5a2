import { UsageError } from '../errors.ts';
import type { warning } from '../schema/finding.ts';
import type { TypeOf } from '../schema/nodes.ts';

/** A risk that the run saw but did not provoke. It never changes the verdict. */
export type Warning = TypeOf<typeof warning>;

/**
 * A risk that a check noticed while it judged something else. A warning that follows from the
 * events alone needs no id here, only its entry in the catalogue.
 */
export interface Risk {
  readonly id:
    | 'stale-announced-address'
    | 'stale-sentinel-replicas'
    | 'sentinel-reset'
    | 'stale-reads'
    | 'slow-endpoint-switch'
    | 'hanging-connection'
    | 'route-late'
    | 'worker-pod-idle'
    | 'unrelated-disruption'
    | 'workload-restarted'
    | 'liveness-probe-failing';
  readonly message: string;
  /** Whom it concerns. */
  readonly subject?: string;
}

/** A message about one observation, completed with the subjects that it does not name yet. */
export function namingAll(
  message: string,
  all: readonly string[],
): Pick<Warning, 'message' | 'subjects'> {
  const subjects = [...new Set(all)];
  if (subjects.length === 0) return { message };
  // Whole names only: `web-2` does not name `web`.
  const names = new Set(message.match(/[\w./-]*\w/g));
  const others = subjects.filter((one) => !one.split(' ').every((word) => names.has(word)));
  if (others.length === 0) return { message, subjects };
  const label = others.length < subjects.length ? 'Also affected' : 'Affected';
  return { message: `${message.replace(/\.$/, '')}. ${label}: ${others.join(', ')}`, subjects };
}

/** The values of `--fail-on`: the least severe result that fails the command. */
export const failOnLevels = ['failure', 'warning'] as const;

/** Only lint's findings have the severity `error`. */
export const lintFailOnLevels = ['failure', 'error', 'warning'] as const;

export type FailOn = (typeof lintFailOnLevels)[number];

/** Lint alone has only its errors to fail by. Where a run follows, the run decides. */
export function defaultFailOn(isLintAlone: boolean): FailOn {
  return isLintAlone ? 'error' : 'failure';
}

/** @throws UsageError naming `label`, the flag or input that had the value */
export function parseFailOn(label: string, text: string, isLinted = false): FailOn {
  const levels: readonly FailOn[] = isLinted ? lintFailOnLevels : failOnLevels;
  const level = levels.find((name) => name === text);
  if (level) return level;
  const expected = `${levels.slice(0, -1).join(', ')} or ${levels.at(-1)}`;
  const hint = text === 'error' ? '; error is a level of lint' : '';
  throw new UsageError(`${label}: expected ${expected}, got ${JSON.stringify(text)}${hint}`);
}
