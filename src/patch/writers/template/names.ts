/** Writes rendered names and labels as the chart's own templates do. */
import { actionMark } from '../../../kube/helm/template-line.ts';
import { depthOf, type Layout, linesUnder } from './layout.ts';

const valueOfKey = (keys: string) =>
  new RegExp(String.raw`(?<=(?<![\w./-])(?:${keys}): +["']?)[^\s,}"']+`);

/** For each rendered match, the text with actions that wrote it. The first layout wins. */
function expressionsOf(layouts: readonly Layout[], value: RegExp): ReadonlyMap<string, string> {
  const pairs = layouts.flatMap(({ lines, output, sources }) =>
    output.flatMap((text, at): [string, string][] => {
      const line = lines[sources[at] ?? -1];
      const [rendered, masked] = [value.exec(text), value.exec(line?.masked ?? '')];
      if (!line || !rendered || !masked?.[0].includes(actionMark)) return [];
      const written = line.text.slice(masked.index, masked.index + masked[0].length);
      return [[rendered[0], written.replace(/\s*\|\s*s?quote\b/, '')]];
    }),
  );
  return new Map(pairs.toReversed());
}

/** An action, or a word with the ordinal or suffix that may follow a name in it. A path has no name. */
const words =
  /\{\{.*?\}\}|(?<![\w$-])(?:(?<!\/)|(?=[\w-]+-&))([a-z\d][a-z\d-]*?)(-\d*|-data)?(?![\w-]|\/\w|:\s|\.(?:conf|sh|acl)\b)/g;

/** The names that a text may use. */
export function namesIn(text: string): readonly string[] {
  return [...text.matchAll(words)].flatMap(([whole, name]) =>
    name ? [...new Set([whole, name])] : [],
  );
}

/** @param literal text whose names the template spells out itself */
export function withNames(
  added: readonly string[],
  layouts: readonly Layout[],
  literal: string,
): readonly string[] {
  const names = new Map(
    expressionsOf(layouts, valueOfKey('name|serviceName|claimName|secretName')),
  );
  for (const name of namesIn(literal)) names.delete(name);
  const namespaces = expressionsOf(layouts.slice(0, 1), valueOfKey('namespace'));
  return added.map((line) => {
    const known = /^\s*namespace:/.test(line) ? namespaces : names;
    return line.replaceAll(
      words,
      (whole, name = '', suffix = '') =>
        known.get(whole) ?? (known.has(name) ? `${known.get(name)}${suffix}` : whole),
    );
  });
}

/** Writes the namespace in a host name as the templates do in theirs, or else in their metadata. */
export function withNamespace(
  added: readonly string[],
  layouts: readonly Layout[],
): readonly string[] {
  const inHost = /(?<=\.)[^\s.]+(?=\.svc\b)/;
  const known = new Map([
    ...expressionsOf(layouts, valueOfKey('namespace')),
    ...expressionsOf(layouts, inHost),
  ]);
  return added.map((line) =>
    line.replaceAll(new RegExp(inHost, 'g'), (name) => known.get(name) ?? name),
  );
}

/**
 * Puts the workload's own selector in place of a new one, and passes the other lines through `rest`.
 * Null if the template does not have it in one piece.
 */
export function withSelector(
  added: readonly string[],
  { lines, output, sources }: Layout,
  rest: (lines: readonly string[]) => readonly string[],
): readonly string[] | null {
  const at = added.findIndex((line) => /^ *(labelS|s)elector:$/.test(line));
  const head = added[at];
  if (head === undefined)
    return added.some((line) => line.includes('matchLabels')) ? null : rest(added);
  const ownAt = sources[output.findIndex((line) => /^ {1,4}selector:/.test(line))] ?? -1;
  const [own, below] = [lines[ownAt], linesUnder(lines, ownAt)];
  if (!own || (below.at(-1) ?? own).branches.length !== own.branches.length) return null;
  const depth = depthOf(head) ?? 0;
  const shift = depth - (depthOf(own.text) ?? 0);
  const reindented = (text: string) =>
    text.replace(/(?<=\bn?indent )\d+/, (columns) => String(Number(columns) + shift));
  const shifted = (text: string) =>
    text.replace(/^ +/, ({ length }) => ' '.repeat(Math.max(0, length + shift)));
  const end = added.findIndex((line, index) => index > at && (depthOf(line) ?? 0) <= depth);
  return [
    ...rest(added.slice(0, at)),
    reindented(own.text.replace(/^ *selector:/, head)),
    ...below.map(({ text }) => reindented(shifted(text))),
    ...rest(end < 0 ? [] : added.slice(end)),
  ];
}
