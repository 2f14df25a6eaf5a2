import { expect, test } from 'vitest';
import { formatPlan } from '../../../src/plan/format.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { emptySource, readPlanOptions } from '../../../src/plan/plan-source.ts';
import type { PlanFieldId } from '../../../src/plan/plan-values.ts';
import { resolvePlan } from '../../../src/plan/resolve.ts';

type Flags = Partial<Record<PlanFieldId, string>>;
const defaults = { seed: 1, provider: 'auto', traits: {} } as const;

function resolve(flags: Flags) {
  const options = Object.entries({ fault: 'upgrade', ...flags }).map(([id, text]) => ({
    id: id as PlanFieldId,
    label: `--${id}`,
    texts: [text],
  }));
  return resolvePlan(null, readPlanOptions(options), defaults);
}

test.each<Flags>([
  { manifests: 'a', toManifests: 'b' },
  { chart: 'a', toChart: 'b', toValues: 'v.yaml', toSet: 'x=1' },
  { manifests: 'a', toChart: 'b', toSet: 'x=1' },
])('%j survives a plan file', (flags) => {
  const plan = resolve(flags);
  expect(Object.keys(plan.faults)).toEqual(
    expect.arrayContaining(Object.keys(flags).filter((id) => id.startsWith('to'))),
  );
  expect(resolvePlan(parsePlan(formatPlan(plan), 'p.yaml'), emptySource, defaults)).toEqual(plan);
});

test.each<[Flags, string]>([
  [{ manifests: 'a' }, 'needs the set-up to roll out'],
  [{ toManifests: 'b' }, 'name it with --manifests or --chart'],
  [{ manifests: 'a', toManifests: 'b', fault: 'noop' }, 'add --fault upgrade'],
  [{ manifests: 'a', toManifests: 'b', toChart: 'c' }, 'exclude each other'],
  [{ manifests: 'a', toSet: 'x=1' }, 'values belong to a chart'],
  [{ chart: 'a', toManifests: 'b', toValues: 'v' }, 'values belong to a chart'],
  [{ manifests: '-', toManifests: '-' }, 'standard input'],
  [{ provider: 'kubeconfig', existing: 'true', toManifests: 'b' }, 'cannot be undone'],
])('refuses %j', (flags, message) => {
  expect(() => resolve(flags)).toThrow(message);
});
