export type RemarkKind =
  /** What a run keeps or leaves out, as with `--only-redis`, and the namespace that the run chose. */
  | 'selection'
  /** A hook that an upgrade runs in production, and not in the run. */
  | 'untested-hook'
  /** What production applies and a run does not. */
  | 'not-applied';

/** One line about how a set-up was read. It has a kind if a command shows it apart from the rest. */
export type Remark = string | { readonly kind: RemarkKind; readonly text: string };

/** The lines, each once. */
export function remarkTexts(remarks: readonly Remark[]): string[] {
  return [...new Set(remarks.map((one) => (typeof one === 'string' ? one : one.text)))];
}

export function remarksOfKind(remarks: readonly Remark[], kind: RemarkKind): string[] {
  return remarkTexts(remarks.filter((one) => typeof one !== 'string' && one.kind === kind));
}
