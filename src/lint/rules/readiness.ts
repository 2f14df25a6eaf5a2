/** Rules for a replica that loses its readiness with the master. */

import { isDeepStrictEqual } from 'node:util';
import { rolloutObstacle, rollsInParallel } from '../../fault/pods/rolling-restart.ts';
import { below } from '../../kube/resolved/origin.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { rollOneByOne } from '../../remedy/cautions.ts';
import * as remedies from '../../remedy/remedies.ts';
import { readinessNeedsMaster } from '../../source/server/probe-facts.ts';
import type { Step } from '../../source/server/trace.ts';
import type { LintRule } from '../rule.ts';
import { hasSeveralPods, type Subject } from '../subject.ts';
import { whyNeedsMaster } from './liveness.ts';

/** Sentinels in pods of their own would promote the survivor, which is then ready again. */
function staysUnready(server: Subject): boolean {
  const { sentinels, workload, container } = server;
  return (
    hasSeveralPods(server) &&
    sentinels.length > 0 &&
    sentinels.every((one) => one.workload === workload) &&
    readinessNeedsMaster(container)
  );
}

/** The Service of these pods that a command names after `prefix`, by itself or as a pod's domain. */
function serviceAfter(prefix: string, step: Step, server: Subject): KubeObject | undefined {
  const host = new RegExp(String.raw`${prefix}\s+["']?([^\s"')]+)`);
  // The words have the variables' values, and only the text has what is within $( ).
  const labels = [step.words.join(' '), step.text].flatMap(
    (text) => host.exec(text)?.[1]?.split('.', 2) ?? [],
  );
  return labels.flatMap((label) =>
    server.selectedBy.filter(({ kind, metadata }) => kind === 'Service' && metadata.name === label),
  )[0];
}

/** The Service through which the start asks the Sentinels, if none of its ways reaches an unready pod. */
function hidingService(server: Subject): KubeObject | undefined {
  const { steps } = server.beforeStart;
  const lookedUp = steps.flatMap((step) => serviceAfter('getent a?hosts', step, server) ?? []);
  const ways = steps
    .filter(({ text }) => /\s-h\s.*\ssentinel\s+(get-master|master)/is.test(text))
    .map((step) => serviceAfter(' -h', step, server) ?? lookedUp)
    .map((services) => [services].flat());
  const hides = ({ spec }: KubeObject): boolean => asMap(spec).publishNotReadyAddresses !== true;
  return ways.every((way) => way.length > 0 && way.every(hides)) ? ways[0]?.[0] : undefined;
}

/** Whether a rollout that deletes the master also deletes its replicas. */
function goesDownWithMaster(server: Subject): boolean {
  const { workload, container, sentinels, isCluster } = server;
  const mayHoldMaster = hasSeveralPods(server) && (isCluster || sentinels.length > 0);
  return (
    mayHoldMaster &&
    rollsInParallel(workload) &&
    (readinessNeedsMaster(container) || whyNeedsMaster(server, 'readinessProbe') !== null)
  );
}

/** The release that corrects the probe is still rolled out under the old one. */
export const oldProbeRule: LintRule = {
  id: 'rollout-meets-old-probe',
  severity: 'warning',
  description:
    'the next release replaces pods whose readiness probe lets a Parallel rollout delete them all at once',
  fix: { summary: rollOneByOne },
  confirm: '--fault upgrade',
  of: 'data',
  check(server, previous) {
    if (!previous || !goesDownWithMaster(previous) || goesDownWithMaster(server)) return null;
    const [old, next] = [previous, server].map(({ workload }) => asMap(workload.spec).template);
    if (isDeepStrictEqual(old, next) || rolloutObstacle(server.workload) !== null) return null;
    return {
      origin: below(server.container.origin, 'readinessProbe'),
      message:
        'the running pods still have a readiness probe that needs the master, so on Kubernetes 1.37 and later this rollout may delete the replicas with their master',
    };
  },
};

const stayReady = {
  summary: remedies.readyWithoutMaster.title,
  remedy: remedies.readyWithoutMaster,
};

export const readinessRules: readonly LintRule[] = [
  {
    id: 'rollout-deletes-unready-replicas',
    severity: 'warning',
    description:
      'a replica is not ready without its master, and a Parallel rollout deletes unready pods at once',
    fix: stayReady,
    confirm: '--fault rolling-restart',
    of: 'data',
    check(server) {
      if (!goesDownWithMaster(server)) return null;
      return {
        origin: below(server.container.origin, 'readinessProbe'),
        message:
          'the readiness probe fails on a replica without its master; with podManagementPolicy Parallel, Kubernetes 1.37 and later delete every unready pod of a rollout at once, so the replicas may go down with their master',
      };
    },
  },
  {
    id: 'ordered-start-needs-master',
    severity: 'warning',
    description: 'a replica is not ready without its master, and OrderedReady waits for it',
    fix: stayReady,
    confirm: '--only pair-delete --claims one-pod,majority',
    of: 'data',
    check(server) {
      const { workload } = server;
      if (workload.kind !== 'StatefulSet' || !staysUnready(server)) return null;
      if (asMap(workload.spec).podManagementPolicy === 'Parallel') return null;
      return {
        origin: below(server.container.origin, 'readinessProbe'),
        message:
          'the readiness probe fails on a replica without its master; if the first pod is left so, OrderedReady creates none of the pods whose Sentinels it needs for a failover',
      };
    },
  },
  {
    id: 'discovery-hides-survivor',
    severity: 'warning',
    description:
      'a replica is not ready without its master, and new pods ask only the Sentinels of ready pods',
    fix: stayReady,
    confirm: '--only successor-delete --claims one-pod,majority',
    of: 'data',
    check(server) {
      const service = staysUnready(server) && hidingService(server);
      if (!service) return null;
      return {
        origin: below(server.container.origin, 'readinessProbe'),
        message: `a replica without its master leaves the Service ${service.metadata.name}, which lacks publishNotReadyAddresses; a pod that restarts then finds no Sentinel, and may become the master with old data`,
      };
    },
  },
];
