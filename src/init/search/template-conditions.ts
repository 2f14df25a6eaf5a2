import { type JsonMap, valueAt } from '../../model/json-value.ts';

/** A value for `--set`. */
export interface Switch {
  readonly path: readonly string[];
  readonly value: boolean | string;
}

/** An operand, or a function with its arguments. */
type Expression = string | readonly Expression[];

interface Branch {
  /** Null for a block that is no condition. */
  readonly condition: Expression | null;
  /** The conditions of the branches before it, which have to be false. */
  readonly earlier: readonly Expression[];
}

/**
 * The values to change so that a chart renders a place in a template. It understands `if`, `else`,
 * `and`, `or`, `not`, `eq` and `ne` on `.Values`, and takes any other condition as met.
 */
export function switchesAt(template: string, offset: number, values: JsonMap): Switch[] {
  const open: Branch[] = [];
  const actions = /\{\{-?\s*(else if|if|else|end|range|with|define|block)\b([^{}]*?)-?\}\}/g;
  for (const [, keyword, rest = ''] of template.slice(0, offset).matchAll(actions)) {
    const before = keyword === 'end' || keyword?.startsWith('else') ? open.pop() : undefined;
    if (keyword === 'end') continue;
    open.push({
      condition: keyword?.endsWith('if') ? parseExpression(rest) : null,
      earlier: before?.condition ? [...before.earlier, before.condition] : [],
    });
  }
  return open.flatMap(({ condition, earlier }) => [
    ...earlier.flatMap((one) => changesFor(one, false, values) ?? []),
    ...(changesFor(condition ?? [], true, values) ?? []),
  ]);
}

function parseExpression(text: string): Expression {
  const lists: Expression[][] = [[]];
  for (const [token] of text.slice(0, 1000).matchAll(/"[^"]*"|[()]|[^\s()]+/g)) {
    if (token === '(') lists.push([]);
    else {
      const item = token === ')' ? (lists.pop() ?? []) : token;
      lists.at(-1)?.push(item);
    }
  }
  return lists[0] ?? [];
}

/** What makes the expression true or false: nothing if it is so already, null if not known. */
function changesFor(expression: Expression, wanted: boolean, values: JsonMap): Switch[] | null {
  const path = valuePath(expression);
  if (path !== null) {
    const value = valueAt(values, path);
    if (Boolean(value) === wanted) return [];
    return typeof value === 'boolean' ? [{ path, value: wanted }] : null;
  }
  if (typeof expression === 'string') return null;
  const [name, ...operands] = expression;
  const [first] = operands;
  if (first === undefined) return name === undefined ? null : changesFor(name, wanted, values);
  if (name === 'not') return changesFor(first, !wanted, values);
  if (name === 'eq' || name === 'ne') {
    return comparisonChanges(operands, wanted === (name === 'eq'), values);
  }
  if (name !== 'and' && name !== 'or') return null;
  const each = operands.map((one) => changesFor(one, wanted, values)).filter((one) => one !== null);
  if (wanted === (name === 'and')) return each.flat();
  return each.toSorted((a, b) => a.length - b.length)[0] ?? null;
}

function comparisonChanges(
  operands: readonly Expression[],
  wantsEqual: boolean,
  values: JsonMap,
): Switch[] | null {
  const path = operands.map(valuePath).find(Boolean);
  const literals = operands.flatMap((one): (string | boolean)[] => {
    if (one === 'true' || one === 'false') return [one === 'true'];
    return typeof one === 'string' && /^"[a-zA-Z][\w.-]*"$/.test(one) ? [one.slice(1, -1)] : [];
  });
  const [value] = literals;
  if (!path || value === undefined) return null;
  if (literals.some((one) => one === valueAt(values, path)) === wantsEqual) return [];
  if (wantsEqual) return [{ path, value }];
  return typeof value === 'boolean' ? [{ path, value: !value }] : null;
}

/** The keys of `.Values.a.b` or of `index .Values "a" "b"`. */
function valuePath(expression: Expression): string[] | null {
  if (typeof expression === 'string') {
    return /^\$?\.Values(\.\w+)*$/.test(expression) ? expression.split('.').slice(2) : null;
  }
  const [name, map, ...keys] = expression;
  const start = name === 'index' && map !== undefined ? valuePath(map) : null;
  if (start === null || !keys.every((key) => /^"[^"]+"$/.test(String(key)))) return null;
  return [...start, ...keys.map((key) => String(key).slice(1, -1))];
}
