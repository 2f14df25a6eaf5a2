import * as remedies from '../../../remedy/remedies.ts';
import { atSetting, inScript, inWorkload } from '../../fixes/advice.ts';
import { rewriteAddress } from '../../fixes/shared-advice.ts';
import { foreignCopy } from '../../structure/foreign-copy.ts';
import { type Cause, firstSymptom, has, type Matcher, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';

/** Matches the address that a server gives for itself, at the start or after the fault. */
function ownAddress(pattern: RegExp): Matcher {
  return (symptoms, { violations }) =>
    symptomsOfKind([...symptoms, ...violations], 'own-address').some(({ own }) =>
      pattern.test(own),
    );
}

/** Null unless the victim's start has a command that edits nodes.conf. */
function failedRewriteText({ places, victimWorkloads }: CauseContext): string | null {
  const rewrite = places.find(
    ({ anchor, workload }) => anchor === 'address-rewrite' && victimWorkloads.includes(workload),
  );
  if (rewrite === undefined) return null;
  const { object, file, line } = rewrite.place;
  const where = file === undefined || line === undefined ? `in ${object}` : `at ${file}:${line}`;
  return `The command ${where} is meant to edit that file, but did not put the new address there`;
}

const inRewrite = {
  remedy: remedies.rewriteOwnAddress,
  at: ['address-rewrite', ...inScript],
  inVictim: true,
} as const;

/** Wrong addresses in a Redis Cluster. */
export const addressCauses = [
  {
    id: 'no-endpoint-announced',
    checks: ['topology-formed'],
    shownBy: 'CLUSTER SLOTS has a node without a host',
    explanation: 'Clients are given no address for a node, so they keep asking the same server',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'clients-astray').some(({ address }) => address.startsWith(':')),
    fix: {
      summary:
        'Set cluster-preferred-endpoint-type to ip, or to hostname together with cluster-announce-hostname',
      remedy: remedies.endpointsByIp,
      at: atSetting('cluster-preferred-endpoint-type'),
    },
  },
  {
    id: 'placeholder-address',
    checks: ['topology-formed', 'ip-rewrite'],
    shownBy: "A node's own address contains $, { or }",
    explanation:
      'The start script wrote its placeholder instead of the address, and Redis accepts that',
    matches: ownAddress(/[{}$]/),
    fix: {
      summary: 'Make sure that the variable has its $ and is not in single quotes',
      ...inRewrite,
      at: ['setting cluster-announce-ip', ...inRewrite.at],
    },
  },
  {
    id: 'partial-address-rewrite',
    checks: ['ip-rewrite'],
    shownBy: "A node's own address has more than four octets",
    explanation:
      "The start script's pattern covers only three of the four octets, so the address gets longer with every restart",
    matches: ownAddress(/^(\d+\.){4,}\d+:/),
    fix: {
      summary: 'Replace the whole address up to the port, whatever it looks like',
      ...inRewrite,
    },
  },
  {
    id: 'stale-announced-address',
    checks: ['ip-rewrite', 'topology-converged'],
    shownBy: 'A node gives a wrong address for itself, and its peers list the same one',
    explanation: 'The pod announces an address that it does not have, and its peers believe it',
    // Peers learn a new address by themselves, unless the server keeps announcing the old one.
    matches: (_, { violations }) =>
      symptomsOfKind(violations, 'peer-address').some(({ node, address }) =>
        symptomsOfKind(violations, 'own-address').some(
          ({ pod, own }) => pod === node.pod && own === address,
        ),
      ),
    fix: {
      summary:
        'Set cluster-announce-ip anew at each start instead of keeping it from an earlier one',
      remedy: remedies.announcePodIp,
      at: ['setting cluster-announce-ip', ...inScript],
      inVictim: true,
    },
  },
  {
    id: 'address-not-rewritten',
    checks: ['ip-rewrite'],
    shownBy: 'A node gives for itself the address that a victim had before the fault',
    explanation:
      "The pod's old address stayed in nodes.conf: Redis never corrects its own address, and as a master it gives the old one to clients",
    matches: (_, context) =>
      symptomsOfKind(context.violations, 'own-address').some(({ own }) =>
        context.fault?.targets.some(({ ip }) => own.startsWith(`${ip}:`)),
      ) &&
      (failedRewriteText(context) ?? true),
    fix: rewriteAddress,
  },
  {
    id: 'all-addresses-rewritten',
    checks: ['ip-rewrite', 'topology-converged', 'replication-restored', 'one-owner'],
    shownBy: 'A pod lists several other nodes under one wrong address',
    explanation:
      "The start script rewrites every node's address, not only the pod's own, so the pod looks for all its peers at one address",
    matches: (_, { violations }) => {
      const entries = symptomsOfKind(violations, 'peer-address').map(
        ({ pod, address }) => `${pod} ${address}`,
      );
      return new Set(entries).size < entries.length;
    },
    fix: {
      summary: 'Rewrite only the line of nodes.conf that has the flag myself',
      ...inRewrite,
    },
  },
  {
    id: 'all-addresses-changed',
    checks: ['topology-converged', 'ip-rewrite', 'slots-covered', 'one-owner'],
    shownBy: 'Every pod has a wrong address for a peer, and no node is new',
    explanation:
      'Every pod still looks for a peer at an address that this peer does not have. Two nodes that get new addresses at once do not find each other by themselves',
    matches: (_, { violations, fault }) => {
      // A peer that no longer exists has no new address.
      const moved = symptomsOfKind(violations, 'peer-address').filter(
        ({ right }) => right !== null,
      );
      const pods = new Set(moved.map(({ pod }) => pod));
      const nodes = fault?.expectation.ids.size ?? 0;
      return nodes > 1 && pods.size >= nodes && !has(violations, 'other-node');
    },
    fix: {
      summary: 'At each start, look the peers up in DNS and introduce them again with CLUSTER MEET',
      remedy: remedies.meetPeers,
      at: inScript,
    },
  },
  {
    id: 'unreachable-announced-address',
    checks: ['topology-formed', 'ip-rewrite'],
    shownBy:
      'The address that clients are given for a node does not lead to it, and no node is new',
    explanation: 'Clients are sent to an address that does not lead to the node',
    matches: (symptoms, context) =>
      context.fault === null
        ? has(symptoms, 'clients-astray') ||
          // A node learns its own address from the first peer that it meets.
          symptomsOfKind(symptoms, 'own-address').some(({ own }) => !own.startsWith(':'))
        : firstSymptom('clients-astray')(symptoms, context) &&
          !has(context.violations, 'other-node'),
    fix: {
      summary: 'Check cluster-announce-ip, cluster-announce-port and cluster-announce-hostname',
      remedy: remedies.announcePodIp,
      rest: 'Check cluster-announce-port and cluster-announce-hostname',
      // The evidence does not say which of the three is wrong.
      at: inWorkload,
    },
  },
  {
    id: 'replica-copied-other-shard',
    checks: [
      'replication-restored',
      'data-kept',
      'counter-continuity',
      'linearizable',
      'jobs-processed',
    ],
    shownBy: 'A replica is in sync with a server of another shard, while it names its own master',
    explanation:
      "A replica dialled its master's old address, which a server of another shard had got, and replaced its data with that server's. If such a replica is elected, its shard loses every key",
    headline: 'A replica copied another shard',
    matches: (_, { events = [], fault, findings, check }) => {
      const copy = fault && foreignCopy(events, fault);
      if (!copy) return false;
      if (findings.some(({ id, observed }) => id === check && observed === copy.text)) return true;
      // A copy that was never elected explains no other failure.
      return copy.wasElected && copy.text;
    },
    fix: {
      summary:
        'Let each replica log in with a masteruser that only its own master knows, as login.sh does in the topology cluster-hardened',
      precondition: 'shown',
      at: inWorkload,
    },
  },
] as const satisfies readonly Cause[];
