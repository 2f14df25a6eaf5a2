import { isCollection, isMap, isPair, isScalar, isSeq, type Node, visit } from 'yaml';
import { suggestsSecret } from '../kube/helm/chart-values.ts';
import { redactionMark } from '../model/text/hidden-values.ts';
import { cautiousPasswordWord } from '../model/text/password-names.ts';
import type { Redact } from '../redact/redact.ts';
import type { SplitSource } from '../source/select/left-out.ts';
import { contentOf } from '../source/select/pod-texts.ts';
import { textsIn } from '../source/select/source-index.ts';
import { alignment } from './alignment.ts';
import type { FileChange } from './ports.ts';
import { rootsOf } from './yaml-edit.ts';
import { rangeOf } from './yaml-splices.ts';

/** A line of a unified diff, with its line break. */
interface Line {
  readonly sign: ' ' | '-' | '+';
  readonly text: string;
  /** A function, because only the few lines near a change are asked. */
  isSecret(): boolean;
}

const contextLines = 3;
/** A long run of letters and digits may be a key, so it is shown only where git needs its line. */
const opaqueWord = /(?<![a-z\d])(?=[a-z]*\d)[a-z\d]{12}/i;

/** A shorter value is in some Secret by chance too often. */
const minSecretLength = 8;

/**
 * A unified diff. The context ends before a line with a secret; null when `git apply` needs one.
 * @param source what the changed files render
 */
export function diffOf(
  files: readonly FileChange[],
  redact: Redact,
  source: SplitSource,
): string | null {
  const isInSecret = secretValuesOf(source);
  const parts = files.map(({ path, before, after }) =>
    unifiedDiff(path, [before, after], redact, isInSecret),
  );
  return parts.includes(null) ? null : parts.join('');
}

type LineTest = (line: string) => boolean;

/** Finds the lines whose value a chart or a generator puts into a Secret, and into nothing else. */
function secretValuesOf({ objects, leftOut = [] }: SplitSource): LineTest {
  const all = [...objects, ...leftOut];
  const secrets = all.filter(({ kind }) => kind === 'Secret');
  const hidden = textsIn(secrets.map((one) => [one.data, contentOf(one)])).join('\n');
  const open = all.map((one) => (one.kind === 'Secret' ? one.metadata : one));
  return (line) => {
    const value = line
      .replace(/^[\s-]*(["']?[\w./-]+["']?(:\s+|=))?["']?/, '')
      .replace(/["']?,?(\s+#.*)?\s*$/, '');
    return (
      value.length >= minSecretLength &&
      hidden.includes(value) &&
      !textsIn(open).some((text) => text.includes(value))
    );
  };
}

export function unifiedDiff(
  path: string,
  [before, after]: readonly [string | null, string],
  redact: Redact,
  isInSecret: LineTest = () => false,
): string | null {
  const lines = diffLines(before ?? '', after, redact).map(
    (line): Line => ({ ...line, isSecret: () => line.isSecret() || isInSecret(line.text) }),
  );
  const hunks: { from: number; to: number }[] = [];
  const isContext = (index: number) =>
    lines[index]?.sign === ' ' &&
    !lines[index].isSecret() &&
    ((lines[index - 1]?.sign ?? ' ') !== ' ' || !opaqueWord.test(lines[index].text));
  for (const [index, { sign, isSecret }] of lines.entries()) {
    if (sign === ' ') continue;
    // Git takes a hunk without a line after it for the end of the file.
    if (isSecret() || lines[index + 1]?.isSecret()) return null;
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
      const length = count(lines.slice(from, to));
      return `${count(lines.slice(0, from)) + Math.min(length, 1)},${length}`;
    };
    const shown = lines.slice(from, to).map(({ sign, text }) => {
      return `${sign}${text}${text.endsWith('\n') ? '' : '\n\\ No newline at end of file\n'}`;
    });
    return [`@@ -${range('+')} +${range('-')} @@\n`, ...shown];
  });
  const [a, b] = ['a', 'b'].map((side) => quoted(`${side}/${path}`));
  const old = before === null ? 'new file mode 100644\n--- /dev/null' : `--- ${a}`;
  return [`diff --git ${a} ${b}\n${old}\n+++ ${b}\n`, ...body].join('');
}

export function showsSecret(text: string, redact: Redact): boolean {
  return linesOf(text, '+', redact).some((line) => line.isSecret());
}

/** As git quotes a path: other bytes than plain ASCII are written in octal. */
function quoted(path: string): string {
  const escaped = path.replaceAll(/[^ !#-[\]-~]/gu, (character) =>
    [...Buffer.from(character)].map((byte) => `\\${byte.toString(8).padStart(3, '0')}`).join(''),
  );
  return escaped === path && !path.includes(' ') ? path : `"${escaped}"`;
}

function diffLines(before: string, after: string, redact: Redact): readonly Line[] {
  const [old, now] = [linesOf(before, ' ', redact), linesOf(after, '+', redact)];
  const texts = (lines: readonly Line[]) => lines.map(({ text }) => text);
  return alignment(texts(old), texts(now)).reduceRight(
    (lines, { start, removed, newStart, added }) => {
      const gone = old.slice(start, start + removed).map((line): Line => ({ ...line, sign: '-' }));
      return lines.toSpliced(start, removed, ...gone, ...now.slice(newStart, newStart + added));
    },
    old,
  );
}

const secretName = new RegExp(`${cautiousPasswordWord}|[_-]key$`, 'i');
const secretOption = new RegExp(String.raw`^-(a|-[\w-]*${cautiousPasswordWord})$`);
const secretAssignment = /(token|secret|_key)["']?\s*[=:][ \t]*["']?[^\s"'${[]/i;

/** Secrets under any name: a key as a URL's user, a command's new name, a random value, a webhook and base64. */
const secretForms = [
  /\bhttps?:\/\/[\w.~%-]+@/,
  /\brename-command\s+\S+\s+\\?["']?\w/i,
  /[:=]\s*["']?(?=[\w+-]*[a-z])(?=[\w+-]*[A-Z])(?=(?:[A-Za-z_+-]*\d){2})[\w+-]{20,}=*["']?\s*(#.*\s*)?$/,
  /\bhttps?:\/\/\S+\/(?=\w*[a-z])(?=\w*[A-Z])[A-Za-z\d]{20}/,
  /[:=]\s*["']?(?=\S*\d)[A-Za-z\d+/]{80,}=*["']?\s*$/,
];

function linesOf(text: string, sign: Line['sign'], redact: Redact): Line[] {
  const ranges = rootsOf(text).flatMap(secretNodes).map(rangeOf);
  const lines = text === '' ? [] : text.split(/(?<=\n)/);
  let end = 0;
  return lines.map((line, index) => {
    const start = end;
    end += line.length;
    const isInSecret = ranges.some(([from, to]) => from < end && to > start);
    const isAssigned = secretAssignment.test(line) && !/: (true|false)\s*$/.test(line);
    // The redaction leaves out passwords that are common words, so their place counts too.
    const isSecret = () =>
      isInSecret ||
      isAssigned ||
      secretForms.some((form) => form.test(line)) ||
      isRedacted(lines, index, redact);
    return { sign, text: line, isSecret };
  });
}

/** The name that shows a value to be a password may stand on the line before or after it. */
function isRedacted(lines: readonly string[], index: number, redact: Redact): boolean {
  const [before = '', line = '', after = ''] = [-1, 0, 1].map((offset) =>
    // A short password may be part of a field's name, as `temp` is of `template`.
    lines[index + offset]?.replace(/(?<=^[ -]*)[a-z][A-Za-z]*(?=:\s)/, (key) =>
      [key, redactionMark].includes(redact(key)) || secretName.test(key) ? key : 'field',
    ),
  );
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
    if (isPair(node) && holdsSecret(String(node.key), node.value)) found.push(node.value as Node);
    if (!isSeq(node)) return;
    for (const [index, item] of node.items.entries())
      if (isScalar(item) && secretOption.test(String(item.value)))
        addLiteral(node.items[index + 1]);
  });
  return found;
}

/** `topologyKey` and `existingSecretPasswordKey` name a key, and do not hold one. */
function holdsSecret(key: string, value: unknown): boolean {
  if (isCollection(value))
    return /^secrets$|(passwords|credentials)$/i.test(key) && value.items.length > 0;
  if (!isScalar(value) || /^\$\(\w+\)$/.test(String(value.value))) return false;
  if (/password$/i.test(key)) return true;
  const isKey = /(?<=[a-z])Key$|[_-]key$/.test(key) && !/^(topology|existing)/.test(key);
  const isTelling = isKey || suggestsSecret(key) || /^authorization$/i.test(key);
  return isTelling && typeof value.value === 'string' && value.value !== '';
}
