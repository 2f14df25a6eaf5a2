/** The names by which servers and Sentinels find each other: master name, host and namespace. */

import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { type Container, resolvePod } from '../../kube/resolved/pod.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { indexWhole } from '../select/left-out.ts';
import type { Server } from '../server/server.ts';
import { hasWord, podTexts, withoutComments, withVariables } from '../server/texts.ts';
import { addressesIn, clusterDomain, mentionOf } from './hosts.ts';
import { settingsOf } from './settings.ts';

/** Each of these directives begins with the name of a monitored master. */
const ofMaster =
  /\bsentinel["']?\s+(?:monitor|down-after-milliseconds|failover-timeout|parallel-syncs)\s+["']?([^\s"']+)/gi;

/** From `sentinel monitor`, or else as the pods' scripts and files write them. */
export function monitoredNames(index: SourceIndex, servers: readonly Server[]): readonly string[] {
  return servers
    .filter(({ kind }) => kind === 'sentinel')
    .flatMap((sentinel) => {
      const monitor = sentinel.setting('sentinel monitor');
      if (monitor.state === 'set' && monitor.words[0])
        return sentinel.settings.directives.flatMap(({ name, words }) =>
          name === 'sentinel monitor' ? (words[0] ?? '') : [],
        );
      const text = podTexts(index, sentinel.workload).configuration;
      return [...text.matchAll(ofMaster)].map(([, name = '']) =>
        withVariables(name, sentinel.container),
      );
    });
}

/** How many of a container's settings have the name as a word, whatever they are called. */
export function mentionCount(index: SourceIndex, container: Container, name: string): number {
  return settingsOf(index, container, /./).filter(
    ({ value }) => name !== '' && hasWord(value ?? '', name),
  ).length;
}

/** The hosts in `sentinel monitor`. For one that the start computes, the hosts that the start names. */
export function monitoredHosts({ settings, beforeStart, container }: Server): readonly string[] {
  const inStart = (): readonly string[] =>
    withVariables(withoutComments(beforeStart.text), container)
      .split('\n')
      .flatMap((value) => addressesIn({ kind: 'file', name: '', value }))
      .flatMap(({ hosts }) => hosts.map(({ host }) => host));
  return settings.directives
    .filter(({ name }) => name === 'sentinel monitor')
    .flatMap(({ words: [, host] }) => (host && !host.includes('$') ? host : inStart()))
    .map((host) => host.replace(/\.svc(\..*)?$/, ''));
}

/** A Service's names in the form of `monitoredHosts`; none for another object. */
export function serviceHosts({ kind, metadata }: KubeObject): readonly string[] {
  const { name, namespace = 'default' } = metadata;
  return kind === 'Service' ? [name, `${name}.${namespace}`] : [];
}

/**
 * The namespace in the full names by which the servers call their own Services. Manifests without a
 * namespace work only there. Null if the names have none, or several.
 */
export function addressedNamespace(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): string | null {
  const index = indexWhole({ objects });
  const services = objects.flatMap(({ kind, metadata }) =>
    kind === 'Service' ? metadata.name : [],
  );
  const named = servers
    .flatMap((one) => resolvePod(index, one))
    .flatMap((container) => settingsOf(index, container, mentionOf(services)))
    .filter(({ value, origin }) => value?.includes('.svc') && origin.object.kind !== 'Secret')
    .flatMap(addressesIn)
    .flatMap(({ hosts }) => hosts.filter(({ host }) => clusterDomain.test(host)))
    .flatMap(({ host }) => {
      const [namespace = '', service = ''] = host.replace(clusterDomain, '').split('.').reverse();
      return services.includes(service) && /^[a-z\d-]+$/.test(namespace) ? namespace : [];
    });
  const [only = null, another] = new Set(named);
  return another === undefined ? only : null;
}
