/** The remedy for NetworkPolicies that keep the servers apart. */
import { yaml } from '../model/verdict/fix.ts';
import { remedy } from './remedy.ts';

/** Only the objects show which links are blocked, so its goals are met where none is. */
export const admitPeers = remedy(
  { id: 'admit-peers', title: 'Add a NetworkPolicy that lets the Redis pods reach each other' },
  yaml(
    '# a new object, for pods whose ingress another policy restricts',
    'apiVersion: networking.k8s.io/v1',
    'kind: NetworkPolicy',
    'metadata: { name: redis-peers }',
    'spec:',
    '  podSelector: { matchLabels: { app: redis } }',
    '  ingress:',
    '    - from: [{ podSelector: { matchLabels: { app: redis } } }]',
    '      ports: [{ port: 6379 }, { port: 26379 }]',
  ),
  ({ servers }) => ({
    goals: servers.map((server) => ({ kind: 'peers', server, peers: servers })),
  }),
);
