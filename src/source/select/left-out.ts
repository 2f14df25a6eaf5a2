/** What can change Redis in production although `--only-redis` does not deploy it. */

import { selectedBy, selectsPodsOf } from '../../kube/pod-selectors.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { indexSource, isWorkload } from '../../kube/resolved/objects.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serverWorkloads } from '../parts/workloads.ts';
import { hasWord, podTexts } from '../server/texts.ts';
import { suppliesSecret } from './closure.ts';
import { namedObjects, podReferences, selectorOf } from './related-objects.ts';
import { clientProgram, hostsOf } from './supporting-workloads.ts';

export interface SplitSource {
  readonly objects: readonly KubeObject[];
  readonly leftOut?: readonly KubeObject[] | undefined;
}

export function allObjects({ objects, leftOut = [] }: SplitSource): readonly KubeObject[] {
  return [...objects, ...leftOut];
}

/** A run asks for the routes of one source many times, and an index keeps its resolved pods. */
const wholes = new WeakMap<
  SplitSource['objects'],
  Pick<SplitSource, 'leftOut'> & { index: SourceIndex }
>();

export function indexWhole({ objects, leftOut }: SplitSource): SourceIndex {
  const known = wholes.get(objects);
  if (known && known.leftOut === leftOut) return known.index;
  const index = indexSource(
    allObjects({ objects, leftOut }),
    ({ metadata }) => metadata.namespace || null,
  );
  wholes.set(objects, { leftOut, index });
  return index;
}

/** The resources from which a controller or a driver makes this Secret. */
export function suppliersOf(index: SourceIndex, near: KubeObject, secret: string): KubeObject[] {
  const syncs = ({ spec }: KubeObject): boolean =>
    asList(asMap(spec).secretObjects).some((one) => asMap(one).secretName === secret);
  return index.around(near).filter((one) => suppliesSecret(one, secret) || syncs(one));
}

/** The objects that are left out, but select a kept one or are named by one. */
export function relatedLeftOut(source: SplitSource): readonly KubeObject[] {
  const { objects, leftOut = [] } = source;
  const index = indexWhole(source);
  const named = new Set(objects);
  // The loop also visits what it adds, such as the store that an ExternalSecret names.
  for (const object of named) for (const one of namedBy(index, object)) named.add(one);
  return leftOut.filter(
    (object) => !isWorkload(object) && (named.has(object) || selectsAny(index, object, objects)),
  );
}

function namedBy(index: SourceIndex, object: KubeObject): readonly KubeObject[] {
  const texts = textsIn(object.spec);
  const secrets = isWorkload(object)
    ? podReferences(object).flatMap(({ kind, name }) => (kind === 'Secret' ? name : []))
    : texts.filter(() => isCustomResource(object));
  return [
    ...namedObjects(index, object),
    ...secrets.flatMap((name) => suppliersOf(index, object, name)),
    ...texts.flatMap((name) => index.named(object, 'SecretProviderClass', name)),
  ];
}

/** An autoscaler selects its target by name, and a mesh's rule by host. */
function selectsAny(index: SourceIndex, object: KubeObject, kept: readonly KubeObject[]): boolean {
  const selector = selectorOf(object);
  const selected = selectedBy(index, object, selector);
  const { targetRef, scaleTargetRef, host, hosts } = asMap(object.spec);
  const names = [
    asMap(targetRef ?? scaleTargetRef).name,
    ...textsIn([host, hosts]).map((one) => one.split('.')[0]),
  ];
  return kept.some(
    (one) =>
      index.areNear(one, object) &&
      (selected.includes(one) ||
        (one.kind !== 'Namespace' && names.includes(one.metadata.name)) ||
        (isCustomResource(one) && selectsPodsOf(one, selector))),
  );
}

export interface DestructiveWorkload {
  readonly workload: KubeObject;
  /** What the workload sends and when, without arguments, which may be secret. */
  readonly effect: {
    readonly commands: readonly string[];
    readonly schedule: unknown;
  };
  /** Whether it surely empties these servers: it names them, and a client gets the command. */
  readonly empties: boolean;
}

/** A configuration that renames a command does not send it. */
const flush = /(?<!rename-command\s+)\b(flushall|flushdb|swapdb)\b/gi;
/** These commands are common words, so they count only as arguments of a client. */
const destructiveArgument =
  /(?<=[\s"'])(shutdown|del|unlink|client\s+(kill|pause)|debug\s+(sleep|segfault|reload|restart)|(script|function)\s+flush|acl\s+deluser)(?=[\s"')]|$)/gi;

/** The workloads, kept or not, whose scripts delete the kept servers' data or cut off their clients. */
export function destructiveWorkloads(source: SplitSource): readonly DestructiveWorkload[] {
  const index = indexWhole(source);
  const senders = index.workloads.flatMap((workload) => {
    const commands = destructiveCommands(podTexts(index, workload).script);
    const { schedule = null, suspend } = asMap(workload.spec);
    return commands.length > 0 && suspend !== true
      ? { workload, effect: { commands, schedule } }
      : [];
  });
  if (senders.length === 0) return [];
  const { redis, sentinels } = serverWorkloads(index.objects, null);
  const servers = [...redis, ...sentinels];
  const ours = source.objects.filter((one) => servers.includes(one) || isCustomResource(one));
  const others = servers.filter((one) => !ours.includes(one));
  return senders.flatMap(({ workload, effect }) => {
    if (servers.includes(workload)) return [];
    const { script, configuration } = podTexts(index, workload);
    const names = (text: string, some: readonly KubeObject[]): boolean =>
      some.some((server) => {
        const suffix = index.areNear(server, workload) ? '' : `.${server.metadata.namespace}`;
        return hostsOf(index, [server]).some((host) => hasWord(text, host + suffix));
      });
    const naming = [script, configuration].find((text) => names(text, [...ours, ...others]));
    // The address may be in a Secret that the source does not show.
    const isAimed =
      naming === undefined
        ? ours.some((server) => index.areNear(server, workload))
        : names(naming, ours);
    const empties =
      naming !== undefined && !names(naming, others) && clientCalls(script).some(emptiesAll);
    return isAimed ? { workload, effect, empties } : [];
  });
}

function clientCalls(script: string): readonly string[] {
  return script.split(/[\n;&]/).filter((call) => clientProgram.test(call));
}

/** Another database than the first may be a cache beside the kept data. */
function emptiesAll(call: string): boolean {
  const [, command] = /(?:^|[\s"'])(flushall|flushdb)(?=[\s"')]|$)/i.exec(call) ?? [];
  const mayChooseDatabase = /\s["']?(-n|-u)["']?\s/.test(call);
  return command !== undefined && (command.toLowerCase() === 'flushall' || !mayChooseDatabase);
}

export function destructiveCommands(script: string): readonly string[] {
  const found = [
    ...(script.match(flush) ?? []),
    ...clientCalls(script).flatMap((call) => call.match(destructiveArgument) ?? []),
  ];
  return [...new Set(found.map((one) => one.toUpperCase().replace(/\s+/, ' ')))].sort();
}
