/** Finds the mutations of a source text, and builds a switch for each into a copy of the text. */

import { createHash } from 'node:crypto';
import { parseAst } from 'vitest/node';

export interface Mutation {
  readonly file: string;
  readonly line: number;
  readonly start: number;
  readonly end: number;
  readonly original: string;
  readonly replacement: boolean | 'some' | 'every';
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
const values = ['Literal', 'TemplateLiteral', 'ObjectExpression', 'ArrayExpression'];

export function decidesVerdict(file: string): boolean {
  return file.startsWith('src/checker/') && !explaining.test(file);
}

export function findMutations(file: string, source: string): Mutation[] {
  const found = new Map<string, Mutation>();
  const add = ({ start, end }: SyntaxNode, ...replacements: Mutation['replacement'][]): void => {
    const line = source.slice(0, start).split('\n').length;
    const original = source.slice(start, end).replace(/\s+/g, ' ');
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
  const visit = (node: SyntaxNode): void => {
    if (isWording(node)) return;
    const { type, operator, test, callee } = node;
    if (isAndOr(node))
      for (const operand of [node.left, node.right].filter(isNode))
        if (operand.operator !== operator && !values.includes(operand.type))
          add(operand, operator === '&&');
    if (comparisons.includes(operator)) add(node, true, false);
    const branches = type === 'IfStatement' || type === 'ConditionalExpression';
    if (branches && isNode(test) && !isAndOr(test)) add(test, true, false);
    if (isNode(callee) && !callee.computed && isNode(callee.property)) {
      if (callee.property.name === 'some') add(callee.property, 'every');
      if (callee.property.name === 'every') add(callee.property, 'some');
    }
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
    const isMethod = typeof replacement === 'string';
    if (isMethod && source[start - 2] !== '?') characters[start - 1] = '';
    characters[start] = `${isMethod ? `[${call}'` : call}${characters[start]}`;
    characters[end - 1] += isMethod ? "')]" : ')';
  }
  return characters.join('');
}
