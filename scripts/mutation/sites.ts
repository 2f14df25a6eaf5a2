import { type AnyNode, parse } from 'acorn';
import { fullAncestor } from 'acorn-walk';
import type { Mutant } from './mutants.ts';

/** An expression whose value a mutant may change, and how it reads with that mutant. */
export interface Site {
  readonly start: number;
  readonly end: number;
  readonly changed: string;
  /** Only its truth counts. */
  readonly isCondition: boolean;
}

/** A node, and then all that are around it. */
type Path = readonly [AnyNode, ...AnyNode[]];

const operators = /^(?:Binary|Logical|Unary|Parenthesized|Chain)Expression$/;

/**
 * Returns what finds a mutant's sites in a JavaScript module: the expression around its place, or for a constant
 * that stays in the file, the one around each use. None where the place is in no expression.
 */
export function sitesIn(text: string): (mutant: Mutant) => readonly Site[] {
  const paths: Path[] = [];
  const tree = parse(text, { ecmaVersion: 'latest', sourceType: 'module', preserveParens: true });
  // inner nodes come first
  fullAncestor(tree, (node, _, around) => {
    paths.push([node, ...around.slice(0, -1).toReversed()]);
  });
  const siteOf = (path: Path, from: number, to: number, put: string): Site => {
    const [node, parent] = widened(path);
    const { start, end } = node;
    const changed = text.slice(start, from) + put + text.slice(to, end);
    const isCondition = parent !== undefined && 'test' in parent && parent.test === node;
    return { start, end, changed, isCondition: isCondition && parent.type !== 'SwitchCase' };
  };
  return ({ offset, from, to }) => {
    const end = offset + from.length;
    const path = paths.find(([node]) => node.start <= offset && end <= node.end);
    if (!path || !/Expression$|^Literal$|^Identifier$/.test(path[0].type)) return [];
    const site = siteOf(path, offset, end, to);
    const name = constantOf(widened(path));
    const named = paths.filter(([node]) => node.type === 'Identifier' && node.name === name);
    const uses = named.filter(
      ([node, parent]) => !(parent && 'id' in parent && parent.id === node),
    );
    if (named.length !== uses.length + 1 || !uses.every(isPlainUse)) return [site];
    return uses.map((use) => siteOf(use, use[0].start, use[0].end, `(${site.changed})`));
  };
}

/** Whether an expression could stand in the name's place: not so for a parameter or a shorthand. */
function isPlainUse([node, parent]: Path): boolean {
  if (parent?.type === 'Property') return !parent.shorthand;
  if (parent?.type === 'AssignmentPattern') return parent.right === node;
  return !/Function|Pattern$/.test(parent?.type ?? '');
}

/** With all operators around it: another operator binds differently, and most changes end there. */
function widened(path: Path): Path {
  const [, parent, ...rest] = path;
  return parent && operators.test(parent.type) ? widened([parent, ...rest]) : path;
}

/** The name of the constant that has this value, where it is the whole file's and nobody else's. */
function constantOf([, declarator, declaration, program]: Path): string | null {
  const isOwn = declaration?.type === 'VariableDeclaration' && program?.type === 'Program';
  if (!isOwn || declaration.kind !== 'const' || declarator?.type !== 'VariableDeclarator')
    return null;
  return declarator.id.type === 'Identifier' ? declarator.id.name : null;
}
