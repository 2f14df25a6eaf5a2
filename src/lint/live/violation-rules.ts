/** The rules that report what a run's checks find in the present state. Pure. */

import type { LiveRedis } from '../../live/reading.ts';
import { openSlots } from '../../topology/open-slots.ts';
import { answersIn, type CheckViolation } from '../../topology/state.ts';
import { violationText } from '../../topology/violation-text/violation-text.ts';
import type { LiveRule } from '../rule.ts';
import {
  byReason,
  gapIn,
  hasElections,
  isMaster,
  isUp,
  sentinelEntries,
  splitBrains,
  violationsIn,
  whyDown,
} from './state.ts';

/** The rule that reports a violation. A kind that is not named here is `state-inconsistent`. */
function ruleOf(
  redis: LiveRedis,
  { code, violation, contradiction }: CheckViolation,
): string | null {
  if (violation.kind === 'pod-not-ready' || violation.kind === 'link-down')
    return 'server-unhealthy';
  if (code === 'master-service') return 'master-service-wrong-endpoints';
  if (contradiction && splitBrains(redis).length > 0) return 'several-masters';
  if (
    violation.kind === 'sentinel-count' &&
    violation.knows >= violation.there &&
    listsLostSentinel(redis)
  )
    return 'stale-sentinels';
  // The row's answer or `server-unhealthy` names a server without a view.
  if (code === 'no-answer' || code === 'unobserved') return null;
  // An entry that leads to no known server may be that of an unread one.
  if (gapIn(redis) !== null) return null;
  // A node that has met no other does not know its address, and redirects no client.
  if (redis.servers.length === 1 && ['own-address', 'client-address'].includes(code)) return null;
  if (hasElections(redis)) return 'state-inconsistent';
  // Independent servers, and replicas of a master elsewhere, are designs of their own.
  const roles = new Set(answersIn(redis.world).servers.map(({ replication }) => replication.role));
  return roles.size > 1 || (redis.owner && redis.servers.some(isMaster))
    ? 'state-inconsistent'
    : null;
}

/** A Sentinel that runs, but that another cannot reach for a moment, is not stale. */
function listsLostSentinel(redis: LiveRedis): boolean {
  const ids = new Set(answersIn(redis.world).sentinels.map(({ myId }) => myId));
  return sentinelEntries(redis).some(({ sentinels }) =>
    sentinels.some((one) => !isUp(one) && !ids.has(one.runId)),
  );
}

/** Without elections, only a Service shows that several masters should have the same keys. */
function balancedMasters(redis: LiveRedis): readonly string[] {
  const masters = redis.servers.filter(
    (one) => isMaster(one) && one.pod.ready && !hasElections(redis),
  );
  return redis.services.flatMap(({ name, pods, leadsToData, isBalanced }) => {
    const reached = pods.filter((pod) => masters.some((one) => one.pod.name === pod));
    return leadsToData && isBalanced && reached.length > 1
      ? `Service ${name} leads to the masters ${reached.join(' and ')}, which each have their own data`
      : [];
  });
}

const rules: readonly (Omit<LiveRule, 'of' | 'check'> & {
  more?(redis: LiveRedis): readonly string[];
})[] = [
  {
    id: 'several-masters',
    severity: 'error',
    description: 'with --live, two servers take writes for the same keys',
    fix: {
      summary:
        'Find out which master the clients write to, and save the data of the other before you make it a replica',
    },
    more: balancedMasters,
  },
  {
    id: 'master-service-wrong-endpoints',
    severity: 'error',
    description: "with --live, the master's Service leads to a replica or to no server",
    fix: { summary: "Repair whatever moves the Service's label or selector to the master's pod" },
  },
  {
    id: 'server-unhealthy',
    severity: 'warning',
    description: 'with --live, a server is down or not ready, or a replica has lost its master',
    fix: { summary: "Read the server's log and the pod's events" },
    more: (redis) =>
      byReason(
        redis.servers,
        (one) => one.turnsAway ?? (one.pod.ready ? whyDown(redis, one) : null),
      ),
  },
  {
    id: 'stale-sentinels',
    severity: 'warning',
    description: 'with --live, a Sentinel counts others that are gone towards its majority',
    fix: {
      summary:
        'While the master is up, send SENTINEL RESET to one Sentinel at a time, 30 s apart; then give each a fixed id',
    },
  },
  {
    id: 'slot-open',
    severity: 'warning',
    description: 'with --live, a slot is being migrated, so a failover may hide its moved keys',
    fix: { summary: 'Unless a resharding is under way, finish the migration of each open slot' },
    more: ({ world }) =>
      openSlots(world).map(({ pod, slot, field }) => `slot ${slot} is open on ${pod}: ${field}`),
  },
  {
    id: 'state-inconsistent',
    severity: 'warning',
    description:
      "with --live, the servers' roles, addresses or lists of peers fail another check of a run",
    fix: {
      summary: 'If this outlasts a rollout or a failover, read the logs of the named servers',
    },
  },
];

export const violationRules: readonly Omit<LiveRule, 'of'>[] = rules.map(({ more, ...rule }) => ({
  ...rule,
  check: (redis) => [
    ...violationsIn(redis)
      .filter((one) => ruleOf(redis, one) === rule.id)
      .map(({ violation }) => violationText(violation)),
    ...(more?.(redis) ?? []),
  ],
}));
