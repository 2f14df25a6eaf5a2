import { expect, test } from 'vitest';
import { lintObjects } from '../../../src/lint/findings.ts';
import { failsOn } from '../../../src/lint/gate.ts';
import { findingKeys, lintProposals } from '../../../src/lint/proposals.ts';
import { lintSettings } from '../../../src/lint/reported.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { judged } from '../live/cluster.ts';
import { lone } from '../live/states.ts';
import {
  advisoryCases,
  covered,
  limitRange,
  monitoring,
  service,
  webPods,
} from './advisory-cases.ts';
import { objectsWith, type Parts } from './build.ts';

/** Goal: an advisory rule is reported, and stops nothing that works. */

const pairs = Object.entries(advisoryCases).map(([id, { wrong, right }]) => ({
  id,
  wrong: objectsWith(wrong[0] ?? {}),
  right: objectsWith(right[0] ?? {}),
}));

test.each(pairs)('$id blocks only the change that introduces it', ({ id, wrong, right }) => {
  const blocksAfter = (previous: readonly KubeObject[]) => {
    const result = lintObjects(wrong, { previous, hasBase: true });
    const findings = result.findings.filter((one) => one.id === id);
    expect(findings).toHaveLength(1);
    return failsOn('warning', { ...result, findings });
  };
  expect(blocksAfter(wrong)).toBe(false);
  expect(blocksAfter(right)).toBe(true);
});

test.each(pairs)('$id gives fix no correction, and undoes none', ({ id, wrong }) => {
  expect(findingKeys(wrong)).not.toContain(id);
  expect(lintProposals(wrong).map((one) => one.id)).not.toContain(id);
});

test("a run does not warn of an operator's server without a memory request", () => {
  const owner = { apiVersion: 'example.org/v1', kind: 'Redis', name: 'kv', controller: true };
  const owned = objectsWith({ conf: ['made-up 1'] }).map((one) => ({
    ...one,
    metadata: { ...one.metadata, ownerReferences: [{ ...owner, uid: '1' }] },
  }));
  const ids = lintSettings(owned, []).map(({ id }) => id);
  expect(ids).toContain('unknown-directive');
  expect(ids).not.toContain('no-memory-request');
});

test.each<[string, Parts, object]>([
  ['no-memory-request', {}, limitRange({ default: { memory: '1Gi' } })],
  ['budget-allows-no-eviction', covered(3, { minAvailable: 3 }), webPods('redis')],
  ['monitored-name-unknown', monitoring('kv'), service('kv')],
])('%s counts a left-out object, but only of its own namespace', (id, parts, other) => {
  const inNamespace = (namespace: string) => (one: KubeObject) => ({
    ...one,
    metadata: { ...one.metadata, namespace },
  });
  const idsWith = (namespace: string) =>
    lintObjects(objectsWith(parts).map(inNamespace('shop')), {
      rest: { leftOut: [other as KubeObject].map(inNamespace(namespace)) },
    }).findings.map((one) => one.id);
  expect(idsWith('shop')).not.toContain(id);
  expect(idsWith('other')).toContain(id);
});

test('lint --live takes the memory request that a pod got at its admission', async () => {
  const idsWith = async (resources: object) => {
    const spec = { containers: [{ name: 'main', image: 'other:1', resources }] };
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'redis-0' }, spec };
    return (await judged(lone, { objects: [pod] })).findings.map(({ id }) => id);
  };
  expect(await idsWith({})).toContain('no-memory-request');
  expect(await idsWith({ requests: { memory: '1Gi' } })).not.toContain('no-memory-request');
});
