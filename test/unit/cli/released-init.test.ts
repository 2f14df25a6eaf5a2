import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readInputs } from '../../../src/action/inputs.ts';
import { faultsText } from '../../../src/model/fault-step.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { chooseRows } from '../../../src/trials/suite/choice.ts';
import { readFacts } from '../../../src/trials/suite/facts.ts';
import { type FakeRunner, openRunner } from '../action/runner.ts';
import { listOf } from '../topology/listed-faults.ts';
import { unpackReleased } from './released-fixture.ts';

const cwd = process.cwd();
const read = (path: string) => readFileSync(path, 'utf8');
const action: { inputs: Record<string, { default?: string }> } = parse(
  read(join(import.meta.dirname, '../../../action.yml')),
);

/**
 * Each folder has an example and what `init` wrote for it. Its faults.json has the faults that the
 * release planned on kind, for a run and for each row of the suite.
 */
describe.each(
  ['shop', 'sentinel', 'cluster'].flatMap((name) => [
    ['2f699c03', name, 'master-delete'],
    ['f47e1052', name, 'master-delete, process-kill'],
    ['9fa01e2d', name, 'master-delete, process-kill'],
  ]),
)('what init of %s wrote for %s', (release, name, faults) => {
  let runner: FakeRunner;
  beforeEach(() => {
    runner = openRunner();
    process.chdir(join(unpackReleased(`${release}-init`, runner.dir), name));
  });
  afterEach(() => {
    process.chdir(cwd);
    runner[Symbol.dispose]();
  });

  /** @param evaluated the inputs that are expressions in the workflow */
  async function stepOf(workflow: string, job: string, evaluated: Record<string, string>) {
    const { steps } = parse(read(`.github/workflows/${workflow}.yml`), { schema: 'failsafe' }).jobs[
      job
    ];
    for (const [input, spec] of Object.entries(action.inputs))
      runner.with({ [input]: spec.default ?? '' });
    runner.with({ ...steps.find(({ id = '' }) => id === 'chaos').with, ...evaluated });
    const { planPath, source, suite } = readInputs();
    return { plan: await planFrom(planPath, source, 'kind'), only: suite?.only ?? null };
  }

  test('the required check plans the same faults, and the default crash', async () => {
    const { plan } = await stepOf('redis-chaos', 'redis-chaos', { base: 'HEAD^1' });
    const { defaultCrash, defaultClaims: _, ...given } = plan.faults;
    expect(given).toEqual(JSON.parse(read('faults.json')).run);
    expect(faultsText(listOf(plan))).toBe(defaultCrash ? `${faults}, process-kill` : faults);
    // A change that only lengthens the outage therefore keeps its exit code.
  });

  test('the nightly keeps its rows, claims and faults', async () => {
    const { matrix } = parse(read('.github/workflows/redis-chaos-nightly.yml')).jobs.suite.strategy;
    const { name: _, ...inputs } = matrix.include[0];
    const evaluated = { ...inputs, seed: '' };
    const { plan, only } = await stepOf('redis-chaos-nightly', 'suite', evaluated);
    const { signal } = new AbortController();
    // Only a plan with steps reports progress here.
    const facts = await readFacts(plan, {
      runId: 'r',
      stateDir: runner.dir,
      progress: null as never,
      signal,
    });
    const rows = chooseRows(facts.plan, facts, only)
      .filter(({ obstacle }) => obstacle === null)
      .map(({ id, claimed, plan: { faults } }) => ({ id, claimed, faults }));
    const added = [
      'reused-address',
      'start-without-dns',
      'all-sentinels-delete',
      ...(release === '9fa01e2d' ? [] : ['late-master', 'all-reboot']),
    ];
    const planned = JSON.parse(read('faults.json')).rows;
    // That release's nightly names no claims, so the suite infers that these servers survive a full restart.
    const inferring = (row: (typeof rows)[number]) => ({
      ...row,
      claimed: row.claimed || row.id === 'all-delete',
      faults: { ...row.faults, claims: [...row.faults.claims, 'all'] },
    });
    expect(rows.filter(({ id }) => !added.includes(id))).toEqual(
      release === '2f699c03' ? planned.map(inferring) : planned,
    );
  });
});
