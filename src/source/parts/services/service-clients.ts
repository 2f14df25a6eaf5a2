/** Which Services of Redis the workloads of a source name, whether a run deploys them or not. */

import { isCustomResource } from '../../../kube/scope.ts';
import type { ServiceClient } from '../../../model/event/service-clients.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import { compareNames, type KubeObject } from '../../../model/kube/kube-object.ts';
import { serviceLabels } from '../../../model/kube/label-selector.ts';
import { indexWhole } from '../../select/left-out.ts';
import { namesHost, podTexts } from '../../select/pod-texts.ts';
import { isBatch, podSpecOf, redisWord, type SourceIndex } from '../../select/source-index.ts';
import { administration } from '../../select/supporting-workloads.ts';
import { imageWords, redisPort, sentinelPort } from '../../server/signs.ts';
import { dataPort, markedPart, maySelect, portsOf } from '../redis-service.ts';

export interface ClientSource {
  readonly objects: readonly KubeObject[];
  /** What `--only-redis` dropped. */
  readonly leftOut?: readonly KubeObject[] | undefined;
  /** The workloads of the data servers. */
  readonly redis: readonly KubeObject[];
}

interface NamedService extends ServiceClient {
  /** The workload takes whichever server the Service gives it: it names no Sentinel and no pod. */
  readonly isPlain: boolean;
  /** Its selector fits no pod of the source, also not with a label that is added later. */
  readonly fitsNoPod: boolean;
}

/** These programs ask each server for its role, or need no master. */
const infrastructure = /^(\w*(exporter|insight|commander)|haproxy|predixy|operator|prometheus)$/;
/** The host name of a single pod, such as `kv-0.kv-pods` or `kv-$i.kv-pods`. */
const podHost = /(?<![\w-])[\w-]+-(?:\d+|\$[({]?\w+[)}]?)\.([a-z][\w.-]*)/g;
/** A value that may be the name of a driver, as in `CACHE_STORE=redis`. */
const driverName = /"value":"(redis|valkey)"/g;

/** Each workload with each Service of the servers that it names, sorted. */
export function serviceClients(source: ClientSource): NamedService[] {
  return namedServices(source, (one, selected) => dataPort(one, selected, source.objects) !== null);
}

/** Each workload with each Service for Redis that it names, wherever its ports and its selector lead. */
export function servicesOfClients(source: ClientSource): readonly NamedService[] {
  return namedServices(source, () => true);
}

function namedServices(
  { objects, leftOut = [], redis }: ClientSource,
  isWanted: (service: KubeObject, selected: readonly KubeObject[]) => boolean,
): NamedService[] {
  const index = indexWhole({ objects, leftOut });
  const services = index.objects.filter((one) => {
    if (one.kind !== 'Service' || !redis.some((server) => index.areNear(server, one))) return false;
    const selected = redis.filter((server) => maySelect(index.workloads, one, server));
    if (selected.length === 0) return selectsNothing(index, one);
    return objects.includes(one) && isWanted(one, selected);
  });
  return index.workloads
    .filter((one) => !redis.includes(one) && mayBeClient(index, one))
    .flatMap((client) => {
      const text = podTexts(index, client).configuration;
      const namedIn = (part: string): KubeObject[] =>
        services.filter((service) => names(index, client, part, service));
      const withDomains = text.replaceAll(podHost, '@$1');
      const sure = namedIn(withDomains.replaceAll(driverName, ''));
      const plain = mayAskSentinels(text) ? [] : namedIn(text.replaceAll(podHost, ''));
      return (sure.length > 0 ? sure : namedIn(withDomains)).map((service) => ({
        workload: `${client.kind}/${client.metadata.name}`,
        service: service.metadata.name,
        isPlain: plain.includes(service),
        fitsNoPod: selectsNothing(index, service),
      }));
    })
    .sort((a, b) => compareNames(a.workload, b.workload) || compareNames(a.service, b.service));
}

/** By a client's configuration, because it may close its connection to a Sentinel as soon as it has the answer. */
export function mayAskSentinels(configuration: string): boolean {
  return new RegExp(`sentinel|${sentinelPort}`, 'i').test(configuration);
}

/** Jobs and whatever forms, repairs or watches Redis do not take the app's path. */
export function mayBeClient(index: SourceIndex, workload: KubeObject): boolean {
  if ((markedPart(workload) ?? 'other') !== 'other') return false;
  if (isBatch(workload) || asMap(workload.spec).replicas === 0) return false;
  if (administration.test(podTexts(index, workload).script)) return false;
  return !asList(podSpecOf(workload).containers).every((container) =>
    imageWords(asMap(container)).some((word) => infrastructure.test(word)),
  );
}

/** Whether a Service is meant for Redis by its port, but its selector fits no pod of the source. */
function selectsNothing({ objects, workloads }: SourceIndex, service: KubeObject): boolean {
  return (
    Object.keys(serviceLabels(service) ?? {}).length > 0 &&
    portsOf(service).some(({ port }) => port === redisPort) &&
    !workloads.some((one) => maySelect(workloads, service, one)) &&
    // An operator's pods are in no manifest.
    !objects.some((one) => isCustomResource(one) && redisWord.test(one.kind))
  );
}

/** A Service of the same name in another namespace is another one. */
function names(index: SourceIndex, client: KubeObject, text: string, service: KubeObject): boolean {
  const { name, namespace } = service.metadata;
  if (!namesHost(text, name)) return false;
  if (!namespace || text.includes(`${name}.${namespace}`)) return true;
  const unqualified = text.replaceAll(new RegExp(`${name}\\.[a-z]`, 'g'), '');
  return index.areNear(client, service) && namesHost(unqualified, name);
}
