/** From a rendering or the export of a namespace to objects that are fit to commit. Pure. */

import { objectName } from '../../kube/manifest-source.ts';
import {
  howToCheckChanges,
  leftOutContainersAnnotation,
  uncheckedChangesAnnotation,
} from '../../kube/snapshot-annotations.ts';
import { asMap, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { spelledPasswords } from '../../source/login/candidates.ts';
import { separateSetups } from '../../source/parts/declared-setups.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import type { Client, Routing } from '../../source/routes/route.ts';
import { hasWord, withoutComments } from '../../source/server/texts.ts';
import { secretUses } from '../../source/stand-ins/secret-uses.ts';
import { chooseSetup, selectSetup } from './choose-setup.ts';
import { keepsRoutes, routeObjects, routesKey, routingBeside } from './clients.ts';
import { configCopies, configIn, mayHoldSecret, withoutConfig } from './config-secrets.ts';
import { missingOwners, missingRoles } from './gaps.ts';
import { withoutHiddenValues } from './hidden-values.ts';
import { madeUpPassword, newTokens, withMadeUpPasswords, withPasswordTokens } from './passwords.ts';
import { runnableObjects } from './runnable.ts';
import { valueMaker } from './secret-values.ts';
import {
  hasFinalValues,
  madeUpSecrets,
  needsStandIn,
  passwordsIn,
  secretOf,
  type UsedSecret,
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

/** The roles of a cluster's nodes are in nodes.conf, which no export has. */
export const clusterNote =
  "unless a Job or a hook of the snapshot forms the cluster, the run forms it with three masters; if production has more, set the plan's setup.clusterReplicas";

/** @throws UsageError for input without a server, or with servers in several namespaces */
export function snapshotOf(
  input: readonly KubeObject[],
  selector: string | null,
  namespace: string | null = null,
): Snapshot {
  const { made, ...whole } = chooseSetup(input, { selector, namespace });
  const runnable = runnableObjects(whole.kept);
  const { kept, leftOut } = selectSetup([...runnable.objects, ...whole.leftOut], {
    selector,
    namespace,
  });
  const running = [...kept, ...made];
  const secrets = input.filter(({ kind }) => kind === 'Secret');
  const readable = secrets.filter(
    (secret) => hasFinalValues(secret, kept) && !needsStandIn(secret, kept, leftOut),
  );
  const routing = routingBeside(running, [...leftOut, ...readable], selector);
  const ofRoutes = routeObjects(routing, routing.clients);
  const given = [...running, ...leftOut.filter((object) => ofRoutes.has(object))];
  const used = usedSecrets(
    routing,
    given.filter((object) => !made.includes(object)),
  );
  const { tokenized, ...madeUp } = withTokens(given, kept, secrets, used, routing);
  const replaced = withoutHiddenValues(tokenized).objects.map(withMadeUpPasswords);
  // Each of these lists has the deployed objects first, and then those that an operator makes.
  const routingOf = (all: readonly KubeObject[]) =>
    routingBeside(all.slice(0, running.length), all.slice(running.length), selector);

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
  const lost = routingBeside(running, [...leftOut, ...secrets], selector).clients.filter(
    ({ name, workload }) =>
      !running.includes(workload) && !clients.some((own) => own.name === name),
  );

  const entries = replaced.flatMap((object, index) =>
    index < kept.length || (index >= running.length && ofClients.has(object))
      ? { object, standIns: changeLines(given[index] ?? object, object) }
      : [],
  );
  const objects = entries.map(({ object }) => object);
  const { redis, sentinels } = serverWorkloads(objects, selector);
  const servers = [...new Set([...redis, ...sentinels])];
  const written = usedSecrets(after, objects).map(({ secret }) => secret);
  const guessed = sharedSecrets(objects, servers, clients, madeUp.configPasswords).filter(
    (secret) => !routing.index.find(secret, 'Secret', secret.metadata.name),
  );
  const unchecked = [
    ...runnable.mayBeNeeded.map((name) => `no container ${name}`),
    ...madeUp.unchecked,
    ...missingRoles(kept, input),
    ...missingOwners(kept, input, selector),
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
      ...(separateSetups(objects, redis).some(({ isCluster }) => isCluster) ? [clusterNote] : []),
      ...addressNotes(input, objects),
    ],
  };
}

/** `given` with tokens for its passwords, followed by the made-up Secrets. */
function withTokens(
  given: readonly KubeObject[],
  kept: readonly KubeObject[],
  secrets: readonly KubeObject[],
  used: readonly UsedSecret[],
  routing: Routing,
) {
  const tokens = newTokens();
  const copies = configCopies(used, kept);
  const others = secrets.map((secret) => withoutConfig(secret, copies));
  const all = withPasswordTokens([...given, ...copies], others, passwordsIn(used, routing), tokens);
  const faithful = all.slice(given.length);
  const safe = copies.length > 0 ? withoutHiddenValues(all).objects.slice(given.length) : [];
  const { objects, unchecked } = madeUpSecrets(
    used,
    kept,
    valueMaker(all, routing, tokens),
    (secret, key) => {
      const text = configIn(safe, secret).get(key);
      // Without one of its lines, Redis could behave differently and pass.
      if (text === undefined || mayHoldSecret(text)) return undefined;
      return { text, isEquivalent: text === configIn(faithful, secret).get(key) };
    },
  );
  return {
    tokenized: [...all.slice(0, given.length), ...objects],
    unchecked,
    configPasswords: spelledPasswords(safe.map(withMadeUpPasswords)).map(({ value }) => value),
  };
}

/** An empty text gives no annotation. */
function annotated(object: KubeObject, texts: Readonly<Record<string, string>>): KubeObject {
  const added = Object.entries(texts).filter(([, text]) => text !== '');
  if (added.length === 0) return object;
  const annotations = { ...object.metadata.annotations, ...Object.fromEntries(added) };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** Whether a stand-in can change how Redis behaves. */
function mayMatter({ path, before, after }: Change): boolean {
  return !path.includes('annotations') && withoutComments(before) !== withoutComments(after);
}

interface Change {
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
    .map(({ path, text }, index) => ({ path, before: old[index]?.text ?? '', after: text }))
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
  configPasswords: readonly string[],
): readonly KubeObject[] {
  const spelled = [
    ...configPasswords,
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

function addressNotes(input: readonly KubeObject[], objects: readonly KubeObject[]): string[] {
  const text = textsIn(objects).join('\n');
  return input.flatMap((service) => {
    const { clusterIP } = asMap(service.spec);
    return typeof clusterIP === 'string' && /[.:]/.test(clusterIP) && hasWord(text, clusterIP)
      ? `warning: a setting has the cluster IP of ${objectName(service)}, which no other cluster has; put the Service's name there`
      : [];
  });
}
