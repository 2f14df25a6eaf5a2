/** What the files show of the topology, and what a run would refuse once it has seen the servers. */

import { declaredPodCount } from '../../kube/declared-pods.ts';
import type { Plan } from '../../model/plan.ts';
import { formsItself } from '../../source/parts/wanted-pods.ts';
import type { Setup } from '../../source/setup.ts';
import { allHaveMode, type DeclaredFacts, hasSentinels } from '../../source/target/fault-fit.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import { formerOf } from '../../topology/form.ts';
import type { Topology } from '../../topology/topology.ts';
import { otherTopologyError } from './start/detect-topology.ts';
import { unformedReplicasError } from './start/form.ts';

/** Null where only the running servers tell. */
export function declaredTopology({ setup }: Plan, facts: DeclaredFacts): Topology | null {
  if (setup.steps || facts.servers.length === 0) return null;
  if (allHaveMode(facts, 'cluster')) return topologyOf('cluster');
  if (hasSentinels(facts)) return topologyOf('sentinel');
  return allHaveMode(facts, 'standalone') ? topologyOf('standalone') : null;
}

/** Only cluster mode is sure: an image may start a Sentinel, and lone masters fit no topology. */
export function refuseOtherTopology(plan: Plan, facts: DeclaredFacts): void {
  const [planned, declared] = [plan.setup.topology, declaredTopology(plan, facts)];
  if (planned === null || declared === null) return;
  const cluster = topologyOf('cluster');
  const isRecognised =
    declared !== topologyOf('standalone') || declaredPodCount(facts.objects, facts.servers) === 1;
  if (isRecognised && (declared === cluster) !== (topologyOf(planned) === cluster))
    throw otherTopologyError(planned, declared.displayName);
}

/** @throws UsageError for `--cluster-replicas` without a cluster to form, or with too few pods */
export function refuseUnfitReplicas(plan: Plan, setup: Setup, facts: DeclaredFacts): void {
  const { clusterReplicas, form } = plan.setup;
  const declared = declaredTopology(plan, facts);
  if (clusterReplicas === undefined || declared === null) return;
  const former = formerOf(declared);
  if (former === null || form === 'self' || (form === 'auto' && formsItself(setup)))
    throw unformedReplicasError(former);
  const pods = declaredPodCount(facts.objects, facts.servers);
  if (pods !== null) former.replicasPerMaster(pods, clusterReplicas);
}
