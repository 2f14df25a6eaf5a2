import { expect, test } from 'vitest';
import {
  confined,
  confinedLabel,
  confiningPolicies,
  narrowed,
  opensMore,
  podLabelsOf,
} from '../../../src/kube/egress.ts';
import { runLabel } from '../../../src/kube/labels.ts';
import { matchesSelector } from '../../../src/model/kube/label-selector.ts';

/** Goal: confinement takes away all but the open destinations, and gives no pod anything new. */
const open = { runId: 'r1', apiServers: [{ ip: '192.0.2.1', port: 6443 }], podIps: ['10.1.0.7'] };
const policy = (podSelector, egress, policyTypes = ['Egress']) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name: 'theirs' },
  spec: { podSelector, policyTypes, egress },
});
const ofRun = { podSelector: { matchLabels: { [runLabel]: 'r1' } } };
const api = {
  to: [{ ipBlock: { cidr: '192.0.2.1/32' } }],
  ports: [{ protocol: 'TCP', port: 6443 }],
};
const udp53 = { protocol: 'UDP', port: 53 };
const system = { namespaceSelector: { matchLabels: { name: 'system' } } };
const redisPort = [{ port: 6379 }];

test('a rule that allows everything keeps DNS, the run and the API server', () => {
  expect(narrowed({}, open)).toEqual([
    { ports: [53, 5353].flatMap((port) => ['UDP', 'TCP'].map((protocol) => ({ protocol, port }))) },
    { to: [ofRun] },
    api,
  ]);
});

test.each([
  ['a port', { ports: redisPort }, [{ ports: redisPort, to: [ofRun] }]],
  ['a port by name', { ports: [{ port: 'redis' }] }, [{ ports: [{ port: 'redis' }], to: [ofRun] }]],
  [
    'a range',
    { ports: [{ port: 6000, endPort: 7000 }] },
    [expect.objectContaining({ to: [ofRun] }), api],
  ],
  [
    'pods by label',
    { to: [{ podSelector: { matchLabels: { app: 'db' } } }], ports: redisPort },
    [{ to: [{ podSelector: { matchLabels: { app: 'db', [runLabel]: 'r1' } } }], ports: redisPort }],
  ],
  [
    'DNS in a namespace',
    { to: [system], ports: [udp53] },
    [
      { to: [system], ports: [udp53] },
      { to: [{ ...system, ...ofRun }], ports: [udp53] },
    ],
  ],
  ['an outside network', { to: [{ ipBlock: { cidr: '198.51.100.0/24' } }], ports: redisPort }, []],
  ['IPv6', { to: [{ ipBlock: { cidr: '::/0' } }], ports: redisPort }, []],
  [
    'the pod network',
    { to: [{ ipBlock: { cidr: '10.0.0.0/8' } }], ports: redisPort },
    [{ to: [ofRun], ports: redisPort }],
  ],
  [
    'all but the pod network',
    { to: [{ ipBlock: { cidr: '0.0.0.0/0', except: ['10.0.0.0/8'] } }], ports: [{ port: 6443 }] },
    [api],
  ],
])('a rule for %s is narrowed', (_, rule, expected) => {
  expect(narrowed(rule, open)).toEqual(expected);
});

test('a deployed policy selects only confined pods, and still isolates them when no rule is left', () => {
  const outside = { to: [{ ipBlock: { cidr: '198.51.100.0/24' } }], ports: redisPort };
  expect(confined(policy({}, [outside], []), open).spec).toEqual({
    podSelector: { matchLabels: { [confinedLabel]: 'r1' } },
    policyTypes: ['Ingress', 'Egress'],
    egress: [],
  });
});

test("a workload's pods get the label, and the workload does not", () => {
  const template = { spec: { containers: [] } };
  const job = {
    kind: 'CronJob',
    metadata: { name: 'a' },
    spec: { jobTemplate: { spec: { template } } },
  };
  expect(podLabelsOf(confined(job, open))).toEqual({ [confinedLabel]: 'r1' });
  expect(confined(job, open).metadata).toEqual({ name: 'a' });
});

const pod = (labels) => ({ ...labels, [confinedLabel]: 'r1' });
const [replica, web] = [pod({ app: 'redis', role: 'replica' }), pod({ app: 'web' })];
const master = { ...replica, role: 'master' };

test.each([
  ['none', [], [replica, master, web]],
  ['one for ingress', [policy({}, [], ['Ingress'])], [replica, master, web]],
  ['one for all pods', [policy({}, [])], []],
  ['one for Redis', [confined(policy({ matchLabels: { app: 'redis' } }, []), open)], [web]],
  [
    'one for a role',
    [policy({ matchLabels: { app: 'redis', role: 'replica' } }, [])],
    [master, web],
  ],
  ['one for a later role', [policy({ matchLabels: { role: 'master' } }, [])], [replica, web]],
  [
    'two',
    [
      policy({ matchExpressions: [{ key: 'role', operator: 'DoesNotExist' }] }, []),
      policy({ matchExpressions: [{ key: 'role', operator: 'NotIn', values: ['replica'] }] }, []),
    ],
    [replica],
  ],
])(
  'beside %s, ours isolate every confined pod and allow only those that no other isolates',
  (_, others, allowed) => {
    const ours = confiningPolicies([replica, web], others, open);
    const selecting = (labels) =>
      ours.filter(({ spec }) => matchesSelector(spec.podSelector, labels));
    const all = [replica, master, web];
    expect(all.filter((one) => selecting(one).length > 0)).toEqual(all);
    expect(all.filter((one) => selecting(one).some(({ spec }) => spec.egress.length > 0))).toEqual(
      allowed,
    );
    expect(selecting({ app: 'web', [runLabel]: 'r1' })).toEqual([]);
  },
);

test.each([
  ['denies all', policy({}, []), false],
  ['allows DNS and the API server', policy({}, [{ to: [system], ports: [udp53] }, api]), false],
  ['is for other pods', policy({ matchLabels: { app: 'db' } }, [{}]), false],
  ['is for ingress', policy({}, [{}], ['Ingress']), false],
  ['allows all', policy({}, [{}]), true],
  ['allows its namespace', policy({}, [{ to: [{ podSelector: {} }] }]), true],
  ['allows a port beside DNS', policy({}, [{ ports: [udp53, { port: 443 }] }]), true],
  ['allows a range from DNS on', policy({}, [{ ports: [{ port: 53, endPort: 9000 }] }]), true],
])('a foreign policy that %s', (_, foreign, expected) => {
  expect(opensMore(foreign, web, open)).toBe(expected);
});
