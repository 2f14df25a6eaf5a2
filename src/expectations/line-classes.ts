/**
 * What the checker reads from the words of a server, an app or Kubernetes. A line is classified
 * before its secrets are hidden. Where that takes a class away, the stored line ends with the
 * class's name, as in `connecting to ******: ECONNREFUSED [class: redis-error]`.
 */

export type LineClass = (line: string) => boolean;

const suffix = / \[class: ([\w, -]+)\]/g;
const declared = new Map<string, LineClass>();

/** Declares a class. Stored reports have its name, so the name must not change. */
export function lineClass(name: string, words: RegExp | LineClass): LineClass {
  const fits: LineClass = words instanceof RegExp ? (line) => words.test(line) : words;
  declared.set(name, fits);
  return (line) => storedClasses(line).includes(name) || fits(withoutClasses(line));
}

/** Declares a class for each name, and gives the first name that a line has. */
export function firstClassOf(
  table: Readonly<Record<string, RegExp>>,
): (line: string) => string | undefined {
  const classes = Object.entries(table).map(([name, words]) => ({
    name,
    has: lineClass(name, words),
  }));
  return (line) => classes.find(({ has }) => has(line))?.name;
}

export function withoutClasses(text: string): string {
  return text.replaceAll(suffix, '');
}

/** The text after `change`, which may hide or cut its words, with each line's classes kept. */
export function keepingClasses(text: string, change: (text: string) => string): string {
  const changed = change(withoutClasses(text));
  if (changed === text) return text;
  const [before, after] = [text.split('\n'), changed.split('\n')];
  if (before.length !== after.length) return withClassesOf(text, changed);
  return after.map((line, at) => withClassesOf(before[at] ?? '', line)).join('\n');
}

function withClassesOf(original: string, shown: string): string {
  const words = withoutClasses(original);
  const lost =
    words === shown ? [] : [...declared].filter(([, fits]) => fits(words) && !fits(shown));
  const names = new Set([...storedClasses(original), ...lost.map(([name]) => name)]);
  return names.size === 0 ? shown : `${shown} [class: ${[...names].sort().join(', ')}]`;
}

function storedClasses(text: string): readonly string[] {
  return [...text.matchAll(suffix)].flatMap(([, names = '']) => names.split(', '));
}
