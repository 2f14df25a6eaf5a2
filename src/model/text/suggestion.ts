/**
 * The candidate that a mistyped word most likely meant; null when none is close. At most a third of
 * the letters may be wrong (Damerau-Levenshtein, where swapped neighbours count once); upper and
 * lower case are equal.
 */
export function closestName(word: string, candidates: Iterable<string>): string | null {
  let best: string | null = null;
  let bestDistance = Math.max(1, Math.floor(word.length / 3)) + 1;
  for (const candidate of candidates) {
    if (Math.abs(word.length - candidate.length) >= bestDistance) continue;
    const distance = editDistance(word.toLowerCase(), candidate.toLowerCase());
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** `; did you mean X?` for the end of an error's first sentence, or nothing. */
export function didYouMean(word: string, candidates: Iterable<string>, prefix = ''): string {
  const name = closestName(word, candidates);
  return name === null ? '' : `; did you mean ${prefix}${name}?`;
}

/** A hint for a made-up name such as `master-kill`, with the first candidates that share a word. */
export function sharingWords(name: string, candidates: readonly string[]): string {
  const words = name.toLowerCase().split(/[-_ ]/);
  const like = candidates.filter((one) => one.split('-').some((word) => words.includes(word)));
  return like.length === 0 ? '' : `; did you mean ${like.slice(0, 3).join(' or ')}?`;
}

export function editDistance(a: string, b: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let row = 1; row <= a.length; row++) {
    const current = [row];
    for (let column = 1; column <= b.length; column++) {
      const same = a[row - 1] === b[column - 1];
      let distance = Math.min(
        (last[column] ?? 0) + 1,
        (current[column - 1] ?? 0) + 1,
        (last[column - 1] ?? 0) + (same ? 0 : 1),
      );
      const swapped = a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1];
      if (row > 1 && column > 1 && swapped) {
        distance = Math.min(distance, (beforeLast[column - 2] ?? 0) + 1);
      }
      current.push(distance);
    }
    beforeLast = last;
    last = current;
  }
  return last[b.length] ?? 0;
}
