import { textsByKey } from '../kube/resolved/objects.ts';
import { cachedByObject } from '../model/collections.ts';
import { asMap, textsIn } from '../model/json-value.ts';
import { cachedByText } from '../model/text/text-cache.ts';
import { documentTexts } from '../model/yaml/document.ts';
import { exceptOwnWords } from '../redact/own-words.ts';
import type { Redact } from '../redact/redact.ts';
import { isSecretLine, secretNodes } from '../redact/secret-lines.ts';
import type { SplitSource } from '../source/select/left-out.ts';
import { alignment } from './alignment.ts';
import type { FileChange } from './ports.ts';
import { documentsOf, rootsOf } from './yaml-edit.ts';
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
  const hidden = textsIn(secrets.map((one) => [one.data, [...textsByKey(one).values()]])).join(
    '\n',
  );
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
  const [inOld, inNew] = [countsWithout(lines, '+'), countsWithout(lines, '-')];
  const body = hunks.flatMap(({ from, to }) => {
    const range = (counts: readonly number[]): string => {
      const [start = 0, end = 0] = [counts[from], counts[to]];
      return `${start + Math.min(end - start, 1)},${end - start}`;
    };
    const shown = lines.slice(from, to).map(({ sign, text }) => {
      return `${sign}${text}${text.endsWith('\n') ? '' : '\n\\ No newline at end of file\n'}`;
    });
    return [`@@ -${range(inOld)} +${range(inNew)} @@\n`, ...shown];
  });
  const [a, b] = ['a', 'b'].map((side) => quoted(`${side}/${path}`));
  const old = before === null ? 'new file mode 100644\n--- /dev/null' : `--- ${a}`;
  return [`diff --git ${a} ${b}\n${old}\n+++ ${b}\n`, ...body].join('');
}

/** For each index, how many lines before it have another sign. */
function countsWithout(lines: readonly Line[], without: Line['sign']): readonly number[] {
  const counts = [0];
  for (const { sign } of lines) counts.push((counts.at(-1) ?? 0) + Number(sign !== without));
  return counts;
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

/** The lines that stay or go are the user's. We composed the added ones, perhaps with a part of theirs. */
function diffLines(before: string, after: string, redact: Redact): readonly Line[] {
  const [old, now] = [linesOf(before, ' ', redact), linesOf(after, '+', exceptOwnWords(redact))];
  const texts = (lines: readonly Line[]) => lines.map(({ text }) => text);
  return alignment(texts(old), texts(now)).reduceRight(
    (lines, { start, removed, newStart, added }) => {
      const gone = old.slice(start, start + removed).map((line): Line => ({ ...line, sign: '-' }));
      return lines.toSpliced(start, removed, ...gone, ...now.slice(newStart, newStart + added));
    },
    old,
  );
}

const partReader = cachedByObject((redact: Redact) =>
  cachedByText(2 ** 19, (part) => linesOfDocument(part, redact)),
);

/** Each candidate asks about the same documents again. */
function linesOf(text: string, sign: Line['sign'], redact: Redact): Line[] {
  return documentTexts(text)
    .flatMap(partReader(redact))
    .map(({ text, isSecret }) => ({ sign, text, isSecret }));
}

function linesOfDocument(text: string, redact: Redact): readonly Omit<Line, 'sign'>[] {
  const ranges = rootsOf(text).flatMap(secretNodes).map(rangeOf);
  // The library's tree may end early in a Secret that only Go's parser accepts.
  if (documentsOf(text)?.some((document) => asMap(document).kind === 'Secret'))
    ranges.push([ranges[0]?.[0] ?? 0, text.trimEnd().length, 0]);
  const lines = text === '' ? [] : text.split(/(?<=\n)/);
  let end = 0;
  return lines.map((line, index) => {
    const start = end;
    end += line.length;
    // The redaction leaves out passwords that are common words, so their place counts too.
    let answer = ranges.some(([from, to]) => from < end && to > start) ? true : null;
    const isSecret = (): boolean => {
      answer ??= isSecretLine(lines, index, redact);
      return answer;
    };
    return { text: line, isSecret };
  });
}
