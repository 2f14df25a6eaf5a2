/** Limits of what is read, far above real use. docs/reference/cli.md states them. */
export const inputLimits = {
  /** A file of manifests, values, a release or a plan, and its text once aliases are expanded. */
  fileBytes: 16 * 2 ** 20,
  /** Levels of maps and lists. A large CustomResourceDefinition has about 40. */
  depth: 200,
  /** Keys and values of a file once aliases are expanded. */
  values: 1_000_000,
  /** Words, punctuation, comments and line ends of a file. The parser keeps an object for each. */
  tokens: 4_000_000,
  /** A line of history.ndjson or events.ndjson. */
  lineBytes: 32 * 2 ** 20,
  /** How many times its size a compressed history may expand to, beyond one such line. */
  expansion: 100,
} as const;

export function mebibytes(bytes: number): string {
  return `${bytes / 2 ** 20} MiB`;
}
