import { isMap, isPair, isScalar, isSeq, type Node, visit } from 'yaml';
import { cautiousPasswordWord } from '../model/text/password-names.ts';
import type { Redact } from '../redact/redact.ts';
import { changedRange, rangeOf, rootsOf } from './yaml-edit.ts';

/** A line of a unified diff, with its line break. */
interface Line {
  readonly sign: ' ' | '-' | '+';
  readonly text: string;
  readonly isSecret: boolean;
}

const contextLines = 3;

/**
 * The unified diff from the first of a file's versions to its last; each version differs from the
 * one before in one place. The context ends before a line with a secret. Null when a line that
 * `git apply` needs has one.
 */
export function unifiedDiff(path: string, versions: readonly string[], redact: Redact) {
  const lines = diffLines(versions, redact);
  const hunks: { from: number; to: number }[] = [];
  const isContext = (index: number) => lines[index]?.sign === ' ' && !lines[index].isSecret;
  for (const [index, { sign, isSecret }] of lines.entries()) {
    if (sign === ' ') continue;
    // Git takes a hunk without a line after it for the end of the file.
    if (isSecret || lines[index + 1]?.isSecret) return null;
    let [from, to] = [index, index + 1];
    while (index - from < contextLines && isContext(from - 1)) from--;
    while (to - index <= contextLines && isContext(to)) to++;
    const last = hunks.at(-1);
    if (last && from <= last.to) last.to = to;
    else hunks.push({ from, to });
  }
  const body = hunks.flatMap(({ from, to }) => {
    const range = (without: Line['sign']) => {
      const count = (part: readonly Line[]) => part.filter(({ sign }) => sign !== without).length;
      return `${count(lines.slice(0, from)) + 1},${count(lines.slice(from, to))}`;
    };
    const shown = lines.slice(from, to).map(({ sign, text }) => {
      return `${sign}${text}${text.endsWith('\n') ? '' : '\n\\ No newline at end of file\n'}`;
    });
    return [`@@ -${range('+')} +${range('-')} @@\n`, ...shown];
  });
  const [a, b] = ['a', 'b'].map((side) => quoted(`${side}/${path}`));
  return [`diff --git ${a} ${b}\n--- ${a}\n+++ ${b}\n`, ...body].join('');
}

/** As git quotes a path: other bytes than plain ASCII are written in octal. */
function quoted(path: string): string {
  const escaped = path.replaceAll(/[^ !#-[\]-~]/gu, (character) =>
    [...Buffer.from(character)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join(''),
  );
  return escaped === path && !path.includes(' ') ? path : `"${escaped}"`;
}

function diffLines([first = '', ...later]: readonly string[], redact: Redact): readonly Line[] {
  let lines = linesOf(first, ' ', redact);
  for (const version of later) {
    const kept = lines.filter(({ sign }) => sign !== '-');
    const next = linesOf(version, '+', redact);
    const [before = [], after = []] = [kept, next].map((all) => all.map(({ text }) => text));
    const { start, removed, added } = changedRange(before, after);
    const gone = new Set(kept.slice(start, start + removed));
    const following = kept[start + removed];
    const at = following ? lines.indexOf(following) : lines.length;
    lines = lines.toSpliced(at, 0, ...next.slice(start, start + added.length)).flatMap((line) => {
      if (!gone.has(line)) return line;
      return line.sign === '+' ? [] : { ...line, sign: '-' as const };
    });
  }
  return lines;
}

const secretName = new RegExp(`${cautiousPasswordWord}|[_-]key$`, 'i');
const secretOption = new RegExp(String.raw`^-(a|-[\w-]*${cautiousPasswordWord})$`);
const secretAssignment = /(token|secret|_key)["']?\s*[=:][ \t]*["']?[^\s"'${[]/i;

function linesOf(text: string, sign: Line['sign'], redact: Redact): Line[] {
  const ranges = rootsOf(text).flatMap(secretNodes).map(rangeOf);
  const lines = text.split(/(?<=\n)/);
  let end = 0;
  return lines.map((line, index) => {
    const start = end;
    end += line.length;
    const isInSecret = ranges.some(([from, to]) => from < end && to > start);
    const isAssigned = secretAssignment.test(line) && !/: (true|false)\s*$/.test(line);
    // The redaction leaves out passwords that are common words, so their place counts too.
    const isSecret = isInSecret || isAssigned || isRedacted(lines, index, redact);
    return { sign, text: line, isSecret };
  });
}

/** The name that shows a value to be a password may stand on the line before or after it. */
function isRedacted(lines: readonly string[], index: number, redact: Redact): boolean {
  const [before = '', line = '', after = ''] = [-1, 0, 1].map((offset) => lines[index + offset]);
  return (
    redact(line) !== line ||
    !redact(before + line).endsWith(line) ||
    !redact(line + after).startsWith(line)
  );
}

/** Secrets and private keys as a whole, and the values of keys, variables and options with a telling name. */
function secretNodes(root: Node): readonly Node[] {
  const found: Node[] = [];
  const addLiteral = (node: unknown) => {
    if (isScalar(node) && !/^\$\(\w+\)$/.test(String(node.value))) found.push(node);
  };
  visit(root, (_, node) => {
    if (isMap(node) && node.get('kind') === 'Secret') found.push(node);
    if (isMap(node) && secretName.test(String(node.get('name'))))
      addLiteral(node.get('value', true));
    if (isScalar(node) && String(node.value).includes('PRIVATE KEY-----')) found.push(node);
    if (isPair(node) && /password$/i.test(String(node.key))) addLiteral(node.value);
    if (!isSeq(node)) return;
    for (const [index, item] of node.items.entries())
      if (isScalar(item) && secretOption.test(String(item.value)))
        addLiteral(node.items[index + 1]);
  });
  return found;
}
