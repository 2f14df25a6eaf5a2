/** Goals for the very place at which a rule found its mistake. */

import type { Origin } from '../kube/resolved/origin.ts';
import { lineAt } from '../patch/edits.ts';
import { type LineGoal, refTo, type ValueGoal } from '../remedy/goal.ts';

export function valueGoal({ object, path }: Origin, value: unknown): ValueGoal {
  return { kind: 'value', object: refTo(object), path, value };
}

/** Replaces a part of a line. There is no goal unless the line has that part exactly once. */
export function replacementGoals(origin: Origin, part: string, by: string): readonly LineGoal[] {
  const from = lineAt(origin) ?? '';
  const around = from.split(part);
  const { object, path } = origin;
  return around.length === 2
    ? [{ kind: 'line', object: refTo(object), path, from, to: [around.join(by)] }]
    : [];
}
