import type { Mutant } from './mutants.ts';
import { type Site, sitesIn } from './sites.ts';

/** What must not be evaluated twice. */
const effects =
  /\+\+|--|[^=!<>]=[^=>]|\b(?:await|yield)\b|\.(?:pop|shift|push|add|delete|set|next|splice|sort)\(/;

/**
 * Tells which mutants would have given an expression another value while the unchanged code ran. A test that no
 * such value reaches cannot notice the mutant and need not be tried (Just, Ernst and Fraser: "Efficient mutation
 * analysis by propagating and partitioning infected execution states", 2014). A mistake here can only let a
 * mutant survive.
 */
export class Infection {
  /** Whether values are compared; otherwise every mutant counts whose expression is evaluated. */
  compares = true;
  readonly #mutants: readonly Mutant[];
  readonly #infected: Uint8Array;
  #isComparing = false;

  /** The watched code finds the newest one as a global. */
  constructor(mutants: readonly Mutant[]) {
    this.#mutants = mutants;
    this.#infected = new Uint8Array(mutants.length);
    Object.assign(globalThis, { $infection: this });
  }

  /** A file's JavaScript, doing the same as before and reporting here. */
  watched(file: string, text: string): string {
    const sitesOf = sitesIn(text);
    const sites = this.#mutants.flatMap((mutant, number) => {
      if (mutant.file !== file) return [];
      const found = sitesOf(mutant);
      if (found.length === 0) this.#infected[number] = 1;
      return found.map((site) => ({ ...site, number }));
    });
    const outerFirst = sites.toSorted((a, b) => a.start - b.start || b.end - a.end);
    const characters = [...text.split(''), ''];
    for (const site of outerFirst.toReversed()) {
      characters[site.start] = ` $infection.saw(${characters[site.start]}`;
      characters[site.end - 1] += `, ${site.number}, ${differs(site)})`;
    }
    return characters.join('');
  }

  saw<T>(value: T, number: number, differs: (value: T) => boolean): T {
    if (this.#isComparing || this.#infected[number] === 1) return value;
    this.#isComparing = true;
    try {
      if (!this.compares || differs(value)) this.#infected[number] = 1;
    } catch {
      this.#infected[number] = 1;
    }
    this.#isComparing = false;
    return value;
  }

  /** The mutants (their numbers) that made a difference since this was last asked. */
  take(): readonly number[] {
    const numbers = [...this.#infected.keys()].filter((number) => this.#infected[number] === 1);
    this.#infected.fill(0);
    return numbers;
  }
}

function differs({ changed, isCondition }: Site): string {
  if (effects.test(changed) || !compiles(changed)) return '() => true';
  return isCondition
    ? `($was) => !$was !== !(${changed})`
    : `($was) => !Object.is($was, ${changed})`;
}

function compiles(expression: string): boolean {
  try {
    new Function(`(${expression})`);
    return true;
  } catch {
    return false;
  }
}
