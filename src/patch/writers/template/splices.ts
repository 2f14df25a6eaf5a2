/** Carries a change of Helm's output over to the template, so that other values still render. */

import type { TemplateLine } from '../../../kube/helm/template-line.ts';
import type { DifferingRange } from '../../alignment.ts';
import { keyOf, mayWriteKey } from './keys.ts';
import { depthOf, type Layout, linesUnder, literalsOf, writtenDepth } from './layout.ts';

export interface Splice {
  /** The line of the file, from 1. */
  readonly line: number;
  readonly removed: number;
  readonly added: readonly string[];
}

/** Null where the place is not plain text. */
export function splicesFor(
  layout: Layout,
  gap: DifferingRange,
  added: readonly string[],
): readonly Splice[] | null {
  const { start, removed } = gap;
  if (added.some((line) => line.includes('{{'))) return null;
  if (mayRepeatKey(layout, gap, added)) return null;
  if (removed === 0) {
    const line = insertionAt(layout, start, added)?.number;
    return line === undefined ? null : [{ line, removed, added }];
  }
  const { lines, sources, output } = layout;
  const old = sources.slice(start, start + removed).flatMap((at) => lines[at] ?? []);
  const kept = old.length === removed ? withActions(old, output.slice(start), added) : null;
  const [first] = old;
  if (!first || kept === null) return null;
  const shapeOf = (text = '') => [depthOf(text), /(:|[|>][-+]?)\s*$/.exec(text)?.[1]?.[0]].join();
  // Lines that keep their shape still fit what other branches put between and below them.
  if (kept.length === removed && old.every(({ text }, at) => shapeOf(text) === shapeOf(kept[at])))
    return old.map(({ number }, at) => ({
      line: number,
      removed: 1,
      added: kept.slice(at, at + 1),
    }));
  const isOneRun = old.every(({ number }, at) => number === first.number + at);
  const leavesOrphans = linesUnder(lines, lines.indexOf(first)).some(
    (line) => writtenDepth(line) !== null && !sources.includes(lines.indexOf(line)),
  );
  return isOneRun && !leavesOrphans ? [{ line: first.number, removed, added: kept }] : null;
}

/** The new lines with the actions of the old ones. Null if one would be lost, and its value with it. */
function withActions(
  old: readonly TemplateLine[],
  output: readonly string[],
  added: readonly string[],
): readonly string[] | null {
  let text = added.join('\n');
  for (const [at, line] of old.entries()) {
    if (!line.hasAction) continue;
    const literals = literalsOf(line);
    // The word before the first action tells its output from the same text elsewhere.
    const from = (literals[0] ?? '').search(/\S*\s*$/);
    const span = (whole = '') =>
      whole.slice(from, whole.trimEnd().length - (literals.at(-1)?.length ?? 0));
    const around = text.split(span(output[at]));
    if (around.length !== 2 || output[at]?.split(span(output[at])).length !== 2) return null;
    // With other values, an action that is empty here would run into a new word.
    const [next] = /^[^\s'"]/.exec(around[1] ?? '') ?? [];
    if (next !== undefined && /\s$/.test(span(output[at])) && next !== literals.at(-1)?.[0])
      return null;
    text = around.join(span(line.text));
  }
  return added.length === 0 ? [] : text.split('\n');
}

/** The depth of new lines, and the index of the template's line that they go below, or -1. */
function parentOf(
  { sources, output }: Layout,
  start: number,
  added: readonly string[],
): { readonly depth: number; readonly parentAt: number } {
  const depth = added.map(depthOf).find((one) => one !== null) ?? 0;
  const isParent = (line: string) =>
    depth === 0 ? line.startsWith('kind:') : (depthOf(line) ?? depth) < depth;
  return { depth, parentAt: sources[output.slice(0, start).findLastIndex(isParent)] ?? -1 };
}

/** Whether other values may render one of the new keys too. */
function mayRepeatKey(
  layout: Layout,
  { start, removed }: DifferingRange,
  added: readonly string[],
): boolean {
  const old = layout.output.slice(start, start + removed);
  let outermost = Infinity;
  return added.some((line) => {
    const [key, depth] = [keyOf(line), depthOf(line) ?? Infinity];
    outermost = Math.min(outermost, depth);
    // A key below another new line is in a new map.
    if (key === undefined || depth > outermost) return false;
    if (old.some((one) => depthOf(one) === depth && keyOf(one) === key)) return false;
    const { parentAt } = parentOf(layout, start, [line]);
    return parentAt >= 0 && mayWriteKey(layout, parentAt, depth, key);
  });
}

const isWithin = (inner: TemplateLine | undefined, outer: TemplateLine) =>
  outer.branches.every((branch) => inner?.branches.includes(branch));

/** The line before which new lines belong to their parent under any values. */
function insertionAt(
  layout: Layout,
  start: number,
  added: readonly string[],
): TemplateLine | undefined {
  const { lines, sources, output } = layout;
  const { depth, parentAt } = parentOf(layout, start, added);
  const parent = lines[parentAt];
  if (!parent) return undefined;
  const before = sources.slice(0, start).findLast((at) => at >= 0) ?? 0;
  const after = sources.slice(start).find((at) => at >= 0) ?? lines.length - 1;
  const between = lines.slice(before + 1, after + 1);
  const depths = between.slice(0, -1).map(writtenDepth);
  const fitting = between.filter(
    (line, at) =>
      isWithin(line, parent) &&
      (isWithin(lines[before], line) || isWithin(lines[after], line)) &&
      depths.slice(0, at).every((one) => (one ?? depth) >= depth) &&
      (depths.slice(at).find((one) => one !== null) ?? depth) <= depth,
  );
  const fewest = Math.min(...fitting.map(({ branches }) => branches.length));
  const outermost = fitting.filter(({ branches }) => branches.length === fewest);
  const isAfterBlank = (line: TemplateLine) => lines[lines.indexOf(line) - 1]?.text.trim() === '';
  return (
    outermost.findLast((line) => isAfterBlank(line) === (output[start - 1]?.trim() === '')) ??
    outermost.at(-1)
  );
}
