import { asList, asMap, isMap } from '../../model/json-value.ts';

/** Splits a text into lines, and then a line into words. Base64 stays one word. */
const separators = [/\n/, /([^\w+/=]+)/];

/**
 * Masks the words in which two renderings of the same files differ: the passwords that a chart
 * draws, and their checksums. The words around them still count.
 */
export function withoutDrawn(first: unknown, second: unknown): unknown {
  if (typeof first === 'string' && typeof second === 'string') return maskedText(first, second, 0);
  if (Array.isArray(first)) return first.map((one, at) => withoutDrawn(one, asList(second)[at]));
  if (!isMap(first)) return first;
  return Object.fromEntries(
    Object.entries(first).map(([key, one]) => [key, withoutDrawn(one, asMap(second)[key])]),
  );
}

function maskedText(first: string, second: string, depth: number): unknown {
  if (first === second) return first;
  const separator = separators[depth];
  if (separator === undefined) return null;
  const [ours, theirs] = [first.split(separator), second.split(separator)];
  // Texts that cannot be aligned stay as they are, and so count as a change.
  if (ours.length !== theirs.length) return first;
  return ours.map((part, at) => maskedText(part, theirs[at] ?? '', depth + 1));
}
