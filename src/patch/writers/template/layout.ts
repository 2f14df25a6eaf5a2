/** Which lines of a template likely wrote an object. Only a rendering can prove an edit of them. */
import type { FetchedChart } from '../../../kube/helm/chart-source.ts';
import {
  actionMark,
  type TemplateLine,
  templateDocuments,
} from '../../../kube/helm/template-line.ts';
import { chartOriginOf } from '../../../kube/manifest-source.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Draft } from '../../ports.ts';

export interface Layout {
  readonly file: string;
  readonly chart: FetchedChart;
  /** The object's document in the template. */
  readonly lines: readonly TemplateLine[];
  /** The same document as Helm rendered it. */
  readonly output: readonly string[];
  /** For each line of the output, its index in `lines`; -1 where a helper or a value wrote it. */
  readonly sources: readonly number[];
}

/** Null for an object that no template of the user's wrote. */
export function layoutOf(object: KubeObject, draft: Draft): Layout | null {
  const { templateFile: file, output: all = [], release } = chartOriginOf(object) ?? {};
  const text = file ? draft.read(file) : null;
  if (!file || !release || text === null) return null;
  const output = all.slice(1, all.findLastIndex((line) => !/^(---)?\s*$/.test(line)) + 1);
  const kindAt = output.findIndex((line) => line.startsWith('kind:'));
  const found = ({ sources }: Layout) => sources.filter((at) => at >= 0).length;
  const layouts = templateDocuments(text)
    .map((lines) => ({
      file,
      chart: release.chart,
      lines,
      output,
      sources: matched(lines, output),
    }))
    .filter(({ sources }) => (sources[kindAt] ?? -1) >= 0);
  return layouts.toSorted((a, b) => found(b) - found(a))[0] ?? null;
}

/** The texts around a line's actions. */
export function literalsOf({ masked }: TemplateLine): readonly string[] {
  return masked.trimEnd().split(new RegExp(`${actionMark}+`));
}

function canWrite([first = '', ...rest]: readonly string[], line: string): boolean {
  if (rest.length === 0) return line.trimEnd() === first;
  // An action at the end may begin with a line break.
  const padded = `${line} `;
  let at = padded.startsWith(first) ? first.length : -1;
  for (const literal of rest) {
    const found = at < 0 ? -1 : padded.indexOf(literal, at);
    at = found < 0 ? -1 : found + literal.length;
  }
  return at >= 0 && line.trimEnd().endsWith(rest.at(-1) ?? '');
}

/** The common subsequence with the most literal text. */
function matched(lines: readonly TemplateLine[], output: readonly string[]): readonly number[] {
  const width = output.length + 1;
  const best = new Uint32Array((lines.length + 1) * width);
  const score = (line: number, at: number) => best[line * width + at] ?? 0;
  for (const [line, literals] of lines.map(literalsOf).entries()) {
    const weight = literals.join('').trim().length;
    for (const [at, text] of output.entries()) {
      const paired = canWrite(literals, text) ? score(line, at) + weight : 0;
      best[(line + 1) * width + at + 1] = Math.max(
        paired,
        score(line, at + 1),
        score(line + 1, at),
      );
    }
  }
  const sources = output.map(() => -1);
  for (let [line, at] = [lines.length, output.length]; line > 0 && at > 0;) {
    if (score(line, at) === score(line - 1, at)) line--;
    else if (score(line, at) === score(line, at - 1)) at--;
    else sources[--at] = --line;
  }
  return sources;
}

/** How deep a line is. A list's item is below a key in the same column. Null without content. */
export function depthOf(text: string): number | null {
  const [, blanks, dash] = /^( *)(?:(-(?: |$))|[^\s#])/.exec(text) ?? [];
  return blanks === undefined ? null : blanks.length + (dash ? 0.5 : 0);
}

const silentAction = /^\s*\{\{-?\s*((if|with|range|define|else|end)\b|\/\*|\$\w+\s*:?=)/;

/** The same for what a line of a template writes. */
export function writtenDepth(line: TemplateLine): number | null {
  if (literalsOf(line).join('').trim() !== '') return depthOf(line.text);
  if (!line.text.includes('{{') || silentAction.test(line.text)) return null;
  const indent = /\bn?indent (\d+)/.exec(line.text)?.[1];
  return indent === undefined ? depthOf(line.text) : Number(indent);
}

/** The template lines nested under line `at`, whether or not the current values render them. */
export function linesUnder(lines: readonly TemplateLine[], at: number): readonly TemplateLine[] {
  const depth = depthOf(lines[at]?.text ?? '') ?? Infinity;
  const rest = lines.slice(at + 1);
  const end = rest.findIndex((line) => (writtenDepth(line) ?? Infinity) <= depth);
  const inner = end < 0 ? rest : rest.slice(0, end);
  return inner.slice(0, inner.findLastIndex((line) => writtenDepth(line) !== null) + 1);
}
