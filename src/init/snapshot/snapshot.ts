/** From a rendering or the export of a namespace to objects that are fit to commit. Pure. */

import { objectName } from '../../kube/manifest-source.ts';
import { UsageError } from '../../model/errors.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { separateSetups } from '../../source/parts/declared-setups.ts';
import { operatorsIn } from '../../source/parts/operators.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import type { Client } from '../../source/routes/route.ts';
import { textsIn } from '../../source/select/object-facts.ts';
import { hasWord } from '../../source/select/pod-texts.ts';
import { isRedisResource, selectRedis } from '../../source/select/select-redis.ts';
import { spelledPasswords } from '../../source/server/passwords.ts';
import { withoutComments } from '../../source/server/texts.ts';
import { refuseUnsupported } from '../../source/server/unsupported.ts';
import {
  howToCheckChanges,
  leftOutContainersAnnotation,
  uncheckedChangesAnnotation,
} from '../../source/snapshot-remarks.ts';
import { secretUses } from '../../source/stand-ins/secret-uses.ts';
import { keepsRoutes, routeObjects, routesKey, routingBeside } from './clients.ts';
import { declaredObjects, isOwned } from './declared-objects.ts';
import { withoutHiddenValues } from './hidden-values.ts';
import { madeUpPassword, newTokens, withMadeUpPasswords, withPasswordTokens } from './passwords.ts';
import { exportersIn, runnableObjects } from './runnable.ts';
import { valueMaker } from './secret-values.ts';
import {
  hasFinalValues,
  madeUpSecrets,
  needsStandIn,
  passwordsIn,
  secretOf,
  usedSecrets,
} from './secrets.ts';
import { textsOf } from './texts.ts';

export interface Snapshot {
  readonly objects: readonly KubeObject[];
  /** The servers' workloads, in words. */
  readonly description: string;
  /** Where the objects differ from production's, without any value; one line each. */
  readonly standIns: readonly string[];
  /** What the user has to check. */
  readonly notes: readonly string[];
}

/** @throws UsageError for input without a server */
export function snapshotOf(input: readonly KubeObject[], selector: string | null): Snapshot {
  // A run evicts pods for some faults, and then needs all pods that a budget counts.
  const select = (objects: readonly KubeObject[]) =>
    selectRedis(objects, { selector, evicts: true });
  const whole = select(declaredObjects(input));
  if (whole.kept.length === 0) throw noServer(input, selector);
  const runnable = runnableObjects(withoutOperator(whole.kept));
  const { kept, leftOut } = select([...runnable.objects, ...whole.leftOut]);
  const secrets = input.filter(({ kind }) => kind === 'Secret');
  const readable = secrets.filter(
    (secret) => hasFinalValues(secret, kept) && !needsStandIn(secret, kept, leftOut),
  );
  const routing = routingBeside(kept, [...leftOut, ...readable], selector);
  const ofRoutes = routeObjects(routing, routing.clients);
  const given = [...kept, ...leftOut.filter((object) => ofRoutes.has(object))];
  const used = usedSecrets(routing, given);
  const tokens = newTokens();
  const ofGiven = withPasswordTokens(given, secrets, passwordsIn(used, routing), tokens);
  const madeUp = madeUpSecrets(used, kept, valueMaker(ofGiven, routing, tokens));
  const tokenized = [...ofGiven, ...madeUp.objects];
  const replaced = withoutHiddenValues(tokenized).objects.map(withMadeUpPasswords);
  // Each of these lists has the deployed objects first.
  const routingOf = (all: readonly KubeObject[]) =>
    routingBeside(all.slice(0, kept.length), all.slice(kept.length), selector);

  // A stand-in for a part of a route would make a working client fail.
  const faithful = tokenized.map(withMadeUpPasswords);
  const real = new Set(routingOf(faithful).clients.map(routesKey));
  const after = routingOf(replaced);
  const readers = new Set(used.flatMap(({ uses }) => uses.map(({ reader }) => reader)));
  const clients = after.clients.filter((client) => {
    const workload = given[replaced.indexOf(client.workload)];
    const original = routing.clients.find((one) => one.workload === workload);
    const isChanged = original && readers.has(original.workload) && !keepsRoutes(original, client);
    return real.has(routesKey(client)) && !isChanged;
  });
  const ofClients = routeObjects(after, clients);
  // A Secret that counts as missing may still show a route.
  const lost = routingBeside(kept, [...leftOut, ...secrets], selector).clients.filter(
    ({ name, workload }) => !kept.includes(workload) && !clients.some((own) => own.name === name),
  );

  const entries = replaced.flatMap((object, index) =>
    index < kept.length || ofClients.has(object)
      ? { object, standIns: changeLines(given[index] ?? object, object) }
      : [],
  );
  const objects = entries.map(({ object }) => object);
  const { redis, sentinels } = serverWorkloads(objects, selector);
  const servers = [...new Set([...redis, ...sentinels])];
  const written = usedSecrets(after, objects).map(({ secret }) => secret);
  const guessed = sharedSecrets(objects, servers, clients).filter(
    (secret) => !routing.index.find(secret, 'Secret', secret.metadata.name),
  );
  const unchecked = [
    ...runnable.mayBeNeeded.map((name) => `no container ${name}`),
    ...madeUp.unchecked,
    ...faithful
      .slice(0, kept.length)
      .flatMap((object, index) => changeLines(object, replaced[index] ?? object, mayMatter))
      .map((line) => `a stand-in in ${line}`),
  ].join('; ');
  const annotations = {
    [leftOutContainersAnnotation]: [
      ...runnable.leftOutContainers,
      ...lost.map(({ name }) => `those of the client ${name}`),
    ].join(', '),
    [uncheckedChangesAnnotation]: unchecked,
  };
  const warning = `warning: a run is inconclusive where it would fail, because the snapshot has ${unchecked}; ${howToCheckChanges}`;
  return {
    objects: [...written, ...guessed, ...objects].map((object) =>
      object === (servers[0] ?? objects[0]) ? annotated(object, annotations) : object,
    ),
    description: (servers.length > 0 ? servers : kept.slice(0, 1)).map(objectName).join(', '),
    standIns: [
      ...written.map((secret) => `${objectName(secret)} has made-up values`),
      ...guessed.map((secret) => `${objectName(secret)} has the same made-up password`),
      ...runnable.standIns,
      ...entries.flatMap(({ standIns }) => standIns),
      ...lost.map(
        ({ name }) => `the client ${name} is left out, because its route may hold a secret`,
      ),
    ],
    notes: [
      ...(unchecked === '' ? [] : [warning]),
      ...clusterNotes(objects, redis),
      ...addressNotes(input, objects),
    ],
  };
}

/** Stand-ins would break a definition's schema and the operator's command, so a step installs both. */
function withoutOperator(objects: readonly KubeObject[]): readonly KubeObject[] {
  if (!objects.some(isRedisResource)) return objects;
  const operators = operatorsIn(objects);
  return objects.filter(
    (one) => one.kind !== 'CustomResourceDefinition' && !operators.includes(one),
  );
}

/** An empty text gives no annotation. */
function annotated(object: KubeObject, texts: Readonly<Record<string, string>>): KubeObject {
  const added = Object.entries(texts).filter(([, text]) => text !== '');
  if (added.length === 0) return object;
  const annotations = { ...object.metadata.annotations, ...Object.fromEntries(added) };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** Whether a stand-in can change how Redis behaves. */
function mayMatter({ object, path, before, after }: Change): boolean {
  return (
    !path.includes('annotations') &&
    withoutComments(before) !== withoutComments(after) &&
    !exportersIn(object).some(({ origin }) => origin.path.every((step, at) => path[at] === step))
  );
}

function noServer(input: readonly KubeObject[], selector: string | null): UsageError {
  refuseUnsupported(input);
  const owned = serverWorkloads(input, selector).redis.find(isOwned);
  const [owner] = owned?.metadata.ownerReferences ?? [];
  if (owned && owner) {
    return new UsageError(
      `--snapshot: ${objectName(owned)} belongs to ${owner.kind} ${owner.name}, which the input lacks; add that kind to the export`,
    );
  }
  return new UsageError(
    `--snapshot: the input has no Redis or Valkey server${selector === null ? '; check the namespace, or name the pods with --selector LABELS' : ` with the labels ${selector}`}`,
  );
}

interface Change {
  readonly object: KubeObject;
  readonly path: YamlPath;
  readonly before: string;
  readonly after: string;
}

/** Names the places whose text differs. */
function changeLines(
  original: KubeObject,
  object: KubeObject,
  counts: (change: Change) => boolean = () => true,
): readonly string[] {
  const old = textsOf([original]);
  const places = textsOf([object])
    .map(({ path, text }, index) => ({ object, path, before: old[index]?.text ?? '', after: text }))
    .filter((change) => change.before !== change.after && counts(change))
    .map(({ path }) => placeName(object, path));
  return places.length === 0 ? [] : [`${objectName(object)}: ${[...new Set(places)].join(', ')}`];
}

/** `redis.args` or `redis.env.TOKEN` for a container, and `data.redis.conf` for a key. */
function placeName(object: KubeObject, path: YamlPath): string {
  let node: unknown = object;
  const steps = path.flatMap((step) => {
    node = Array.isArray(node) ? node[Number(step)] : asMap(node)[step];
    const { name } = asMap(node);
    if (typeof step === 'string') return step;
    return typeof name === 'string' ? name : [];
  });
  const start = steps.findLastIndex((step) => /^(initC|c)ontainers$|^metadata$/.test(step));
  return steps.slice(start + 1, steps.at(-1) === 'value' ? -1 : undefined).join('.');
}

/**
 * A run gives a missing Secret a random password. Where the manifests also spell out one password,
 * as for `masterauth` or in a client's URL, production's Secret presumably has the same.
 */
function sharedSecrets(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
  clients: readonly Client[],
): readonly KubeObject[] {
  const spelled = [
    ...spelledPasswords(objects, servers).map(({ value }) => value),
    ...clients
      .flatMap(({ routes }) => routes)
      .flatMap(({ login: { password } }) =>
        password?.origin.object.kind === 'Secret' ? [] : password?.value,
      ),
  ];
  const [password, another] = new Set(spelled.join(' ').match(madeUpPassword));
  if (password === undefined || another !== undefined) return [];
  const uses = objects.flatMap((object) => secretUses(objects, object));
  return [...Map.groupBy(uses, ({ name }) => name)].flatMap(([name, itsUses]) => {
    const keys = itsUses.flatMap((use) => use.keys);
    const server = itsUses.find(({ reader }) => servers.includes(reader))?.reader;
    const isPassword = (key: string): boolean => itsUses.some((use) => use.isPassword(key));
    if (server === undefined || keys.length === 0 || !keys.every(isPassword)) return [];
    return secretOf(
      { ...server.metadata, name },
      keys.map((key) => [key, password]),
    );
  });
}

/** The roles of a cluster's nodes are in nodes.conf, which no export has. */
function clusterNotes(objects: readonly KubeObject[], redis: readonly KubeObject[]): string[] {
  if (!separateSetups(objects, redis).some(({ isCluster }) => isCluster)) return [];
  return [
    "unless a Job or a hook of the snapshot forms the cluster, the run forms it with three masters; if production has more, set the plan's setup.clusterReplicas",
  ];
}

function addressNotes(input: readonly KubeObject[], objects: readonly KubeObject[]): string[] {
  const text = textsIn(objects).join('\n');
  return input.flatMap((service) => {
    const { clusterIP } = asMap(service.spec);
    return typeof clusterIP === 'string' && /[.:]/.test(clusterIP) && hasWord(text, clusterIP)
      ? `warning: a setting has the cluster IP of ${objectName(service)}, which no other cluster has; put the Service's name there`
      : [];
  });
}
