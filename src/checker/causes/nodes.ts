import {
  allStale,
  announcesOld,
  oldAddress,
  placeholder,
  rewritesEveryone,
  tooManyOctets,
} from './addresses.ts';
import { any, type Cause, type Causes, first, ofKind } from './circumstances.ts';
import { full } from './full-servers.ts';
import { newNode } from './new-node.ts';
import { othersKilled } from './outage.ts';
import { crashesSince } from './start.ts';

/** Recognises nodes that others no longer know, although they kept their ids. */
const removedNode: Cause = (_, { wrong }) =>
  !wrong.some(({ kind }) => kind === 'other-node') &&
  ofKind(wrong, 'node-count').some(({ knows, expected }) => knows < expected)
    ? 'Servers were taken out of the cluster, and nobody let them in again. Redis forgets no node by itself: something tells it to (redis-cli --cluster del-node, CLUSTER FORGET or CLUSTER RESET in a preStop hook, a start script, a sidecar or an operator)'
    : null;

/** Causes of servers that are not as they were before. */
export const nodeCauses: Causes = {
  'ip-rewrite': [
    placeholder,
    tooManyOctets,
    announcesOld,
    oldAddress,
    newNode,
    rewritesEveryone,
    first(
      'clients-astray',
      'Clients that ask this pod are sent to an address where nobody, or somebody else, answers',
    ),
  ],
  'identity-kept': [newNode, removedNode],
  'topology-converged': [
    any(['others-killed'], othersKilled),
    announcesOld,
    rewritesEveryone,
    newNode,
    removedNode,
    allStale,
    first(
      'unreachable',
      'Kubernetes calls the pod ready, and yet Redis does not answer on its address',
    ),
    crashesSince,
  ],
  'slots-covered': [
    removedNode,
    first(
      'slots-claimed-twice',
      'Split brain: two masters take writes for the same slots, and each keeps a counter of its own',
    ),
    newNode,
    first(
      'slots-elsewhere',
      'Clients that ask this pod are sent to a server that does not serve these slots',
    ),
    () =>
      'A shard has no master: no replica took over, and the pod did not come back as the node it was',
  ],
  'replication-restored': [
    (symptoms, { wrong }) =>
      symptoms.some(({ kind }) => kind === 'follows-itself') &&
      wrong.some(({ kind }) => kind === 'listed-twice')
        ? 'The Sentinels know this server by its host name and by its address, and take it for two: they promoted the one, and made the other a replica of it'
        : null,
    any(
      ['follows-itself'],
      'Its start script asked who the master is, was told this pod’s own name or address, and made it a replica of itself: until somebody else is promoted nobody takes writes, and it copies from nobody',
    ),
    (symptoms, { fault }) =>
      fault && symptoms.some(({ kind }) => kind === 'dials-elsewhere')
        ? 'The replica dials the address that its master had before: when both were down together stock Redis never tells it the new one'
        : null,
    newNode,
    removedNode,
    (symptoms) =>
      ofKind(symptoms, 'link-down').some(({ astray }) => astray)
        ? 'The replica dials an address where none of these pods is any more: nobody told it of a new master, or its start script was told the old one'
        : null,
    full,
    (symptoms, { wrong }) =>
      ofKind(symptoms, 'link-down').some(({ master }) =>
        ofKind(wrong, 'unreachable').some(({ server }) => server === master),
      )
        ? 'The replica still follows a master that does not answer, and nobody gave it another one'
        : null,
    any(
      ['link-down'],
      'The replica knows the right master and cannot copy from it: most often masterauth is missing or wrong',
    ),
    (_, { wrong }) =>
      wrong.some(({ kind }) => kind === 'too-many-masters')
        ? 'A server that was lost came back as a master of its own and copies from nobody: its start script makes it the master each time and does not ask who that is now'
        : null,
  ],
  'one-owner': [
    rewritesEveryone,
    newNode,
    removedNode,
    any(['split-brain'], 'Split brain: which value a client gets depends on the pod it asks first'),
    () => 'A client that happens to start at this pod gets nowhere',
  ],
};
