/**
 * Stands in for `vitest` in the worker. Vitest loads all modules again for each run, whereas a test
 * collected here is a function that can be called once for each mutation.
 */

import * as vitest from 'vitest';

export const { expect, vi } = vitest;

type Body = (...row: unknown[]) => unknown;

export interface Test {
  readonly name: string;
  readonly run: () => Promise<void>;
}

let tests: Test[] = [];
let suites: { before: Body[]; after: Body[] }[] = [];
let imports = 0;
const finishers: Body[] = [];

/** Evaluates the test file anew, and reuses the modules that it imports. */
export async function collect(url: string): Promise<Test[]> {
  tests = [];
  suites = [{ before: [], after: [] }];
  await import(`${url}?${imports++}`);
  return tests;
}

function withEach(register: (name: string, body: Body) => void) {
  const each =
    (rows: readonly unknown[]) =>
    (name: string, ...rest: unknown[]): void => {
      const body = rest.find((argument) => typeof argument === 'function') as Body;
      const spread = rows.every(Array.isArray);
      for (const row of rows) register(name, () => (spread ? body(...(row as [])) : body(row)));
    };
  return Object.assign(each([[]]), { each });
}

export const describe = withEach((_name, body) => {
  const outer = suites;
  suites = [...outer, { before: [], after: [] }];
  body();
  suites = outer;
});

export const test = withEach((name, body) => {
  const enclosing = suites;
  const run = async (): Promise<void> => {
    try {
      for (const hook of enclosing.flatMap(({ before }) => before)) await hook();
      await body();
    } finally {
      for (const hook of enclosing.flatMap(({ after }) => after).reverse()) await hook();
      for (const hook of finishers.splice(0).reverse()) await hook();
    }
  };
  tests.push({ name, run });
});

export const it = test;

export function onTestFinished(hook: Body): void {
  finishers.push(hook);
}

export function beforeEach(hook: Body): void {
  suites.at(-1)?.before.push(hook);
}

export function afterEach(hook: Body): void {
  suites.at(-1)?.after.push(hook);
}
