import type { Reporter, TestModule, TestSpecification } from 'vitest/node';
import { clock } from './test-summary.ts';

const everyMs = 15_000;

/** Says how many test files have ended, at most once in `everyMs`. */
export default class ProgressReporter implements Reporter {
  #files = 0;
  #ended = 0;
  #startMs = performance.now();
  #printedMs = performance.now();

  onTestRunStart(specifications: readonly TestSpecification[]): void {
    this.#files = specifications.length;
    this.#ended = 0;
    this.#startMs = performance.now();
  }

  onTestModuleEnd(module: TestModule): void {
    this.#ended++;
    if (performance.now() - this.#printedMs < everyMs) return;
    this.#printedMs = performance.now();
    const since = clock((performance.now() - this.#startMs) / 1000);
    console.log(`[${this.#ended} of ${this.#files} files, ${since}] ${module.relativeModuleId}`);
  }
}
