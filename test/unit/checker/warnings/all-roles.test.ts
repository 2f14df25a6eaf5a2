import { expect, test } from 'vitest';
import { clientsOfAllRoles } from '../../../../src/checker/warnings/failover.ts';
import type { RunEvent } from '../../../../src/model/event.ts';

const roles = ['master', 'replica', 'sentinel'];

test.each<[string, 'sentinel' | 'cluster', string[], string[], number]>([
  ['a Service over all roles', 'sentinel', roles, ['master'], 1],
  ['a Service of the master', 'sentinel', ['master'], ['master'], 0],
  ['a Sentinel', 'sentinel', roles, ['master', 'sentinel'], 0],
  ['a cluster', 'cluster', roles, ['master'], 0],
])('the warnings about a client of %s', (_, topologyName, addresses, reached, count) => {
  const workload = 'Deployment/web';
  const servers = roles.map((role) => ({
    pod: role,
    role,
    workloads: reached.includes(role) ? [{ workload, pods: 1 }] : [],
  }));
  const events = [
    ...roles.map((name) => ({ kind: 'pod', pod: { name, ips: [name] } })),
    { kind: 'endpoint', service: 'kv', addresses },
    { kind: 'service-clients', clients: [{ workload, service: 'kv' }] },
    { kind: 'connections-before', servers },
  ].map((event, atUs) => ({ ...event, atUs })) as RunEvent[];
  expect(clientsOfAllRoles({ events, topologyName })).toHaveLength(count);
});
