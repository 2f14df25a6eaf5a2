/** Finds the mutations of a source text, and builds a switch for each into a copy of the text. */

import { createHash } from 'node:crypto';
import { parseAst } from 'vitest/node';
import type { Replacement } from './replace.ts';

export interface Mutation {
  readonly file: string;
  readonly line: number;
  /** The text that the switch encloses, which may be only a part of `original`. */
  readonly start: number;
  readonly end: number;
  readonly original: string;
  readonly replacement: Replacement;
}

interface SyntaxNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly [field: string]: unknown;
}

/** These folders and files explain a verdict that is already decided. */
const explaining =
  /^src\/checker\/(causes|diagnostics|fixes|profile|warnings)\/|(advice-catalogue|headline|figures|texts|symptoms)\.ts$/;
const comparisons: readonly unknown[] = ['===', '!==', '==', '!=', '<', '<=', '>', '>='];
const signs: readonly unknown[] = ['+', '-', '+=', '-='];
const values = ['Literal', 'TemplateLiteral', 'ObjectExpression', 'ArrayExpression'];
const listReaders: readonly unknown[] = ['map', 'flatMap', 'reduce', 'some', 'every'];

type Span = Pick<SyntaxNode, 'start' | 'end'>;

export function decidesVerdict(file: string): boolean {
  return file.startsWith('src/checker/') && !explaining.test(file);
}

export function findMutations(file: string, source: string): Mutation[] {
  const found = new Map<string, Mutation>();
  const addPart = (shown: Span, { start, end }: Span, ...replacements: Replacement[]): void => {
    const line = source.slice(0, shown.start).split('\n').length;
    const original = source.slice(shown.start, shown.end).replace(/\s+/g, ' ');
    for (const replacement of replacements)
      found.set(`${start} ${end} ${replacement}`, {
        file,
        line,
        start,
        end,
        original,
        replacement,
      });
  };
  const add = (node: Span, ...replacements: Replacement[]): void =>
    addPart(node, node, ...replacements);
  const visitCall = (call: SyntaxNode, list: SyntaxNode, method: SyntaxNode): void => {
    const { name } = method;
    if (name === 'some') add(method, 'every');
    if (name === 'every') add(method, 'some');
    if (listReaders.includes(name) && !mayShortCircuit(list)) add(list, 'first item only');
    const [callback] = call.arguments as SyntaxNode[];
    if (callback?.type === 'SpreadElement') return;
    const shown = { start: method.start, end: call.end };
    if (name === 'filter' && callback) addPart(shown, callback, 'unfiltered');
    // A switch around the closing parenthesis becomes the argument of a call that has none.
    const comparator = callback ?? { start: call.end - 1, end: call.end };
    if (name === 'sort' || name === 'toSorted') addPart(shown, comparator, 'unsorted', 'reversed');
  };
  const visit = (node: SyntaxNode): void => {
    if (isWording(node)) return;
    const { type, operator, test, callee, right } = node;
    if (isAndOr(node))
      for (const operand of [node.left, node.right].filter(isNode))
        if (operand.operator !== operator && !values.includes(operand.type))
          add(operand, operator === '&&');
    if (comparisons.includes(operator)) add(node, true, false);
    const branches = type === 'IfStatement' || type === 'ConditionalExpression';
    if (branches && isNode(test) && !isAndOr(test)) add(test, true, false);
    if (signs.includes(operator) && isNode(right) && !isText(node))
      addPart(node, right, 'other sign');
    if (type === 'ForOfStatement' && isNode(right)) add(right, 'first item only');
    if (isNode(callee) && !callee.computed && isNode(callee.object) && isNode(callee.property))
      visitCall(node, callee.object, callee.property);
    for (const child of Object.values(node).flat()) if (isNode(child)) visit(child);
  };
  visit(parseAst(source, { lang: 'ts' }) as unknown as SyntaxNode);
  return [...found.values()].sort((a, b) => a.start - b.start);
}

function isNode(value: unknown): value is SyntaxNode {
  return typeof value === 'object' && value !== null && 'type' in value;
}

function isAndOr({ operator }: SyntaxNode): boolean {
  return operator === '&&' || operator === '||';
}

/** A switch around `a?.b` would end the optional chain, and `a?.b.map(f)` would then throw. */
function mayShortCircuit(node: unknown): boolean {
  if (!isNode(node)) return false;
  return node.optional === true || mayShortCircuit(node.object ?? node.callee);
}

/** A string, or a concatenation with one. */
function isText(node: unknown): boolean {
  if (!isNode(node)) return false;
  if (signs.includes(node.operator)) return isText(node.left) || isText(node.right);
  return typeof node.value === 'string' || isWording(node);
}

/** A template, a phrase, or a choice between such texts. A single word may be a verdict or an id. */
function isWording(node: unknown): boolean {
  if (!isNode(node)) return false;
  if (node.type === 'ConditionalExpression')
    return isWording(node.consequent) && isWording(node.alternate);
  if (node.type === 'Literal') return typeof node.value === 'string' && /^$| /.test(node.value);
  return node.type === 'TemplateLiteral';
}

/** Every mutation has the same chance. */
export function drawSample(all: readonly Mutation[], size: number, seed: number): Mutation[] {
  const lots = all.map((mutation) => ({
    mutation,
    lot: createHash('sha256')
      .update(JSON.stringify([seed, mutation]))
      .digest()
      .readUIntBE(0, 6),
  }));
  const drawn = lots.toSorted((a, b) => a.lot - b.lot).slice(0, size);
  return lots.filter((lot) => drawn.includes(lot)).map(({ mutation }) => mutation);
}

/** A mutation's id is its index in `mutations`. worker.ts defines `mutationSwitch`. */
export function withSwitches(file: string, source: string, mutations: readonly Mutation[]): string {
  const characters = source.split('');
  const innerFirst = [...mutations.entries()]
    .filter(([, mutation]) => mutation.file === file)
    .sort(([, a], [, b]) => a.end - a.start - (b.end - b.start));
  for (const [id, { start, end, replacement }] of innerFirst) {
    const call = `mutationSwitch(${id}, ${JSON.stringify(replacement)}, `;
    const isMethod = replacement === 'some' || replacement === 'every';
    if (isMethod && source[start - 2] !== '?') characters[start - 1] = '';
    characters[start] = `${isMethod ? `[${call}'` : call}${characters[start]}`;
    characters[end - 1] += isMethod ? "')]" : ')';
  }
  return characters.join('');
}
