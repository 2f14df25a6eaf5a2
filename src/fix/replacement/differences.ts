/** Words how a replacement differs from the set-up that it replaces. */
import { kustomizeOriginOf, objectName } from '../../kube/manifest-source.ts';
import { deletingPolicy } from '../../lint/rules/missing-claims.ts';
import { subjectsOf } from '../../lint/subject.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { namesHost } from '../../source/routes/hosts.ts';
import { redisPort } from '../../source/server/signs.ts';
import { imageVersionOf, refusesDataOf } from '../../source/server/version.ts';
import type { Adaptation } from './adapt.ts';
import { helpersOf, isKubectlCopy, type OldSetup, selecting, workloadsOf } from './old-setup.ts';

/** @param directives the names of those whose values are not carried over */
export function droppedParts(
  old: OldSetup,
  to: Adaptation,
  directives: readonly string[],
): string[] {
  const { server, facts } = old.data;
  const portsOf = ({ spec }: KubeObject): unknown[] =>
    asList(asMap(spec).ports).map((one) => asMap(one).port);
  const ofServices = selecting(old, [...workloadsOf(old), ...helpersOf(old)], 'Service').flatMap(
    (service) => {
      const kept = to.objects.find((one) => objectName(one) === objectName(service));
      if (!kept) return objectName(service);
      const lost = portsOf(service).filter((port) => !portsOf(kept).includes(port));
      const hidden = Object.keys(service.metadata.annotations ?? {}).filter(
        (key) => !isKubectlCopy(key) && kept.metadata.annotations?.[key] === undefined,
      );
      return [
        ...lost.map((port) => `port ${port} of ${objectName(service)}`),
        ...hidden.map(
          (key) => `the annotation ${key} of ${objectName(service)}, which may be a secret`,
        ),
      ];
    },
  );
  const podNames = old.sides.flatMap(({ facts: { workload, podDomain } }) =>
    podDomain?.isHeadless && workload.name !== to.name
      ? `the pod names such as ${workload.name}-0.${podDomain.name}`
      : [],
  );
  const [tls, others] = [true, false].map((is) =>
    directives.filter((one) => one.startsWith('tls-') === is),
  );
  const pods = old.sides.reduce((sum, one) => sum + (one.facts.replicas ?? 0), 0);
  return [
    ...(tls?.length || facts.cli.includes('--tls') ? ['TLS'] : []),
    ...otherContainers(old),
    ...helpersOf(old).map(objectName),
    ...ofServices,
    ...new Set(podNames),
    ...(facts.port === redisPort
      ? []
      : [`port ${facts.port} of the pods, which listen on ${redisPort}`]),
    ...(old.kind === 'cluster' && pods > 6
      ? [`${pods - 6} of the ${pods} pods, because the file forms three shards of two`]
      : []),
    ...(to.image
      ? []
      : [
          `the image ${server.container.spec.image}, because the scripts need an official one from Redis 7.0 on`,
        ]),
    ...(others?.length ? [`your values of ${others.join(', ')}`] : []),
    ...(old.sentinel ? ["the Sentinels' own settings, such as their timeouts"] : []),
    ...(server.settings.isOpaque
      ? ['any setting that a script writes, or that is in a missing file']
      : []),
  ];
}

/** The workloads that stay, and name a Service that goes. A run tries only routes to the tested Redis. */
export function clientsOfRemoved(
  { index }: OldSetup,
  to: Adaptation,
  replaced: readonly KubeObject[],
): string[] {
  const kept = [to.peers, ...to.objects.map(({ metadata }) => metadata.name)];
  const removed = replaced.filter(
    ({ kind, metadata }) => kind === 'Service' && !kept.includes(metadata.name),
  );
  return index.workloads
    .filter((workload) => !replaced.includes(workload))
    .flatMap((workload) =>
      removed
        .filter(({ metadata }) => namesHost(index, workload, [metadata.name]))
        .map((service) => `${objectName(workload)} names ${objectName(service)}, which goes`),
    );
}

/** What would lose data in the move, although the owner follows its steps. */
export function cautionsOn(old: OldSetup, made: readonly KubeObject[]): string[] {
  const ofClaims = workloadsOf(old)
    .flatMap((one) => deletingPolicy(one, 'whenDeleted') ?? [])
    .map((why) => `Kubernetes deletes the old claims with their workload, ${why}`);
  const [server] = subjectsOf(made);
  const { image } = old.data.server.container.spec;
  const [reader, writer] = [server && imageVersionOf(server), imageVersionOf(old.data.server)];
  const isSame = server?.container.spec.image === image;
  const refuses = !isSame && (reader && writer ? refusesDataOf(reader, writer) : null);
  const ofFormat = `${server?.container.spec.image} ${refuses ? 'cannot' : 'may be unable to'} load a copy from ${image}; give the file an official image of your server's version, and run it again`;
  return [...ofClaims, ...(refuses === false ? [] : [ofFormat])];
}

export function notesOn(
  { data }: OldSetup,
  { memory, sentinels, name, peers }: Adaptation,
): string[] {
  const { maxmemoryMib, limitMib, isNewlyBounded } = memory;
  return [
    isNewlyBounded &&
      `check that your data fits, because each server now has maxmemory ${maxmemoryMib}mb`,
    `each of the ${sentinels?.count ?? 6} servers requests ${limitMib}Mi of memory, to have room for a fork`,
    sentinels &&
      `clients ask the Sentinels for the master ${sentinels.masterName}, at ${name}-0.${peers}:${sentinels.port} and its peers`,
    sentinels?.havePassword && "clients must send the servers' password to the Sentinels too",
    sentinels?.havePassword === false &&
      'the Sentinels ask for no password, like your present ones',
    sentinels &&
      name !== data.facts.workload.name &&
      `the servers and the Sentinels share the pods of StatefulSet ${name}`,
    kustomizeOriginOf(data.server.workload) &&
      'the file has the names that kustomize built, so keep a prefix or a suffix from being added twice',
  ].filter((one) => typeof one === 'string');
}

/** The containers of the old pods that run neither a server nor a Sentinel. */
function otherContainers({ sides }: OldSetup): readonly string[] {
  const names = sides.flatMap(({ server: { workload, containers } }) =>
    containers
      .filter(
        (one) =>
          !sides.some(
            ({ server }) => server.workload === workload && server.container.name === one.name,
          ),
      )
      .map(({ name }) => `the container ${name} of ${objectName(workload)}`),
  );
  return [...new Set(names)];
}
