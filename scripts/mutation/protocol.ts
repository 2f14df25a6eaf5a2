import type { Mutant } from './mutants.ts';

/** A test by its file and name. */
export interface TestName {
  readonly file: string;
  readonly name: string;
}

export interface BaselineTest extends TestName {
  /** About how much work it is to load its file and run it. */
  readonly costMs: number;
}

/** `testFiles`: whose tests may notice one of the mutants. */
export interface BaselineRequest {
  readonly kind: 'baseline';
  readonly mutants: readonly Mutant[];
  readonly testFiles: readonly string[];
}

/** A test as it went unmutated. */
export interface Covering extends BaselineTest {
  /** The mutants (their numbers) that change a value while it runs, or while its file loads. */
  readonly covers: readonly number[];
}

/** What a test (or loading its file, for the first of its tests) made of a mutant. */
export interface Noticed extends BaselineTest {
  readonly fate: 'killed' | 'hung';
  readonly why: string;
}

/** How a mutant fared; `invalid`: it changes a type alone, or is no TypeScript any more. */
export type Fate = Noticed | { readonly fate: 'survived' | 'invalid'; readonly isCutShort?: true };

export interface TryRequest {
  readonly kind: 'try';
  readonly mutant: Mutant;
  readonly tests: readonly BaselineTest[];
  /** After so much work no further test begins. */
  readonly effortMs: number;
}

export type Request = BaselineRequest | TryRequest;

export type Answer =
  | { readonly kind: 'baseline'; readonly tests: readonly Covering[] }
  | { readonly kind: 'fate'; readonly fate: Fate; readonly memoryMb: number }
  | { readonly kind: 'broken'; readonly message: string };
