/** Which line of a Helm template wrote a line of its output, where the two texts prove it. */

export interface TemplateLine {
  readonly text: string;
  /** The text with `actionMark` for each character of an action. */
  readonly masked: string;
  /** From 1. */
  readonly number: number;
  /** The text before its first action. */
  readonly literal: string;
  readonly hasAction: boolean;
  /** The branches of `if`, `with`, `range` and `define` that it is in, by their offsets. */
  readonly branches: readonly number[];
}

/** A comment or an action. Strings in an action may hold braces. */
const action = /\{\{(?:- )?\/\*.*?\*\/(?: -)?\}\}|\{\{(?:"(?:\\.|[^"\\])*"|`[^`]*`|[^"`])*?\}\}/gs;
export const actionMark = '\0';

/**
 * A line that is under no other condition than the object's `kind` was surely rendered. If only one
 * line of the object begins as it does, that line is its output.
 * @param rendered the lines of one rendered document
 * @param index of the wanted line among them
 * @returns null for what a helper, a value or a further condition wrote
 */
export function templateLineOf(
  template: string,
  rendered: readonly string[],
  index: number,
): number | null {
  const outputsOf = ({ literal, hasAction }: TemplateLine): number[] =>
    rendered.flatMap((line, at) =>
      (hasAction ? line.startsWith(literal) : line.trimEnd() === literal) ? at : [],
    );
  const documents = templateDocuments(template).map((all) => all.filter(({ literal }) => literal));
  const ofKind = documents.flatMap((lines) =>
    lines
      .filter((line) => line.literal.startsWith('kind:') && outputsOf(line).length > 0)
      .map((kind) =>
        lines.filter(({ branches }) => branches.every((one) => kind.branches.includes(one))),
      ),
  );
  // Among several of one kind, a document is ruled out by a line that the object lacks.
  const [document, ...others] = ofKind.filter(
    (lines) => ofKind.length === 1 || lines.every((line) => outputsOf(line).length > 0),
  );
  if (document === undefined || others.length > 0) return null;
  return document.find((line) => outputsOf(line).join() === `${index}`)?.number ?? null;
}

/** The lines of each YAML document. Each ends with an empty line in place of what follows it. */
export function templateDocuments(template: string): TemplateLine[][] {
  const texts = template.split(/\r?\n/);
  const actions = [...template.matchAll(action)];
  const masked = template.replaceAll(action, (text) => text.replaceAll(/[^\n]/g, actionMark));
  const documents: TemplateLine[][] = [[]];
  const branches: number[] = [];
  let offset = 0;
  for (const [at, line] of [...masked.split('\n'), ''].entries()) {
    const isEnd = line.split(actionMark)[0]?.trimEnd() === '---';
    const text = isEnd ? '' : (texts[at] ?? '');
    const own = line.slice(0, text.length);
    documents.at(-1)?.push({
      number: at + 1,
      text,
      masked: own,
      literal: own.split(actionMark)[0]?.trimEnd() ?? '',
      hasAction: own.includes(actionMark),
      branches: [...branches],
    });
    if (isEnd) documents.push([]);
    offset += line.length + 1;
    for (let next = actions[0]; next && next.index < offset; next = actions[0]) {
      actions.shift();
      const word = /^\{\{-?\s*(if|with|range|define|block|else|end)\b/.exec(next[0])?.[1];
      if (word === 'end' || word === 'else') branches.pop();
      if (word !== undefined && word !== 'end') branches.push(next.index);
    }
  }
  return documents;
}
