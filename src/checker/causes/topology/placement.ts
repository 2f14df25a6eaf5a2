import type { FailureDomain } from '../../../model/kube/placement.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { type Concentration, concentrations } from '../../../topology/concentration.ts';
import { inWorkload } from '../../fixes/advice.ts';
import { spreadSentinels } from '../../fixes/shared-advice.ts';
import { lostPower } from '../../lost-power.ts';
import { type Cause, hasFailed, type Matcher } from '../cause.ts';

const checks = ['promotion', 'outage-within-budget'] as const;

/** Matches when nothing was promoted and the node or zone that lost power held such a group. */
function lostTogether(of: Concentration['of'], level?: FailureDomain): Matcher {
  return (_, context) => {
    const { fault } = context;
    if (fault === null || !hasFailed(context, 'promotion')) return false;
    const lost = concentrations(fault.before, fault.expectation).find(
      (one) =>
        one.of === of &&
        one.level === (level ?? one.level) &&
        one.pods.every((pod) => lostPower(fault, pod)),
    );
    return lost !== undefined && `Before the fault: ${lost.text}`;
  };
}

/** Why the loss of a node or zone left nothing to fail over with. */
export const placementCauses = [
  {
    id: 'shard-on-one-node',
    checks,
    shownBy: 'The lost node held a master and all its replicas, and there were other nodes',
    explanation: 'A master and all its replicas were on the lost node, so none could take over',
    matches: lostTogether('shard', 'node'),
    fix: {
      summary:
        'Keep the pods of a shard apart with podAntiAffinity on kubernetes.io/hostname, and pair each replica with a master on another node',
      remedy: remedies.spreadOverNodes,
      at: inWorkload,
    },
  },
  {
    id: 'shard-in-one-zone',
    checks,
    shownBy: 'The lost zone held a master and all its replicas, and there were other zones',
    explanation: 'A master and all its replicas were in the lost zone, so none could take over',
    matches: lostTogether('shard', 'zone'),
    fix: {
      summary:
        'Spread the pods with podAntiAffinity on topology.kubernetes.io/zone, and pair each replica with a master in another zone',
      remedy: remedies.spreadOverZones,
      at: inWorkload,
    },
  },
  {
    id: 'sentinels-lost-together',
    checks: ['promotion'],
    shownBy: 'The lost node or zone held so many Sentinels that the rest cannot elect a leader',
    explanation: 'Too many Sentinels shared the lost node or zone for the rest to start a failover',
    matches: lostTogether('sentinels'),
    fix: spreadSentinels,
  },
] as const satisfies readonly Cause[];
