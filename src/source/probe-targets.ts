/** Finds what each probe names among the set-up's objects. */

import { podTemplatePath } from '../kube/pod-template.ts';
import { containersIn, keepsRunning } from '../kube/resolved/containers.ts';
import { isHeadless, portsOf } from '../kube/service-ports.ts';
import type { ExecTarget, ProbePlan, UrlTarget } from '../model/application/probes/probe.ts';
import { asMap, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { hasRedactionMark, redactionMark } from '../model/text/hidden-values.ts';
import { didYouMean } from '../model/text/suggestion.ts';
import { probeError } from '../plan/probes.ts';

/** Where the set-up's objects are looked for. */
export interface ProbedSetup {
  readonly namespace: string;
  readonly objects: readonly KubeObject[];
  /** What `--only-redis` dropped; a mistyped name may be meant for one of them. */
  readonly leftOut?: readonly KubeObject[] | undefined;
}

function referenceOf({ kind, metadata }: KubeObject): string {
  return `${kind.toLowerCase()}/${metadata.name}`;
}

/** `KIND/NAME` of each object that the probes name. */
export function probedObjects(probes: readonly ProbePlan[] = []): readonly string[] {
  return probes.flatMap(({ target }) => {
    if (target.kind === 'image') return [];
    return target.kind === 'exec' ? target.workload : `service/${target.service.split('.')[0]}`;
  });
}

/** @throws UsageError for a probe that names something which the set-up does not have */
export function checkProbes(probes: readonly ProbePlan[], setup: ProbedSetup): void {
  for (const probe of probes) {
    const { target } = probe;
    if (target.kind === 'exec') containerOf(probe, target, setup);
    if (target.kind === 'url') addressOf(probe, target, setup);
  }
}

/** Checks the probes whose object is known before the plan's steps, which may create the others. */
export function checkDeclaredProbes(probes: readonly ProbePlan[], setup: ProbedSetup): void {
  const declared = new Set(setup.objects.map(referenceOf));
  const isDecided = (probe: ProbePlan): boolean =>
    probedObjects([probe]).every((reference) => declared.has(reference)) ||
    (probe.target.kind === 'url' && serviceNameOf(probe.target, setup.namespace) === null);
  checkProbes(probes.filter(isDecided), setup);
}

/** Null for a host that cannot be a Service in this namespace. */
function serviceNameOf({ service: host }: UrlTarget, namespace: string): string | null {
  const [name = '', ...rest] = host.replace(/\.$/, '').split('.');
  const suffixes = ['', namespace, `${namespace}.svc`, `${namespace}.svc.cluster.local`];
  return suffixes.includes(rest.join('.')) ? name : null;
}

/**
 * Where a URL's requests go. With `.svc` no search domain of the node's can make the name one outside.
 * @throws UsageError unless it is a Service that leads to the set-up's own pods
 */
export function addressOf(
  probe: ProbePlan,
  target: UrlTarget,
  { namespace, objects, leftOut = [] }: ProbedSetup,
): { readonly host: string; readonly port: number } {
  const name = serviceNameOf(target, namespace);
  const isService = ({ kind, apiVersion }: KubeObject): boolean =>
    kind === 'Service' && apiVersion === 'v1';
  const service = objects.filter(isService).find(({ metadata }) => metadata.name === name);
  if (!service) {
    const names = [...objects, ...leftOut].filter(isService).map(({ metadata }) => metadata.name);
    throw probeError(
      probe,
      `${target.service} is not a Service of the set-up in namespace ${namespace}${choices(target.service, names)}`,
    );
  }
  const { type, selector } = asMap(service.spec);
  if (type === 'ExternalName' || Object.keys(asMap(selector)).length === 0) {
    const what = type === 'ExternalName' ? 'is an ExternalName' : 'has no selector';
    throw probeError(
      probe,
      `Service ${name} ${what}, so it may lead outside the set-up; name a Service that selects your pods`,
    );
  }
  return { host: `${name}.${namespace}.svc`, port: portOf(probe, target, service) };
}

function portOf(probe: ProbePlan, { port: given }: UrlTarget, service: KubeObject): number {
  // The name of a headless Service stands for its pods, so nothing maps its ports.
  if (isHeadless(service) && given !== null) return given;
  const numbers = portsOf(service)
    .filter(({ protocol }) => (protocol ?? 'TCP') === 'TCP')
    .map(({ port, targetPort }) =>
      Number(isHeadless(service) && typeof targetPort === 'number' ? targetPort : port),
    );
  const wanted = given ?? (numbers.length === 1 ? numbers[0] : undefined) ?? 80;
  if (numbers.includes(wanted)) return wanted;
  const next = numbers.length > 0 ? `one of ${numbers.join(', ')}` : "its pods' port";
  throw probeError(
    probe,
    `Service ${service.metadata.name} has no TCP port ${wanted}; put ${next} into the URL`,
  );
}

/**
 * The container that runs a workload's command; by default the one that `kubectl exec` takes.
 * @throws UsageError when the set-up has no such workload or container
 */
export function containerOf(
  probe: ProbePlan,
  { workload, container }: ExecTarget,
  { objects, leftOut = [] }: ProbedSetup,
): string {
  const hasPods = (object: KubeObject): boolean =>
    podTemplatePath(object) !== null && object.kind !== 'CronJob';
  const found = objects.filter(hasPods).find((object) => referenceOf(object) === workload);
  if (!found) {
    const all = [...objects, ...leftOut].filter(hasPods).map(referenceOf);
    throw probeError(probe, `the set-up has no ${workload}${choices(workload, all)}`);
  }
  if (asMap(found.spec).replicas === 0) {
    throw probeError(probe, `${workload} has 0 replicas, so no pod could run the command`);
  }
  const pod = valueAt(found, podTemplatePath(found) ?? []);
  // kubectl's default is the first main container.
  const names = containersIn(found)
    .filter(keepsRunning)
    .toSorted((a, b) => Number(b.role === 'main') - Number(a.role === 'main'))
    .map(({ name }) => name);
  const annotated = valueAt(pod, ['metadata', 'annotations', defaultContainerAnnotation]);
  const wanted = container ?? names.find((name) => name === annotated) ?? names[0] ?? '';
  if (names.includes(wanted)) return wanted;
  throw probeError(probe, `${workload} has no container ${wanted}${choices(wanted, names)}`);
}

const defaultContainerAnnotation = 'kubectl.kubernetes.io/default-container';

function choices(given: string, names: readonly string[]): string {
  return `${didYouMean(given, names)} (there are: ${names.join(', ') || 'none'})`;
}

/** @throws UsageError for a probe from a stored plan that still lacks a secret */
export function refuseHiddenValues(probes: readonly ProbePlan[] = []): void {
  const probe = probes.find(({ target }) => hasRedactionMark(target));
  if (probe) throw probeError(probe, `a value is hidden as ${redactionMark}; put it back`);
}
