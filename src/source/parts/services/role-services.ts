import { isMasterServiceName } from '../../../expectations/master-service.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { serviceLabels, serviceSelects } from '../../../model/kube/label-selector.ts';
import { type PodState, workloadOf } from '../../../model/kube/pod.ts';
import { replicasOf } from '../../../model/kube/workload.ts';
import type { Route, Routing } from '../../routes/route.ts';
import { partOf, type ServerChoice } from '../part.ts';
import { leadsToServers } from '../redis-service.ts';

const podNameLabel = 'statefulset.kubernetes.io/pod-name';

/** Labels that Kubernetes adds to a workload's pods; they identify a pod, not its role. */
const builtInLabels: ReadonlySet<string> = new Set([
  podNameLabel,
  'apps.kubernetes.io/pod-index',
  'controller-revision-hash',
  'pod-template-hash',
]);

/**
 * Services that should lead to the server with a certain role, as far as the manifests show it. They
 * count even while they select no pod. Their selector has a label that the workload does not set, so
 * a sidecar or an operator must move it with the role. Also those that are named after the master but
 * select several pods without asking for a role, or only one of several by its name: sooner or later
 * their clients reach a replica.
 * @param isUsed whether a Service of that second kind has clients
 */
export function roleServices(
  objects: readonly KubeObject[],
  selector: ServerChoice,
  isUsed: (service: KubeObject) => boolean = () => true,
): ReadonlySet<string> {
  const templates = objects.flatMap((object) => {
    const { template } = (object.spec ?? {}) as { readonly template?: KubeObject };
    if (!template?.spec || partOf(template, selector) !== 'redis') return [];
    return [{ object, labels: template.metadata?.labels ?? {}, replicas: replicasOf(object) }];
  });
  return new Set(
    objects
      .filter(({ kind }) => kind === 'Service')
      .filter((service) => {
        const { metadata, spec } = service;
        const { selector = {}, clusterIP } = spec as {
          readonly selector?: Readonly<Record<string, string>>;
          readonly clusterIP?: string;
        };
        const wanted = Object.entries(selector);
        const byRole = templates.some(({ labels }) => {
          const fromTemplate = wanted.filter(([key, value]) => labels[key] === value);
          const addedLater = wanted.filter(([key]) => !(key in labels) && !builtInLabels.has(key));
          return (
            addedLater.length > 0 &&
            fromTemplate.length > 0 &&
            fromTemplate.length + addedLater.length === wanted.length
          );
        });
        // A headless Service gives the pods of a StatefulSet their names, whatever it is called.
        if (byRole || clusterIP === 'None' || !isMasterServiceName(metadata.name)) return byRole;
        // A controller may replace a placeholder by the name of the master's pod.
        const isPlaceholder = (value: string): boolean => wanted.length > 1 && !/-\d+$/.test(value);
        const selected = templates.filter(
          ({ object, labels }) =>
            wanted.length > 0 &&
            wanted.every(([key, value]) =>
              key === podNameLabel
                ? isPlaceholder(value) || value.replace(/-\d+$/, '') === object.metadata.name
                : labels[key] === value,
            ),
        );
        const pods = selected.reduce((sum, { replicas }) => sum + replicas, 0);
        // Names such as `redis-master-0` and `redis-master-1` are those of single pods.
        if (pods < 2 || (podNameLabel in selector && /\d$/.test(metadata.name))) return false;
        return (
          isUsed(service) &&
          selected.some(({ object, labels }) =>
            leadsToServers(
              { ...service, spec: { ...asMap(spec), selector: labels } },
              [object],
              objects,
            ),
          )
        );
      })
      .map(({ metadata }) => metadata.name),
  );
}

/** False only if the source shows apps of this Redis, and no client may send commands to the Service. */
export function mayHaveClients(service: KubeObject, { clients }: Routing): boolean {
  const mayUse = ({ mode, unknown, addresses }: Route): boolean =>
    mode === 'plain' &&
    (unknown?.mayBeThisRedis || addresses.some((one) => one.service === service));
  const showsApp = clients.some(
    ({ role, routes }) =>
      role === 'app' && routes.some(({ isCertain, unknown }) => isCertain && !unknown),
  );
  return !showsApp || clients.some(({ role, routes }) => role !== 'tool' && routes.some(mayUse));
}

/**
 * Services that select some of the running Redis pods by a label that was set at run time: its value
 * differs from the pod's template, or between pods of one template. This finds a role label whatever
 * its default is, and on an operator's pods, which have no template.
 */
export function servicesByRuntimeLabel(
  objects: readonly KubeObject[],
  pods: readonly PodState[],
): ReadonlySet<string> {
  const services = objects.filter((service) => {
    const wanted = Object.entries(serviceLabels(service) ?? {});
    // With such a label the Service is bound to one pod or revision, whatever its role.
    if (wanted.some(([key]) => builtInLabels.has(key))) return false;
    return pods
      .filter(({ labels }) => serviceSelects(service, labels))
      .some((pod) => wanted.some(([key]) => isRoleLabel(key, pod, pods, objects)));
  });
  return new Set(services.map(({ metadata }) => metadata.name));
}

function isRoleLabel(
  key: string,
  pod: PodState,
  pods: readonly PodState[],
  objects: readonly KubeObject[],
): boolean {
  const siblings = pods.filter((other) => haveSameTemplate(pod, other));
  if (identifiesPods(key, siblings)) return false;
  if (siblings.some(({ labels }) => labels[key] !== pod.labels[key])) return true;
  const workload = objects.find(
    ({ metadata, spec }) => metadata.name === workloadOf(pod) && 'template' in asMap(spec),
  );
  const template = asMap(workload?.spec).template as KubeObject | undefined;
  return template !== undefined && template.metadata?.labels?.[key] !== pod.labels[key];
}

function haveSameTemplate(one: PodState, other: PodState): boolean {
  const origin = ({ owner, uid, labels }: PodState) =>
    owner ? `${owner.kind}/${owner.name}/${labels['controller-revision-hash']}` : uid;
  return origin(one) === origin(other);
}

/**
 * Whether the label tells pods apart, as operators do for a Service per pod. Its value is then the
 * pod's name or index, or differs on each of three or more pods, of which two have the same role.
 */
function identifiesPods(key: string, pods: readonly PodState[]): boolean {
  const values = new Set(pods.flatMap(({ labels }) => labels[key] ?? []));
  if (values.size < pods.length) return false;
  return (
    pods.length > 2 ||
    pods.every(({ name, labels }) => name === labels[key] || /\d$/.test(labels[key] ?? ''))
  );
}
