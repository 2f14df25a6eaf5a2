import { writeFileSync } from 'node:fs';
import type { Reporter, TestModule, TestSpecification } from 'vitest/node';
import { durationsVariable } from './durations.ts';
import { clock } from './summary.ts';

const everyMs = 15_000;

/** Says how many test files have ended, at most once in `everyMs`, and records their durations. */
export default class ProgressReporter implements Reporter {
  #files = 0;
  #ended = 0;
  #startMs = performance.now();
  #printedMs = performance.now();
  readonly #durations: Record<string, number> = {};

  onTestRunStart(specifications: readonly TestSpecification[]): void {
    this.#files = specifications.length;
    this.#ended = 0;
    this.#startMs = performance.now();
  }

  onTestModuleEnd(module: TestModule): void {
    this.#ended++;
    // vitest's JSON report leaves out the loading and `beforeAll`, where many files do their work.
    const { collectDuration, duration } = module.diagnostic();
    this.#durations[module.relativeModuleId] = Math.round(collectDuration + duration);
    if (performance.now() - this.#printedMs < everyMs) return;
    this.#printedMs = performance.now();
    const since = clock((performance.now() - this.#startMs) / 1000);
    console.log(`[${this.#ended} of ${this.#files} files, ${since}] ${module.relativeModuleId}`);
  }

  onTestRunEnd(): void {
    const file = process.env[durationsVariable];
    if (file !== undefined) writeFileSync(file, JSON.stringify(this.#durations));
  }
}
