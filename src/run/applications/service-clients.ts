import type { ServiceClient } from '../../model/event/service-clients.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { markedPart, maySelect } from '../../source/parts/redis-service.ts';
import { sentinelPort } from '../../source/parts/server-container.ts';
import { namesHost, podTexts } from '../../source/select/pod-texts.ts';
import { indexSource } from '../../source/select/source-index.ts';

/** The workloads that name one Service of Redis, which picks a server for them, and no Sentinel. */
export function serviceClients(objects: readonly KubeObject[]): readonly ServiceClient[] {
  const index = indexSource(objects, () => null);
  const servers = index.workloads.filter((one) => /^(redis|sentinel)$/.test(markedPart(one) ?? ''));
  const services = objects.filter(
    (one) => one.kind === 'Service' && servers.some((server) => maySelect(objects, one, server)),
  );
  return index.workloads.flatMap((object) => {
    if ((markedPart(object) ?? 'other') !== 'other') return [];
    const { configuration } = podTexts(index, object);
    const [service, other] = services.filter(({ metadata }) =>
      namesHost(configuration, metadata.name),
    );
    if (!service || other) return [];
    const { clusterIP, ports } = asMap(service.spec);
    // A client may close its connection to a Sentinel as soon as it has the answer.
    const mayAsk = namesSentinel(configuration) || asList(ports).every(namesSentinel);
    if (clusterIP === 'None' || mayAsk) return [];
    return { workload: `${object.kind}/${object.metadata.name}`, service: service.metadata.name };
  });
}

function namesSentinel(value: unknown): boolean {
  return new RegExp(`sentinel|${sentinelPort}`, 'i').test(JSON.stringify(value));
}
