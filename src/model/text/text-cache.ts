/** Remembers a pure function's results for the texts that were last used, up to a total length. */
export function cachedByText<T>(
  maxLength: number,
  compute: (text: string) => T,
): (text: string) => T {
  const results = new Map<string, T>();
  let length = 0;
  return (text) => {
    const result = results.has(text) ? (results.get(text) as T) : compute(text);
    if (!results.delete(text)) length += text.length;
    results.set(text, result);
    for (const oldest of length > maxLength ? results.keys() : []) {
      results.delete(oldest);
      length -= oldest.length;
      if (length <= maxLength) break;
    }
    return result;
  };
}
