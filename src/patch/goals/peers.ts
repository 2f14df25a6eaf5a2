import { podLabelsOf } from '../../kube/object-facts.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { matchesSelector } from '../../model/kube/label-selector.ts';
import { likelyValue } from '../../source/server/likely.ts';
import type { Server } from '../../source/server/server.ts';
import { blocksAmong } from '../../source/server-facts.ts';
import { type Reading, stateOf } from './reading.ts';

const selectorOf = ({ spec }: KubeObject) => asMap(spec).selector;

/**
 * Policies add up, so a new one only opens the blocked links, as long as it names only directions
 * and pods that are isolated already. Only the cluster knows where its DNS is.
 */
export function readPeers(
  { workload }: Server,
  peers: readonly Server[],
  objects: readonly KubeObject[],
): Reading {
  const hasBus = peers.some((one) => likelyValue(one, 'cluster-enabled'));
  const blocks = blocksAmong(peers, objects)
    .filter(({ purpose }) => purpose !== 'lookup' && (purpose !== 'bus' || hasBus))
    .filter(({ direction, from, to }) => (direction === 'Ingress' ? to : from) === workload);
  const byDirection = Map.groupBy(blocks, ({ direction }) => direction);
  const rules = [...byDirection].map(([direction, own]) => {
    const side = direction === 'Ingress' ? 'from' : 'to';
    const ofPeers = [...Map.groupBy(own, (one) => one[side])].map(([peer, links]) => ({
      [side]: [{ podSelector: selectorOf(peer) }],
      ports: [...new Set(links.map(({ port }) => port))].map((port) => ({ port })),
    }));
    return [direction.toLowerCase(), ofPeers];
  });
  const { name, namespace } = workload.metadata;
  const podSelector = selectorOf(workload);
  const object = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: `${name}-peers`, ...(namespace && { namespace }) },
    spec: { podSelector, policyTypes: [...byDirection.keys()], ...Object.fromEntries(rules) },
  };
  const selected = objects
    .filter(isWorkload)
    .map(podLabelsOf)
    .filter((labels) => matchesSelector(podSelector, labels));
  const onlyOpens = blocks.every(
    ({ policy, from, to }) =>
      selectorOf(from) &&
      selectorOf(to) &&
      selected.every((labels) => matchesSelector(asMap(policy.spec).podSelector ?? {}, labels)),
  );
  const own = objects.filter(
    ({ kind, metadata }) => kind === object.kind && metadata.name === object.metadata.name,
  );
  return {
    state: stateOf(blocks.length === 0),
    edits: onlyOpens && own.length === 0 ? [{ kind: 'create', object, beside: workload }] : null,
    mayChange: own.map((one) => ({ object: one, path: [] })),
  };
}
