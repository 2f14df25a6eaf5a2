import { notTestedPrefix } from './report.ts';

export type RemarkKind =
  /** What a run keeps or leaves out, as with `--only-redis`, and the namespace that the run chose. */
  | 'selection'
  /** A hook that an upgrade runs in production, and not in the run. */
  | 'untested-hook'
  /** Anything else that production does, and the run cannot. */
  | 'gap'
  | InputRemark['kind'];

/** A remark on an input of production that a run lacks. No edit to its files counts as tested. */
interface InputRemark {
  readonly kind: /** What production applies and a run does not. */
    | 'not-applied'
    /** What the plan supplies in its place. */
    | 'replaced';
  readonly text: string;
  /** Files and folders, as the user reaches them. */
  readonly files: readonly string[];
}

/** One line about how a set-up was read. It has a kind if a command shows it apart from the rest. */
export type Remark =
  | string
  | InputRemark
  | {
      readonly kind: Exclude<RemarkKind, InputRemark['kind']>;
      readonly text: string;
      readonly gap?: string;
    };

/** A remark that a required check names as not tested. */
export function gapRemark(gap: string, kind: 'gap' | 'untested-hook' = 'gap'): Remark {
  return { kind, text: notTestedPrefix + gap, gap };
}

export function gapsAmong(remarks: readonly Remark[]): string[] {
  const gaps = remarks.flatMap((one) => (typeof one !== 'string' && 'gap' in one ? one.gap : []));
  return [...new Set(gaps)];
}

export function unappliedFiles(remarks: readonly Remark[]): string[] {
  return remarks.flatMap((one) => (typeof one !== 'string' && 'files' in one ? one.files : []));
}

/** The lines, each once. */
export function remarkTexts(remarks: readonly Remark[]): string[] {
  return [...new Set(remarks.map((one) => (typeof one === 'string' ? one : one.text)))];
}

export function remarksOfKind(remarks: readonly Remark[], kind: RemarkKind): string[] {
  return remarkTexts(remarks.filter((one) => typeof one !== 'string' && one.kind === kind));
}
