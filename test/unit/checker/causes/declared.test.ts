import { expect, test } from 'vitest';
import type { Finding } from '../../../../src/model/verdict/finding.ts';
import type { Violation } from '../../../../src/model/verdict/violation.ts';
import { declaredFacts, factsOfServers } from '../../../../src/source/server-facts.ts';
import { store } from '../../source/select/objects.ts';
import { worldOf } from '../../topology/replication-world.ts';
import { explained, failed } from './build-context.ts';

const probe = { tcpSocket: { port: 6379 } };
const workload = 'StatefulSet/redis';

test.each<[string, Finding]>([
  ['container-killed', failed('topology-formed', { kind: 'crash-loop', how: 'stopped' })],
  ['container-exits-cleanly', failed('topology-formed', { kind: 'crash-loop', how: 'ended' })],
  [
    'pod-never-ready',
    failed('topology-formed', {
      kind: 'pod-not-ready',
      pod: 'redis-0',
      phase: 'Running',
      reason: null,
    }),
  ],
  ['healthy-servers-stopped', failed('promotion', { kind: 'others-killed' })],
  [
    'workload-in-back-off',
    failed('app-survives', { kind: 'workload-down', how: 'back-off', workload }),
  ],
  [
    'workload-not-ready',
    failed('app-survives', { kind: 'workload-down', how: 'not-ready', workload }),
  ],
])('%s speaks of a probe only where there is one', (id, finding) => {
  const shown = (container: Record<string, unknown>) => {
    const declared = declaredFacts({ objects: [store({ container }, 'redis')], selector: null });
    const { cause, why, fix } = explained(finding, {
      declared,
      world: worldOf(),
      hasPassword: true,
    });
    expect(cause?.id).toBe(id);
    return `${why} ${fix?.snippet?.text}`;
  };
  expect(shown({})).not.toMatch(/probe|hook/i);
  expect(shown({ livenessProbe: probe, readinessProbe: probe })).toMatch(/ness probe/);
});

test('a new node that claims slots is called empty only without a persistent volume', () => {
  const violations = [{ kind: 'other-node' }, { kind: 'slots-claimed-twice' }] as Violation[];
  const causeWith = (volume: object) => {
    const container = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };
    const objects = [store({ container, pod: { volumes: [{ name: 'data', ...volume }] } })];
    const servers = factsOfServers({ objects, selector: null });
    return explained(failed('identity-kept'), { violations, servers, victimWorkloads: ['store'] })
      .cause?.id;
  };
  expect(causeWith({ emptyDir: {} })).toBe('empty-node-claims-slots');
  expect(causeWith({ persistentVolumeClaim: { claimName: 'data' } })).toBe(
    'nodes-conf-lost-data-kept',
  );
});
