import { eachOnce } from '../../kube/manifest-text.ts';
import { indexSource } from '../../kube/resolved/objects.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serversOf } from '../../source/server/server.ts';
import { podTexts } from '../../source/server/texts.ts';
import { type FoundSetup, hasOnlySentinels, placeOf, withAdvice } from './found.ts';
import { Nearest, type Place } from './nearest.ts';
import { type Repository, unlessInvalid } from './repository.ts';
import { redisIn } from './signs.ts';

/** How a replica is told its master: by a directive, or by a variable of its image. */
const masterHost = /(?:replicaof|slaveof|(?:master|primary)_host)["',:=\s]+([a-z][a-z\d.-]*)/gi;
const sentinelMaster = /\bmonitor +\S+ +([a-z][a-z\d.-]*)/g;

/** Makes one set-up of servers and of the Sentinels or replicas that name them from another folder. */
export function joinServers(repository: Repository, found: readonly FoundSetup[]): FoundSetup[] {
  const hosts = new Nearest<Place & { readonly found: FoundSetup }>();
  for (const one of found) {
    const objects = one.objects ?? [];
    const workloads = dataWorkloads(objects);
    if (workloads.length === 0) continue;
    for (const object of [...workloads, ...objects.filter(({ kind }) => kind === 'Service')]) {
      hosts.add(object.metadata.name, { ...placeOf(repository, one, object), found: one });
    }
  }
  const current = new Map(found.map((one) => [one, one]));
  const joinedTo = new Map<FoundSetup, FoundSetup>();
  for (const one of found) {
    const named = namedHosts(one.objects ?? []).flatMap(({ name, workload }) =>
      hosts.find(name, placeOf(repository, one, workload), (offer) => offer.found !== one),
    );
    const masters = new Set(named.map((offer) => joinedTo.get(offer.found) ?? offer.found));
    const [master] = masters;
    if (master === undefined || masters.size > 1 || master === one) continue;
    const both = joined(current.get(master), current.get(one));
    if (both === null) continue;
    current.set(master, both).delete(one);
    joinedTo.set(one, master);
  }
  const advice = 'It has only Sentinels; add their servers with --manifests PATH.';
  return [...current.values()].map((one) =>
    hasOnlySentinels(one) ? withAdvice(one, advice) : one,
  );
}

function dataWorkloads(objects: readonly KubeObject[]): KubeObject[] {
  return serversOf(objects).flatMap(({ kind, workload }) => (kind === 'data' ? workload : []));
}

/** The names that may be those of a master which is not among the objects. */
function namedHosts(objects: readonly KubeObject[]) {
  const index = indexSource(objects, ({ metadata }) => metadata.namespace ?? null);
  const servers = serversOf(objects);
  const hasData = servers.some(({ kind }) => kind === 'data');
  const own = new Set(
    objects.flatMap(({ kind, metadata }) => (kind === 'Service' ? metadata.name : [])),
  );
  return servers.flatMap(({ workload }) => {
    const text = podTexts(index, workload).configuration;
    const variables = JSON.stringify(workload).replaceAll('","value":"', '=');
    const written = [masterHost, sentinelMaster]
      .flatMap((pattern) => [...`${text}\n${variables}`.matchAll(pattern)])
      // A pod's name may come before its Service's, and a namespace after it.
      .map(([, host = '']) => host.replace(/^[a-z\d-]+-\d+\./, '').split('.')[0] ?? '');
    // A Sentinel's script may search a list of hosts for the master.
    const words = hasData || written.length > 0 ? written : text.split(/[^\w/-]+/);
    return [...new Set(words)].filter((name) => !own.has(name)).map((name) => ({ name, workload }));
  });
}

function joined(first: FoundSetup | undefined, second: FoundSetup | undefined): FoundSetup | null {
  if (!first?.objects || !second?.objects) return null;
  const both = [...first.objects, ...second.objects];
  const objects = unlessInvalid(() => eachOnce(both));
  if (objects === null) return null;
  return {
    ...first,
    ...redisIn(objects),
    kind: first.kind === second.kind ? first.kind : 'manifests',
    paths: [...first.paths, ...second.paths],
    inputs: [...new Set([...first.inputs, ...second.inputs])],
    objects,
  };
}
