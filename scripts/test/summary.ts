import { relative } from 'node:path';
import type { Durations } from './durations.ts';
import { type Part, type PartName, selects } from './tiers.ts';

export interface PartResult {
  readonly part: PartName;
  readonly passed: number;
  readonly failed: number;
  readonly seconds: number;
}

/** How long each part took, as lines of text. Parts may overlap, so the total is not their sum. */
export function timeTable(results: readonly PartResult[], totalSeconds: number): string {
  const lines = results.map(
    ({ part, passed, failed, seconds }) =>
      `${part.padEnd(12)} ${clock(seconds).padStart(7)}  ${passed} passed, ${failed} failed`,
  );
  return [...lines, `${'together'.padEnd(12)} ${clock(totalSeconds).padStart(7)}`].join('\n');
}

/** The `count` slowest files of a part, as lines of text. */
export function slowestFiles(part: PartName, durations: Durations, count: number): string[] {
  return Object.entries(durations)
    .toSorted(([, a], [, b]) => b - a)
    .slice(0, count)
    .map(([file, ms]) => `${part.padEnd(12)} ${clock(ms / 1000).padStart(7)}  ${file}`);
}

/** Minutes and seconds, `3:07`. */
export function clock(seconds: number): string {
  const whole = Math.round(seconds);
  return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, '0')}`;
}

/** What is used of vitest's JSON report. */
export interface VitestSummary {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly success: boolean;
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly message: string;
    readonly assertionResults: readonly {
      readonly fullName: string;
      readonly status: string;
      readonly tags: readonly string[];
      readonly failureMessages: readonly string[] | null;
    }[];
  }[];
}

const messageLines = 12;

/** Each test that failed, and each file that did not load: where, its name, the first lines of why. */
export function failuresOf({ testResults }: VitestSummary, root: string): string[] {
  return testResults.flatMap(({ name, status, message, assertionResults }) => {
    const file = name.startsWith(`${root}/`) ? name.slice(root.length + 1) : name;
    const failed = assertionResults.filter((test) => test.status === 'failed');
    if (failed.length === 0 && status === 'failed')
      return [withMessage(`${file} did not load`, message)];
    return failed.map((test) =>
      withMessage(`${file} > ${test.fullName}`, (test.failureMessages ?? []).join('\n')),
    );
  });
}

/**
 * The test files in which every test was skipped, which is what a file does when the machine lacks
 * something, without those that are `expected` to. A file with only another part's tests is not skipped.
 */
export function skippedFiles(
  { testResults }: VitestSummary,
  root: string,
  expected: readonly string[],
  part: Part,
): string[] {
  const ran = ({ status }: { readonly status: string }) => ['passed', 'failed'].includes(status);
  return testResults
    .filter(({ status, assertionResults }) => status !== 'failed' && !assertionResults.some(ran))
    .filter(
      ({ assertionResults: tests }) =>
        tests.length === 0 || tests.some(({ tags }) => selects(part, tags)),
    )
    .map(({ name }) => relative(root, name))
    .filter((file) => !expected.includes(file));
}

function withMessage(what: string, why: string): string {
  const lines = why
    .split('\n')
    .map((line) => line.trimEnd())
    .filter((line) => line !== '');
  const shown = lines.slice(0, messageLines).map((line) => `  ${line}`);
  return [what, ...shown, ...(lines.length > messageLines ? ['  …'] : [])].join('\n');
}
