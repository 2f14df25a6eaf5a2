/** The Services through which a Sentinel finds its first master. */
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { addressesIn } from '../routes/hosts.ts';
import type { Server } from './server.ts';
import { withoutComments, withVariables } from './texts.ts';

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
