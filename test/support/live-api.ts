import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import { refuse, type Script, scriptedApi } from '../unit/kube/client/scripted-api.ts';

export function objectIn(
  namespace: string,
  kind: string,
  name: string,
  fields = {},
  more = {},
): KubeObject {
  const metadata = { namespace, name, uid: `${namespace}-${kind}-${name}`, ...more };
  return { apiVersion: 'v1', kind, metadata, ...fields };
}

let addresses = 0;

/** A workload, then a Deployment's ReplicaSet, then the running pods. */
export function running(
  namespace: string,
  name: string,
  container: object,
  { kind = 'StatefulSet', replicas = 1, volumes = [] as object[] } = {},
): KubeObject[] {
  const labels = { app: name, 'pod-template-hash': 'h' };
  const spec = { containers: [{ name: 'main', ...container }], volumes };
  const fields = {
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
  const ownedBy = ({ kind, metadata: { name, uid } }: KubeObject) => ({
    labels,
    ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid, controller: true }],
  });
  const workload = objectIn(namespace, kind, name, fields);
  const sets =
    kind === 'Deployment'
      ? [objectIn(namespace, 'ReplicaSet', `${name}-h`, fields, ownedBy(workload))]
      : [];
  const containerStatuses = [
    { name: 'main', state: { running: { startedAt: '2026-01-05T00:00:00Z' } } },
  ];
  const pods = Array.from({ length: replicas }, (_, at) => {
    addresses++;
    const status = {
      phase: 'Running',
      podIP: `10.0.${addresses >> 8}.${addresses & 255}`,
      containerStatuses,
    };
    return objectIn(
      namespace,
      'Pod',
      `${name}-${at}`,
      { spec, status },
      ownedBy(sets[0] ?? workload),
    );
  });
  return [workload, ...sets, ...pods];
}

export interface LiveScript extends Pick<Script, 'socket' | 'refusal'> {
  /** The HTTP status that refuses a path; false to serve it. */
  readonly refuses?: (path: string) => number | false;
}

/** An API server on loopback that gets these objects, and lists them in pages. */
export function liveApi(objects: readonly KubeObject[], script: LiveScript = {}) {
  return scriptedApi({
    ...script,
    protocols: ['v4.channel.k8s.io'],
    answer(request, response) {
      const { pathname, searchParams } = new URL(request.url ?? '', 'http://api');
      const status = script.refuses?.(pathname);
      if (status) return refuse(response, status, '', 'refused');
      const [, namespace, plural, name] =
        /v1(?:\/namespaces\/([^/]+))?\/(\w+)(?:\/(.+))?$/.exec(pathname) ?? [];
      const all = objects.filter(
        ({ kind, metadata }) =>
          `${kind.toLowerCase()}s` === plural && (!namespace || metadata.namespace === namespace),
      );
      const from = Number(searchParams.get('continue'));
      const to = from + Number(searchParams.get('limit'));
      const page = {
        items: all.slice(from, to),
        metadata: { continue: to < all.length ? String(to) : '' },
      };
      response.end(
        JSON.stringify(name ? all.find(({ metadata }) => metadata.name === name) : page),
      );
    },
  });
}
