import { expect, test } from 'vitest';
import { findingKeys } from '../../../src/lint/proposals.ts';
import { remedies } from '../../../src/remedy/catalogue.ts';
import { type OwnParts, ownSetup } from '../../support/own-setup.ts';
import { corrected, correctionFor } from '../../support/remedied.ts';

test('each remedy has an id of its own', () => {
  expect(remedies.length).toBeGreaterThan(2);
  expect(new Set(remedies.map(({ id }) => id)).size).toBe(remedies.length);
});

test.each<[string, OwnParts]>([
  ['persistence-off', { conf: ['save ""'] }],
  ['claim-not-writable', { pod: { securityContext: { runAsUser: 1001 } } }],
  ['no-disruption-budget', { conf: ['cluster-enabled yes'], replicas: 6 }],
])('the edits for %s remove that finding and no other', (rule, parts) => {
  const objects = ownSetup('command', parts);
  const after = findingKeys(corrected(objects, correctionFor(objects, rule)));
  expect([...findingKeys(objects)].sort()).toEqual([...after, rule].sort());
});
