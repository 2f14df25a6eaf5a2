/** Inputs for the advisory rules. */
import { account } from '../source/select/objects.ts';
import type { Parts } from './build.ts';

const object = (apiVersion: string, kind: string, name: string, spec: object) => ({
  apiVersion,
  kind,
  metadata: { name },
  spec,
});
const resources = (given: object): Parts => ({ container: { resources: given } });
export const limitRange = (limit: object) =>
  object('v1', 'LimitRange', 'team', { limits: [{ type: 'Container', ...limit }] });
const vertical = (name: string, updateMode: string) =>
  object('autoscaling.k8s.io/v1', 'VerticalPodAutoscaler', 'redis', {
    targetRef: { kind: 'StatefulSet', name },
    updatePolicy: { updateMode },
  });
const memory = { memory: '1Gi' };

const budget = (limit: object, name = 'redis', app = 'redis') =>
  object('policy/v1', 'PodDisruptionBudget', name, {
    ...limit,
    selector: { matchLabels: { app } },
  });
export const covered = (replicas: number, limit: object, ...others: object[]): Parts => ({
  replicas,
  others: [budget(limit), ...others],
});
export const webPods = (app: string) =>
  object('apps/v1', 'Deployment', 'web', {
    selector: { matchLabels: { app } },
    template: { metadata: { labels: { app } }, spec: { containers: [{ name: 'a', image: 'a' }] } },
  });
const autoscaler = object('autoscaling/v2', 'HorizontalPodAutoscaler', 'redis', {
  scaleTargetRef: { kind: 'StatefulSet', name: 'redis' },
  minReplicas: 3,
  maxReplicas: 5,
});

export const monitoring = (host: string, more: Parts = {}): Parts => ({
  replicas: 3,
  sentinel: ['sentinel resolve-hostnames yes', `sentinel monitor main ${host} 6379 2`],
  ...more,
});
export const service = (name: string, namespace?: string) => ({
  ...object('v1', 'Service', name, { selector: { app: 'redis' }, ports: [{ port: 6379 }] }),
  metadata: { name, namespace },
});
const alias = (name: string): Parts => ({
  pod: { hostAliases: [{ ip: '10.0.0.1', hostnames: [name] }] },
});

const labelling = (egress: object[], verbs = ['patch'], ...others: object[]): Parts => ({
  pod: { serviceAccountName: 'own' },
  others: [
    ...account('own', { resources: ['pods'], verbs }),
    object('networking.k8s.io/v1', 'NetworkPolicy', 'out', {
      podSelector: {},
      policyTypes: ['Egress'],
      egress,
    }),
    ...others,
  ],
});
const toPort = (port: number, to?: object[]) => ({ ports: [{ port }], to });

export const advisoryCases: Readonly<Record<string, { wrong: Parts[]; right: Parts[] }>> = {
  'policy-may-block-api-server': {
    wrong: [
      labelling([toPort(443)]),
      labelling([
        { to: [{ ipBlock: { cidr: '0.0.0.0/0', except: ['10.0.0.0/8', '172.16.0.0/12'] } }] },
      ]),
      labelling([toPort(6443, [{ namespaceSelector: {} }])]),
    ],
    right: [
      labelling([toPort(6443)]),
      labelling([{ to: [{ ipBlock: { cidr: '10.0.0.0/8' } }] }]),
      labelling([{}]),
      labelling([toPort(443)], ['get']),
      labelling([], ['patch'], object('cilium.io/v2', 'CiliumNetworkPolicy', 'api', {})),
      { ...labelling([toPort(443)]), pod: {} },
    ],
  },
  'no-memory-request': {
    wrong: [
      {},
      resources({ requests: { cpu: '1' }, limits: { cpu: '1' } }),
      resources({ requests: { memory: 0 }, limits: memory }),
      { ...resources({ requests: { memory: '0' } }), others: [limitRange({ default: memory })] },
      { others: [limitRange({ default: { cpu: '1' } })] },
      { others: [limitRange({ type: 'Pod', max: memory })] },
      {
        others: [
          vertical('redis', 'Off'),
          { ...vertical('web', 'Auto'), metadata: { name: 'web' } },
        ],
      },
    ],
    right: [
      resources({ requests: memory }),
      resources({ limits: memory }),
      { pod: { resources: { requests: memory } } },
      ...['defaultRequest', 'default', 'max', 'min'].map((key) => ({
        others: [limitRange({ [key]: memory })],
      })),
      { others: [vertical('redis', 'Initial')] },
      { replicas: 0 },
    ],
  },
  'budget-allows-no-eviction': {
    wrong: [
      covered(1, { minAvailable: 2 }),
      covered(3, { minAvailable: 3 }, webPods('web')),
      covered(3, { minAvailable: '67%' }),
      covered(1, { minAvailable: '1%' }),
      covered(3, { maxUnavailable: 0 }),
      covered(3, { maxUnavailable: '0%' }, autoscaler),
      covered(3, { minAvailable: '100%' }, autoscaler),
      covered(3, { maxUnavailable: 1 }, budget({ maxUnavailable: 1 }, 'second')),
      { ...monitoring('10.0.0.1'), ...covered(3, { minAvailable: 3 }) },
    ],
    right: [
      {},
      covered(3, { minAvailable: 2 }),
      covered(3, { minAvailable: '66%' }),
      covered(3, { maxUnavailable: '1%' }),
      covered(1, { minAvailable: 0 }),
      covered(0, { minAvailable: 1 }),
      covered(3, { minAvailable: 3 }, webPods('redis')),
      covered(1, { minAvailable: 2 }, autoscaler),
      { others: [budget({ maxUnavailable: 0 }, 'web', 'web')] },
    ],
  },
  'monitored-name-unknown': {
    wrong: [
      monitoring('redis-master', { others: [service('redis')] }),
      monitoring('redis-master', alias('other')),
      // Only the first pod resolves its own name.
      monitoring('redis-0'),
    ],
    right: [
      monitoring('Redis-Master', { others: [service('redis-master')] }),
      ...['localhost', '10.0.0.1', 'redis-0.redis', 'kv.example.com', 'MASTER_HOST'].map((host) =>
        monitoring(host),
      ),
      monitoring('redis-0', { replicas: 1 }),
      monitoring('redis-master', alias('redis-master')),
      monitoring('redis-0', { pod: { dnsConfig: { searches: ['redis.shop.svc.cluster.local'] } } }),
      monitoring('kv-master', { others: [object('example.org/v1', 'RedisReplication', 'kv', {})] }),
    ],
  },
};
