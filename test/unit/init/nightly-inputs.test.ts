import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { nightlyInputs } from '../../../src/init/nightly-inputs.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import type { Plan } from '../../../src/model/plan.ts';

const fixture = (path: string) =>
  readFileSync(new URL(`../../fixtures/${path}`, import.meta.url), 'utf8');
const plan = { setup: { selector: null }, faults: { claims: [] }, provider: { nodes: 1 } };

test.each([
  ['redis-cli -h kv "$@"', 'all'],
  ['redis-server "$@"', undefined],
])('beside a server with a claim, a script with %s leaves the claims %s', (call, claims) => {
  const text = fixture('presumed-server.yaml').replace('{ "$@"', () => `{ ${call}`);
  const objects = parseManifests(text, 'all.yaml');
  expect(nightlyInputs(plan as unknown as Plan, objects).claims).toBe(claims);
});
