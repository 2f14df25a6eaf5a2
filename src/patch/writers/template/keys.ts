/** Which keys a template can write under any values. A rendering shows only those of the tested ones. */

import { chartContent } from '../../../kube/helm/chart-content.ts';
import type { FetchedChart } from '../../../kube/helm/chart-source.ts';
import { type TemplateLine, templateDocuments } from '../../../kube/helm/template-line.ts';
import { type Layout, linesUnder, literalsOf, writtenDepth } from './layout.ts';

const helperCall = /\{\{[-\s(]*(?:include|template)\s+"([^"]+)"/;
const controlAction = /\{\{-?\s*(if|with|range|define|else|end)\b.*?\}\}/g;

/** Whether the template, a helper or a value can write this key into the map below a line. */
export function mayWriteKey(
  { lines, chart }: Layout,
  parentAt: number,
  depth: number,
  key: string,
): boolean {
  const followed = new Set<string>();
  const inAction = (text: string): boolean => {
    const name = helperCall.exec(text)?.[1];
    // A value that is written as a whole can have any key.
    if (name === undefined) return !/\{\{-?\s*fail\b/.test(text);
    if (followed.has(name)) return false;
    followed.add(name);
    const body = helperLines(chart, name);
    return body.length === 0 || inLines(withoutControl(body));
  };
  const inLines = (all: readonly TemplateLine[], column?: number): boolean => {
    const written = all.filter((line) => writtenDepth(line) !== null);
    const depths = written.map((line) => writtenDepth(line) ?? 0);
    const own = column ?? Math.min(...depths);
    let isInList = false;
    return written.some((line, at) => {
      if (depths[at] === own + 0.5) isInList = true;
      if (depths[at] !== own) return false;
      // The items of a list may stand in the column of its key.
      if (line.literal === '')
        return !(isInList && isOnlyAction(line) && !isHelper(line)) && inAction(line.text);
      isInList = line.text.trimEnd().endsWith(':') && depths[at + 1] === own;
      return keyOf(line.text) === key;
    });
  };
  const open = withoutControl(lines.slice(parentAt));
  const [parent] = open;
  const isWrittenInline = parent?.text.match(/\bnindent (\d+)/)?.[1] === String(depth);
  return (isWrittenInline && inAction(parent.text)) || inLines(linesUnder(open, 0), depth);
}

export function keyOf(line: string): string | undefined {
  return /^ *["']?([\w./-]+)["']?:(\s|\{\{|$)/.exec(line)?.[1];
}

function isOnlyAction(line: TemplateLine): boolean {
  return literalsOf(line).join('').trim() === '';
}

function isHelper({ text }: TemplateLine): boolean {
  return helperCall.test(text);
}

/** The lines as if every branch were taken. */
function withoutControl(lines: readonly TemplateLine[]): readonly TemplateLine[] {
  const text = lines.map((line) => line.text).join('\n');
  return templateDocuments(text.replaceAll(controlAction, '')).flat();
}

/** The definition of a named template; empty if it is in an archive. */
function helperLines(chart: FetchedChart, name: string): readonly TemplateLine[] {
  return [...chartContent(chart)].flatMap(([path, read]) => {
    const text = path.includes('templates/') ? read().toString() : '';
    const start = [...text.matchAll(/\{\{-?\s*define\s+"([^"]+)"/g)].find(
      ([, own]) => own === name,
    );
    if (!start) return [];
    return templateDocuments(text.slice(start.index))
      .flat()
      .filter(({ number, branches }) => number === 1 || branches.includes(0));
  });
}
