/**
 * What the servers' settings say about lost data. A setting that a script or an image may change
 * says nothing.
 */

import { objectName } from '../../kube/manifest-source.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import {
  evictionPolicy,
  hasDataVolume,
  mayKeepData,
  persistenceOf,
} from '../server/persistence.ts';
import { dataFolderOf, type Server } from '../server/server.ts';
import { declaredPorts, imageWords, redisPort, runsOtherProgram } from '../server/signs.ts';
import { dataServerOf } from './declared-servers.ts';

/**
 * Why these servers are evidently a cache; null if they are not. Both kinds of persistence must be
 * off. Replicas are a way to keep data too, so several servers must also be free to evict any key.
 */
export function cacheReason(
  objects: readonly KubeObject[],
  redis: readonly KubeObject[],
): string | null {
  const servers = redis.map((workload) => dataServerOf(objects, workload));
  if (!servers.every((server) => server !== null && !mayKeepData(server))) return null;
  const policies = servers.map((server) => server && evictionPolicy(server));
  if (policies.length > 0 && !policies.includes(null)) {
    return `maxmemory-policy ${policies[0]}, no persistence`;
  }
  return singleServer(objects, redis) ? 'no persistence, no replica' : null;
}

/** The warning for a single server that is no evident cache and whose data goes with its pod or in a crash. */
export function lossWarning(
  objects: readonly KubeObject[],
  redis: readonly KubeObject[],
): string | null {
  const server = singleServer(objects, redis);
  if (server === null || !mayKeepData(server)) return null;
  const { savesByItself, savesOnRequest } = persistenceOf(server);
  const hasVolume = hasDataVolume(server);
  if (hasVolume && savesByItself !== false) return null;
  const unsaved = savesOnRequest ? 'no save rule for a crash' : 'saves nothing to its volume';
  const lack = hasVolume ? unsaved : 'no data volume that outlives its pod';
  const remedies = [
    ...(savesByItself !== false ? [] : ['set appendonly yes']),
    ...(hasVolume ? [] : [`mount a claim at ${dataFolderOf(server) ?? 'its data directory'}`]),
  ];
  return `the run will fail for lost data, because ${objectName(server.workload)} has no replica and ${lack}. If its data matters, ${remedies.join(' and ')}. If it is a cache, set assert.loss to any in the plan`;
}

/** The only server; null if there may be another, also in an image that is not recognised. */
export function singleServer(
  objects: readonly KubeObject[],
  [only, ...others]: readonly KubeObject[],
): Server | null {
  if (only === undefined || others.length > 0) return null;
  const mayHaveReplica = objects
    .filter((one) => one !== only && !one.kind.endsWith('Job') && asMap(one.spec).replicas !== 0)
    .flatMap((one) => containersIn(one))
    .filter(({ role, spec }) => role === 'main' && !runsOtherProgram(spec))
    .some(
      ({ spec }) =>
        declaredPorts(spec).includes(redisPort) ||
        imageWords(spec).some((word) => /^(replica|slave)$/.test(word)),
    );
  const server = mayHaveReplica ? null : dataServerOf(objects, only);
  return server?.replicas === 1 ? server : null;
}
