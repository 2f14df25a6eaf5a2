import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ActionStep, openActionStep, type StepOptions } from './action-step.ts';
import { root } from './tool-program.ts';

/** The manifests before and after a pull request. */
export interface ChangedManifests {
  readonly base: string;
  readonly head: string;
  readonly outageBudget?: string;
}

const planWith = (outageBudget: string) => `apiVersion: redis-k8s-chaos/v1
setup: {manifests: redis.yaml, onlyRedis: true}
workload: {rate: 60}
faults: {failovers: 1}
assert: {outageBudget: ${outageBudget}}
`;

export function changeOf(fixture: string, from: string, to: string): ChangedManifests {
  const base = readFileSync(join(root, 'test/fixtures/pull-requests', fixture), 'utf8');
  return { base, head: base.replace(from, to) };
}

/** It lowers down-after-milliseconds, but the Sentinels keep their file. */
export const fixThatNeverArrives = changeOf(
  'kept-sentinel-conf.yaml',
  'mymaster 30000',
  'mymaster 2000',
);

/** The Action with `base` on embedded, with both checkouts in place. */
export function openChangeStep(
  { base, head, outageBudget = '15s' }: ChangedManifests,
  programs: Omit<StepOptions, 'inputs'>,
): ActionStep {
  const inputs = {
    plan: 'plan.yaml',
    base: 'base',
    provider: 'embedded',
    client: 'none',
    seed: '1',
  };
  const step = openActionStep({ ...programs, inputs });
  for (const [folder, manifests] of Object.entries({ '.': head, base })) {
    mkdirSync(join(step.dir, folder), { recursive: true });
    writeFileSync(join(step.dir, folder, 'plan.yaml'), planWith(outageBudget));
    writeFileSync(join(step.dir, folder, 'redis.yaml'), manifests);
  }
  return step;
}
