import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { serverRules } from '../../../src/lint/catalogue.ts';
import { confirmCommand } from '../../../src/lint/confirm-command.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { planFrom } from '../../../src/source/plan-from.ts';

/** Goal: whatever the linted plan asks for, the command that confirms a finding is accepted. */

const dir = mkdtempSync(join(tmpdir(), 'rkc-confirm-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));
const planPath = join(dir, 'my plan.yaml');
const steps = 'faults: {steps: [{fault: master-delete}, {fault: partition}]}';

function commandFor(plan: string, ruleFlags: string): string {
  writeFileSync(planPath, plan);
  const ofPlan = parsePlan(plan, planPath).values;
  const shown = { set: (ofPlan.set ?? []).map((one) => one.replace('hunter22', '***')) };
  return confirmCommand({ planPath, ofPlan, ofFlags: {}, shown }, ruleFlags);
}

async function pasted(command: string) {
  const words = execFileSync('sh', ['-c', `printf '%s\\0' ${command}`], { encoding: 'utf8' });
  const invocation = parseArguments(words.split('\0').slice(1, -1));
  if (invocation.command !== 'run' && invocation.command !== 'suite')
    throw new Error(`not a run: ${command}`);
  return planFrom(invocation.planPath, invocation.flags, 'kind');
}

test.each([
  'faults: {name: partition}',
  steps,
  `${steps}\nworkload: {rate: 60}\nassert: {outageBudget: 9s, mustFail: [data-kept]}`,
  'faults: {hold: none, minutes: 5, target: any-replica}',
  'faults: {assertOnly: true}',
  'faults: {name: upgrade, toManifests: next.yaml}',
  'provider: {name: kind, nodes: 6, zones: 3}',
  'provider: {name: kubeconfig, allowContext: staging}',
])('runs each rule on the set-up of a plan with %j', async (settings) => {
  const plan = `setup: {manifests: [k8s/my redis.yaml, b.yaml], selector: app=redis}\n${settings}`;
  for (const flags of new Set(serverRules.map(({ confirm }) => confirm))) {
    if (flags.includes('--fault upgrade') && !settings.includes('toManifests')) continue;
    const { setup, faults, assert } = await pasted(commandFor(plan, flags));
    expect(setup).toMatchObject({ manifests: 'k8s/my redis.yaml\nb.yaml', selector: 'app=redis' });
    expect(faults.name).toBe(/--fault (\S+)/.exec(flags)?.[1] ?? faults.name);
    expect([faults.steps ?? [], assert.mustFail ?? []]).toEqual([[], []]);
  }
});

test('names the plan file where nothing in it is in the way', () => {
  expect(commandFor('faults: {name: partition}', '--fault noop')).toBe(
    `redis-k8s-chaos run '${planPath}' --fault noop`,
  );
});

test.each([
  'setup: {chart: c, set: [auth.password=hunter22]}',
  'setup: {manifests: a.yaml, steps: [{manifests: operator.yaml}]}',
])('says what to remove where flags cannot give %j', (setup) => {
  expect(commandFor(`${setup}\n${steps}`, '--fault noop')).toBe(
    `redis-k8s-chaos run '${planPath}' --fault noop # after removing faults.steps from the plan`,
  );
});
