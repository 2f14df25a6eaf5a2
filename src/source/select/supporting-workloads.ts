/** The workloads without a server that make a set-up work. */

import { mayWrite, rulesOf, writingVerbs } from '../../kube/accounts.ts';
import { groupOf, isBatch } from '../../kube/object-facts.ts';
import {
  backendsOf,
  selectedBy,
  selectedExactlyBy,
  serviceSelector,
  targetsOf,
} from '../../kube/pod-selectors.ts';
import { imagesOf } from '../../kube/pod-template.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { resolvePod } from '../../kube/resolved/pod.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap, textsIn, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isForWrites, listenerOf, runsOnlyProxy } from '../routes/proxy-program.ts';
import { ownNameOf, redisWord } from '../server/signs.ts';
import { hasWord, podTexts } from '../server/texts.ts';
import { podReferences, type Reference } from './related-objects.ts';

/** The servers under test, or the resources from which an operator makes them. */
export interface Core {
  readonly servers: readonly KubeObject[];
  /** The servers that were not chosen. */
  readonly neighbours: readonly KubeObject[];
  readonly ports: readonly number[];
}

/** Other servers that speak Redis's protocol on its port. */
const otherServerImage = /dragonfly|keydb|kvrocks|garnet/;
export const clientProgram = /\b(redis|valkey)-(cli|trib)\b/;
/** The commands that change who serves what, or how. */
export const administration =
  /--cluster[\s"',]+(create|add-node|del-node|fix|reshard|rebalance|call)\b|\bredis-trib|\bcluster[\s"',]+(meet|addslots|replicate|failover|forget|reset|setslot)|\b(replicaof|slaveof)\b|\bsentinel[\s"',]+(monitor|set|reset|remove|failover)\b|\bacl[\s"',]+(setuser|load)\b/i;
/** An app may do this for its own sake whenever it starts, but a Job does it for the set-up. */
const reconfiguration = /\bconfig[\s"',]+set\b/i;
const kubectlChange =
  /\bkubectl\b.*\b(apply|create|delete|exec|label|annotate|patch|replace|scale|rollout restart)\b/;
const formingWord = /(^|-)(init|creat|bootstrap|set-?up|form|join|config|heal(?!th)|repair)/;

/** Proxies, role labellers, operators, and whatever forms or repairs the set-up. */
export function supportingWorkloads(index: SourceIndex, core: Core): readonly KubeObject[] {
  const [hosts, otherHosts] = [hostsOf(index, core.servers), hostsOf(index, core.neighbours)];
  const services = index.objects.filter(
    (object) => object.kind === 'Service' && core.servers.some((one) => index.areNear(one, object)),
  );
  const behindPort = new Set(
    services
      .filter((service) => usesPort(service, core.ports))
      .map((service) => backendsOf(index, service))
      .filter((backends) => !backends.some((one) => core.servers.includes(one)))
      .flat(),
  );
  const needsLabeller = services.some((service) => followsRole(index, service, core));
  // The right to change pods steers nothing unless a Service goes by a label that may change.
  const steerable = services.some((service) => hasMovableLabel(index, service, core))
    ? routingResources
    : routingResources.filter((one) => one !== 'pods');
  return index.workloads.filter((workload) => {
    if ([...core.servers, ...core.neighbours].includes(workload)) return false;
    const namesGroup = namesApiGroup(index, workload, core.servers);
    if (namesGroup && !isBatch(workload)) return true;
    if (!core.servers.some((server) => index.areNear(server, workload))) return false;
    const { script, configuration } = podTexts(index, workload);
    const namesOurs = hosts.some((host) => hasWord(configuration, host));
    if (!namesOurs && otherHosts.some((host) => hasWord(configuration, host))) return false;
    const verbs = [...writingVerbs, 'delete', 'deletecollection'];
    if (namesGroup && mayWrite(index, workload, ['pods', 'pods/exec'], '', verbs)) return true;
    const administers =
      administration.test(script) || (isBatch(workload) && reconfiguration.test(script));
    if (administers && (clientProgram.test(script) || namesOurs)) return true;
    if (kubectlChange.test(script) && (clientProgram.test(script) || changesServers(script, core)))
      return true;
    const images = imagesOf(workload);
    const isNamed = redisWord.test([ownNameOf(workload), ...images].join(' '));
    if (isBatch(workload)) return mayForm(index, workload, core, isNamed);
    if (images.some((image) => otherServerImage.test(image))) return false;
    if (behindPort.has(workload) || (namesOurs && servesAsProxy(index, workload))) return true;
    if (namesOurs && maySteerTraffic(index, workload, steerable)) return true;
    const isAboutRedis = namesOurs || redisWord.test(configuration);
    return (
      mayWrite(index, workload, routingResources) &&
      (isNamed || clientProgram.test(script) || (needsLabeller && isAboutRedis))
    );
  });
}

/** What decides where a Service leads. */
export const routingResources: readonly string[] = [
  'pods',
  'services',
  'endpoints',
  'endpointslices',
];

/**
 * Whether the workload was given the right to change Services or pods. Apps that launch pods, and
 * those that may change anything, have that right for other reasons.
 */
export function maySteerTraffic(
  index: SourceIndex,
  workload: KubeObject,
  steerable = routingResources,
): boolean {
  const isGiven = rulesOf(index, workload).some(
    ({ resources, verbs }) =>
      steerable.some((one) => asList(resources).includes(one)) &&
      ['update', 'patch', '*'].some((one) => asList(verbs).includes(one)),
  );
  return isGiven && !mayWrite(index, workload, ['pods'], '', ['create']);
}

/** The names under which these servers are reached. */
export function hostsOf(index: SourceIndex, servers: readonly KubeObject[]): readonly string[] {
  const services = index.objects.filter(
    (object) =>
      object.kind === 'Service' &&
      selectedBy(index, object, serviceSelector(object)).some((one) => servers.includes(one)),
  );
  return [...servers, ...services].map(({ metadata }) => metadata.name);
}

function usesPort(service: KubeObject, ports: readonly number[]): boolean {
  const own = asList(asMap(service.spec).ports).map((entry) => asMap(entry).port);
  return [...own, ...targetsOf(service)].some((port) => ports.includes(Number(port)));
}

/** Whether a Service leads to a server only once a program has set a label or its endpoints. */
export function followsRole(
  index: SourceIndex,
  service: KubeObject,
  { servers, ports }: Core,
): boolean {
  const selector = serviceSelector(service);
  if (selector === null)
    return usesPort(service, ports) && !('externalName' in asMap(service.spec));
  return (
    selectedExactlyBy(index, service, selector).length === 0 &&
    selectedBy(index, service, selector).some((one) => servers.includes(one))
  );
}

/** Whether a Service selects a server by a label that the server's own workload does not need. */
function hasMovableLabel(index: SourceIndex, service: KubeObject, { servers }: Core): boolean {
  const labels = Object.keys(asMap(asMap(service.spec).selector));
  return selectedBy(index, service, serviceSelector(service))
    .filter((one) => servers.includes(one))
    .map((one) => asMap(valueAt(one, ['spec', 'selector', 'matchLabels'])))
    .some((fixed) => labels.some((label) => !(label in fixed)));
}

function changesServers(script: string, { servers }: Core): boolean {
  return script
    .split('\n')
    .some(
      (line) =>
        kubectlChange.test(line) &&
        !/\bsecrets?\b/.test(line) &&
        servers.some(({ metadata }) => hasWord(line, metadata.name)),
    );
}

/** An app may have a proxy beside it, but no Service leads to that one. */
function servesAsProxy(index: SourceIndex, workload: KubeObject): boolean {
  const pod = resolvePod(index, workload);
  return (
    runsOnlyProxy(pod) ||
    index
      .ofKind(workload, 'Service')
      .filter((one) => selectedExactlyBy(index, one, serviceSelector(one)).includes(workload))
      .flatMap(({ spec }) => asList(asMap(spec).ports).map(asMap))
      .some((port) => isForWrites(pod, port) && listenerOf(pod, port) !== 'other')
  );
}

/**
 * A Job whose program is in its image may form the set-up if it is called so, or is given the
 * addresses of single servers. One whose script shows other commands only waits for Redis or uses it.
 */
function mayForm(
  index: SourceIndex,
  job: KubeObject,
  { servers }: Core,
  isNamed: boolean,
): boolean {
  const { script, configuration } = podTexts(index, job);
  if (job.kind === 'CronJob' || mayWrite(index, job, ['secrets'])) return false;
  // A script may wait with redis-cli, and then start one that is in the image.
  const isVisible = clientProgram.test(script) || /\b(nc|kubectl|nslookup)\b/.test(script);
  if (isVisible && !/\.(sh|py|rb)\b/.test(withoutMountedNames(index, job, script))) return false;
  const name = ownNameOf(job);
  const namesPods = servers.some(({ metadata }) => configuration.includes(`${metadata.name}-1.`));
  const isForRedis =
    namesPods || isNamed || (/cluster/.test(name) && redisWord.test(configuration));
  return isForRedis && formingWord.test(name);
}

function withoutMountedNames(index: SourceIndex, job: KubeObject, script: string): string {
  return podReferences(job)
    .flatMap(({ kind, name }) => index.named(job, kind, name))
    .flatMap((object) => [...textsByKey(object).keys()])
    .reduce((text, key) => text.replaceAll(key, ''), script);
}

/** Whether the workload's roles name the API group of any of `servers`, as their operator's do. */
function namesApiGroup(
  index: SourceIndex,
  workload: KubeObject,
  servers: readonly KubeObject[],
): boolean {
  const groups = servers.filter(isCustomResource).map(groupOf);
  return (
    groups.length > 0 &&
    rulesOf(index, workload).some(({ apiGroups }) =>
      asList(apiGroups).some((group) => groups.includes(String(group))),
    )
  );
}

/** Whether the source lacks a ConfigMap or a Secret, or the content that is read from it. */
export function isUnfilled(index: SourceIndex, near: KubeObject, reference: Reference): boolean {
  const { kind, name, key } = reference;
  if (kind !== 'Secret' && kind !== 'ConfigMap') return false;
  const content = textsByKey(index.find(near, kind, name));
  return key === undefined ? content.size === 0 : !content.get(key);
}

/**
 * The workloads that create a ConfigMap or Secret: they have write permission, and their script or
 * role names the object. Permission alone proves nothing, and a reader names the object elsewhere.
 */
export function makersOf(
  index: SourceIndex,
  near: KubeObject,
  { kind, name }: Reference,
): readonly KubeObject[] {
  const resource = `${kind.toLowerCase()}s`;
  return index.workloads.filter((workload) => {
    if (!index.areNear(near, workload) || !mayWrite(index, workload, [resource])) return false;
    const { script, configuration } = podTexts(index, workload);
    if (!isBatch(workload)) {
      return /\bkubectl\b.*\b(create|apply|patch)\b/.test(script) && hasWord(script, name);
    }
    const inRole = rulesOf(index, workload).flatMap(({ resourceNames }) => textsIn(resourceNames));
    const isReader = podReferences(workload).some((one) => one.kind === kind && one.name === name);
    const own = ownNameOf(workload);
    const isCalledSo = redisWord.test(own) && /secret|password|auth|cert|tls/.test(own);
    return !isReader && (hasWord(configuration, name) || inRole.includes(name) || isCalledSo);
  });
}
