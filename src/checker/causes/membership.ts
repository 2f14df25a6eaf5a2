import { traitsOf } from '../../fault/catalogue.ts';
import { type Cause, has, symptomsOfKind } from './cause.ts';

const checks = [
  'identity-kept',
  'topology-converged',
  'slots-covered',
  'replication-restored',
  'one-owner',
] as const;

/** Nodes that changed their identity, left the cluster, or disagree about who is a master. */
export const membershipCauses: readonly Cause[] = [
  {
    id: 'volume-deleted',
    checks: [...checks, 'ip-rewrite'],
    evidence: 'The fault deleted the claim, and the pod has a new node id',
    explanation: 'The fault deleted the volume too, so the pod came back as an empty new node',
    matches: (_, { violations, fault }) =>
      has(violations, 'other-node') && fault !== null && Boolean(traitsOf(fault.name).takesClaim),
  },
  {
    id: 'old-node-not-forgotten',
    checks: [...checks, 'ip-rewrite'],
    evidence: 'A pod has a new node id, and a node lists more nodes than there are pods',
    explanation: 'The pod rejoined as a new node, and its old node is still listed as failed',
    matches: (_, { violations }) =>
      has(violations, 'other-node') &&
      symptomsOfKind(violations, 'node-count').some(({ knows, expected }) => knows > expected),
  },
  {
    id: 'nodes-conf-lost-data-kept',
    checks: [...checks, 'ip-rewrite'],
    evidence: 'A pod has a new node id, and two masters claim the same slots',
    explanation:
      'The pod kept its data and lost nodes.conf, so it came back as a new node that claims the slots of that data: two masters accept writes for them',
    matches: (_, { violations }) =>
      has(violations, 'other-node') && has(violations, 'slots-claimed-twice'),
  },
  {
    id: 'nodes-conf-lost',
    checks: [...checks, 'ip-rewrite'],
    evidence: 'A pod has a new node id',
    explanation: 'The pod lost nodes.conf, so it came back as a new node that no other node knows',
    matches: (_, { violations }) => has(violations, 'other-node'),
  },
  {
    id: 'node-removed',
    checks,
    evidence: 'A node lists fewer nodes than before, and no node id changed',
    explanation:
      'Nodes were removed from the cluster and not added again. Redis never forgets a node by itself',
    matches: (_, { violations }) =>
      symptomsOfKind(violations, 'node-count').some(({ knows, expected }) => knows < expected),
  },
  {
    id: 'split-brain',
    checks: ['slots-covered', 'one-owner'],
    evidence: 'Two masters claim the same slots, or a key has two owners or values',
    explanation:
      'Split brain: two masters accept writes for the same keys, so the value that a client gets depends on the pod that it asks',
    matches: (symptoms) => has(symptoms, 'slots-claimed-twice', 'split-brain'),
  },
  {
    id: 'password-mismatch',
    checks,
    evidence: 'After the fault a server rejects the password that worked before it',
    explanation:
      'A server came back with a different password than the others, so clients cannot log in to it',
    matches: (_, { violations }) =>
      symptomsOfKind(violations, 'no-answer').some(({ error }) => error?.startsWith('WRONGPASS')),
  },
];
