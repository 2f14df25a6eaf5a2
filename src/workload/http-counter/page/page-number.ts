/** Digits, perhaps in groups: `1,234`, with a narrow space in French, `12,34,567` in India. */
const number = String.raw`\d{1,2}(?:,\d\d)+,\d{3}|\d+(?:[.,'’ \u00a0\u2009\u202f]\d{3})*`;
/** In `1st`, `2nd` the letters after the number change with it. */
const ordinal = /^(st|nd|rd|th)\b/;
/** How many characters before the number identify it; half as many after it do. */
const widths = [24, 10, 4];

/** A number on a page that grows with every request. */
interface Growing {
  /** Finds it again by the words around it. */
  readonly pattern: string;
  readonly values: readonly number[];
}

/**
 * The numbers that grow with every request. A clock or an uptime may grow too, so numbers that grow
 * by exactly one are preferred.
 */
export function countingNumbers(bodies: readonly string[]): readonly Growing[] {
  const all = widths.map((width) => growingNumbers(bodies, width));
  const byOne = all.map((growing) =>
    growing.filter(({ values }) => values.every((value, at) => value === (values[0] ?? 0) + at)),
  );
  // A number that counts exactly and has little text around it is better than a clock with much. If
  // there is none, fewer words may find one, because those further off change.
  return [...byOne, ...all].find((growing) => growing.length > 0) ?? [];
}

function growingNumbers(bodies: readonly string[], width: number): readonly Growing[] {
  const [first = ''] = bodies;
  return [...new Set(patternsIn(first, width))].flatMap((pattern): Growing[] => {
    const search = new RegExp(pattern);
    const values = bodies.flatMap((body) => readPageNumber(body, search) ?? []);
    const grows = values.every((value, at) => at === 0 || value > (values[at - 1] ?? 0));
    return values.length === bodies.length && values.length > 1 && grows
      ? [{ pattern, values }]
      : [];
  });
}

/** One pattern for each number on the page, made from the words before and after it on its line. */
function patternsIn(body: string, width: number): readonly string[] {
  return [...body.matchAll(new RegExp(number, 'g'))].map((match) => {
    const before = body
      .slice(Math.max(0, match.index - width), match.index)
      .split('\n')
      .at(-1);
    const end = match.index + match[0].length;
    const after = body.slice(end, end + width / 2).split('\n')[0];
    // A number alone on its line is recognised by that, because other pages, such as an error,
    // contain numbers too.
    if (!before && !after) return `(?:^|\\n)(${number})(?=[\\r\\n]|$)`;
    const rest = after?.replace(ordinal, '');
    return `${words(before)}(${number})${rest === after ? '' : '(?:st|nd|rd|th)'}${words(rest)}`;
  });
}

/** The words literally, except for digits, which may change on the next page. */
function words(text = ''): string {
  return text.replaceAll(/[.*+?^${}()|[\]\\/]/g, '\\$&').replaceAll(/\d+/g, '\\d+');
}

/** The number in the pattern's first group (or in the whole match); null when there is none. */
export function readPageNumber(body: string, pattern: RegExp): number | null {
  const match = pattern.exec(body);
  const digits = match ? wholeNumber(body, match).replaceAll(/[^\d]/g, '') : '';
  return digits !== '' && Number.isSafeInteger(Number(digits)) ? Number(digits) : null;
}

const groupsAfter = /^(?:[,.'’\u00a0\u2009\u202f]\d{3})+(?!\d|[.,]\d)/;
const groupsBefore =
  /(?<![\d.,'’])\d{1,3}(?:[,.'’\u00a0\u2009\u202f]\d{3})*[,.'’\u00a0\u2009\u202f]$/;
/** `999,999,999,999,` */
const maxGroupChars = 16;

/**
 * A pattern such as `(\d+) visits` was written when the number was small: in `1,234 visits` it
 * finds only 234, so the rest of the number is added. In JSON a comma separates two numbers, so
 * nothing is added there.
 */
function wholeNumber(body: string, match: RegExpExecArray): string {
  const found = match[1] ?? match[0];
  if (found.length > 3 || !/^\d+$/.test(found) || /^\s*[[{]/.test(body)) return found;
  const start = match.index + match[0].indexOf(found);
  const end = start + found.length;
  const after = groupsAfter.exec(body.slice(end, end + maxGroupChars))?.[0] ?? '';
  const before =
    found.length === 3
      ? (groupsBefore.exec(body.slice(Math.max(0, start - maxGroupChars), start))?.[0] ?? '')
      : '';
  return `${before}${found}${after}`;
}
