import { hookEvents } from '../../kube/helm/chart-hooks.ts';
import { exporterImage } from '../../kube/images.ts';
import { isPlainImage } from '../../kube/original-image.ts';
import { type Container, containersOf } from '../../kube/resolved/pod.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { argoHookTypes } from '../../kube/sync-annotations.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import { liveServerPods, type WorldState } from '../../topology/state.ts';
import { probeFields } from '../server/probe-facts.ts';
import { entrypointOf } from '../server/recognise.ts';
import { plainValues, withoutComments } from '../server/texts.ts';
import { fileAt, serverProgram, shells, traceHandler, traceStart } from '../server/trace.ts';
import type { Setup } from '../setup.ts';
import { partOf, probeLabel, type ServerChoice } from './part.ts';
import { markedPart } from './redis-service.ts';

/** What is deployed, and how its servers are recognised. */
type Deployed = Pick<Setup, 'objects' | 'selector'>;

/** How many pods the manifests ask for: the sum of their workloads' replicas (by default 1). */
export function wantedPods(setup: Deployed, part: 'redis' | 'others'): number {
  return workloadsOf(setup, part).reduce((sum, one) => sum + replicasOf(one), 0);
}

/** The workloads of the Redis pods, or those of all other pods. */
export function workloadsOf(
  { objects, selector }: Deployed,
  part: 'redis' | 'others' = 'redis',
): readonly KubeObject[] {
  return objects.filter(({ kind, metadata, spec }) => {
    if (!['StatefulSet', 'Deployment', 'ReplicaSet'].includes(kind)) return false;
    if (metadata.labels?.[probeLabel]) return false;
    const isRedis = partOf((spec as { template: KubeObject }).template, selector) === 'redis';
    return isRedis === (part === 'redis');
  });
}

/** The workloads that a Redis pod may come from after a fault: those of an upgrade too. */
export function recoveringWorkloads({ objects, selector, upgrade }: Setup): readonly KubeObject[] {
  return workloadsOf({ objects: [...objects, ...(upgrade?.objects ?? [])], selector });
}

/** The commands that form a cluster, in one string or as a list of arguments. */
const formingCommands = /cluster[\s"',]+(create|meet|addslots(range)?|replicate)\b/i;

/**
 * Whether a postStart hook in a Redis container, or a Job, forms the cluster. Its own command or a
 * ConfigMap that may hold its script must say so; other hooks and Jobs do not count.
 */
export function formsItself({ objects, selector }: Deployed): boolean {
  const hooksAndJobs = objects.flatMap((object) =>
    object.kind === 'Job' ? [object.spec] : startHooks(object, selector),
  );
  if (hooksAndJobs.length === 0) return false;
  const scripts = objects.filter(({ kind }) => kind === 'ConfigMap');
  return hasFormingCommand([hooksAndJobs, scripts]);
}

function hasFormingCommand(data: unknown): boolean {
  const code = JSON.stringify(data, (_, value: unknown) =>
    typeof value === 'string' ? withoutComments(value) : value,
  );
  return formingCommands.test(code);
}

/** Whether it is certain that nothing in the set-up forms a cluster. */
export function cannotFormItself({ objects, existing, before }: Setup): boolean {
  if (existing || before) return false;
  return objects.every((object) => {
    if (['app', 'observer'].includes(markedPart(object) ?? '')) return true;
    const isHook = hookEvents(object).length + argoHookTypes(object).length > 0;
    return !isHook && !isCustomResource(object) && containersOf(objects, object).every(onlyServes);
  });
}

/** Whether a container runs only an official image's server or an exporter, and harmless probes. */
function onlyServes(container: Container): boolean {
  const { spec, files } = container;
  const probes = probeFields.flatMap((field) => traceHandler(container, field) ?? []);
  const texts = [spec, plainValues(container), [...files.values()].map(({ text }) => text)];
  if (spec.lifecycle || probes.some((one) => !one.isComplete) || hasFormingCommand(texts))
    return false;
  if (!isPlainImage(String(spec.image)))
    return exporterImage.test(String(spec.image)) && !spec.command;
  const { steps, text, isComplete } = traceStart(container, entrypointOf(container, true));
  const scripts = steps.filter(({ program }) => !serverProgram.test(program));
  // The trace does not look into a command substitution.
  const isFollowed = isComplete && !/`|\$\(/.test(text);
  return scripts.every(
    ({ program, words: [path = ''] }) =>
      isFollowed && (shells.test(program) || fileAt(container, path)),
  );
}

function startHooks(object: KubeObject, selector: ServerChoice): unknown[] {
  const spec = object.spec as { template?: KubeObject } | undefined;
  if (!spec?.template?.spec || partOf(spec.template, selector) !== 'redis') return [];
  const { containers } = spec.template.spec as {
    containers?: readonly { lifecycle?: { postStart?: unknown } }[];
  };
  return (containers ?? []).flatMap(({ lifecycle }) => lifecycle?.postStart ?? []);
}

/** The servers' workloads that have fewer pods than they ask for, one sentence each. */
export function missingPods(
  { objects, existing }: Pick<Setup, 'objects' | 'existing'>,
  world: WorldState,
): readonly string[] {
  return objects.flatMap(({ kind, metadata: { name }, spec }) => {
    const isServer = ['redis', 'sentinel'].includes(existing?.get(name) ?? 'other');
    if (!isServer || !['StatefulSet', 'Deployment', 'ReplicaSet'].includes(kind)) return [];
    const wanted = replicasOf({ spec });
    const live = liveServerPods(world).filter((pod) => workloadOf(pod) === name).length;
    return live >= wanted ? [] : [`${kind} ${name} asks for ${wanted} pods, but there are ${live}`];
  });
}
