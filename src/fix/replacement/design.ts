/** Decides what the replacement of a set-up looks like. */

import { directionsOf } from '../../kube/egress.ts';
import { parseManifests } from '../../kube/manifest-text.ts';
import { isPlainImage } from '../../kube/original-image.ts';
import { findingKeys } from '../../lint/proposals.ts';
import { type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { plainWord } from '../../model/text/shell-word.ts';
import type { Side } from '../../patch/migration/servers.ts';
import type { Redact } from '../../redact/redact.ts';
import { spelledPasswords } from '../../source/login/candidates.ts';
import { monitoredNames } from '../../source/routes/peer-names.ts';
import { routingOf } from '../../source/routes/routing.ts';
import { redisPort, sentinelPort } from '../../source/server/signs.ts';
import { imageVersionOf, isAtLeast } from '../../source/server/version.ts';
import { type Adaptation, adapted, configName, ownLabel } from './adapt.ts';
import { cautionsOn, clientsOfRemoved, droppedParts, notesOn } from './differences.ts';
import {
  keptServices,
  type OldSetup,
  podNames,
  replacedObjects,
  selecting,
  workloadsOf,
} from './old-setup.ts';
import { directivesOf, memoryOf, sortDirectives } from './settings.ts';

export const replacementFile = 'replacement.yaml';

export interface Design {
  readonly text: string;
  /** Selects the new pods. */
  readonly selector: string;
  /** The user's objects that the file takes the place of. */
  readonly replaced: readonly KubeObject[];
  /** The user's other objects, and for the run a Secret with a password that the files spell out. */
  readonly rest: readonly KubeObject[];
  readonly dropped: readonly string[];
  /** The clients of the Services that go. */
  readonly clients: readonly string[];
  /** What would lose data in the move. */
  readonly cautions: readonly string[];
  /** What the owner has to do or to check. */
  readonly notes: readonly string[];
}

/** @param shipped the text of the hardened set-up of that kind */
export function designReplacement(old: OldSetup, shipped: string, redact: Redact): Design {
  const { data, index } = old;
  const { name, peers } = podNames(old);
  const { namespace } = data.server.workload.metadata;
  const selector = { [ownLabel]: name };
  const login = loginOf(old, name);
  const all = directivesOf(data);
  const sorted = sortDirectives(all, shipped, redact);
  const services = keptServices(old, selector, redact);
  const claim =
    data.claims.get(data.facts.data?.volume?.name ?? '') ?? [...data.claims.values()][0];
  const to: Adaptation = {
    ...{ kind: old.kind, name, peers, namespace, secret: login.secret, directives: [] },
    ...(old.sentinel && { sentinels: sentinelsOf(old, old.sentinel) }),
    image: fittingImage(data),
    memory: memoryOf(data, all),
    cpu: valueAt(data.server.container.spec, ['resources', 'requests', 'cpu']),
    claim: picked(claim ?? {}, ['storageClassName', 'resources']),
    // The user's policies and monitors go on selecting the pods by these.
    labels: { ...old.sentinel?.server.labels, ...data.server.labels },
    placement: picked(data.server.container.pod, placementFields),
    objects: [...services, ...peersPolicy(old, name, selector)],
  };
  const directives = withoutFindings(sorted.lines, (lines) =>
    findingKeys(parseManifests(adapted(shipped, { ...to, directives: lines }), replacementFile)),
  );
  const text = adapted(shipped, { ...to, directives });
  const replaced = replacedObjects(old);
  const refused = sorted.lines.filter((line) => !directives.includes(line));
  const names = [...sorted.dropped, ...refused.map((line) => line.split(' ')[0] ?? '')];
  return {
    text,
    selector: `${ownLabel}=${name}`,
    replaced,
    rest: [...index.objects.filter((one) => !replaced.includes(one)), ...login.forRun],
    dropped: droppedParts(old, to, [...new Set(names)]),
    clients: clientsOfRemoved(old, to, replaced),
    cautions: cautionsOn(old, parseManifests(text, replacementFile)),
    notes: [...login.notes, ...notesOn(old, to)],
  };
}

const placementFields = [
  'nodeSelector',
  'tolerations',
  'affinity',
  'topologySpreadConstraints',
  'priorityClassName',
  'runtimeClassName',
  'imagePullSecrets',
];

function picked(map: JsonMap, keys: readonly string[]): JsonMap {
  return Object.fromEntries(Object.entries(map).filter(([key]) => keys.includes(key)));
}

/** The lines that bring no finding of lint. One call decides the usual case, in which none does. */
function withoutFindings(
  lines: readonly string[],
  findingsWith: (lines: readonly string[]) => ReadonlySet<string>,
): readonly string[] {
  if (lines.length === 0) return lines;
  const known = findingsWith([]);
  const clean = (some: readonly string[]): readonly string[] => {
    if ([...findingsWith(some)].every((one) => known.has(one))) return some;
    const half = Math.floor(some.length / 2);
    return half === 0 ? [] : [...clean(some.slice(0, half)), ...clean(some.slice(half))];
  };
  return clean(lines);
}

/** The scripts need the programs and the files of the official images, from Redis 7.0 on. */
function fittingImage({ server }: Side): string | null {
  const [image, version] = [String(server.container.spec.image), imageVersionOf(server)];
  return isPlainImage(image) && version && isAtLeast(version.pulled, [7, 0]) ? image : null;
}

function loginOf({ data, index }: OldSetup, name: string) {
  const { password } = data.facts;
  if (password?.secret)
    return { secret: { ...password.secret, isNew: false }, forRun: [], notes: [] };
  const secret = { name: `${name}-auth`, key: 'password', isNew: password === null };
  const { workload } = data.server;
  const spelled = spelledPasswords(index.objects, [workload]).find(({ isRequired }) => isRequired);
  const metadata = { ...picked(workload.metadata, ['namespace']), name: secret.name };
  const forRun: KubeObject[] = spelled
    ? [{ apiVersion: 'v1', kind: 'Secret', metadata, stringData: { password: spelled.value } }]
    : [];
  const content = secret.isNew
    ? 'a password, which every client must then send, because your files show none'
    : 'the present password';
  const note = `create the Secret ${secret.name}; its key password must hold ${content}`;
  return { secret, forRun, notes: [note] };
}

function sentinelsOf(old: OldSetup, { server, facts }: Side): NonNullable<Adaptation['sentinels']> {
  const servers = old.sides.map((one) => one.server);
  const asked = routingOf({ objects: old.index.objects, servers }).clients.flatMap(({ routes }) =>
    routes.flatMap(({ masterName }) =>
      masterName?.origin.object.kind === 'Secret' ? [] : (masterName?.value ?? []),
    ),
  );
  const names = [facts.masterName, ...monitoredNames(old.index, servers), ...asked];
  // A password must not get lost, so an unknown setting counts. Without any, all clients change anyway.
  const mayHaveOne = server.login().by !== 'none';
  const pods = old.sides.flatMap(({ facts: one }) =>
    one.kind === 'data' ? (one.replicas ?? 0) : [],
  );
  return {
    masterName: names.map(plainWord).find(Boolean) ?? 'mymaster',
    port: facts.port === redisPort ? sentinelPort : facts.port,
    count: Math.max(
      3,
      facts.replicas ?? 0,
      pods.reduce((sum, one) => sum + one, 0),
    ),
    havePassword: mayHaveOne || old.data.facts.password === null,
  };
}

/**
 * Policies add up. Where the user's isolate the pods, this one admits only their peers and DNS, and
 * takes the place of the shipped Cluster's, which admits every client.
 */
function peersPolicy(old: OldSetup, name: string, matchLabels: JsonMap): readonly KubeObject[] {
  const policies = selecting(old, workloadsOf(old), 'NetworkPolicy');
  const directions = new Set(policies.flatMap(directionsOf));
  if (directions.size === 0) return [];
  const peers = (): JsonMap[] => [{ podSelector: { matchLabels: { ...matchLabels } } }];
  const dns = { ports: ['UDP', 'TCP'].map((protocol) => ({ protocol, port: 53 })) };
  // Without any rule for ingress, only the Cluster's bus needs a guard.
  const clients = directions.has('Ingress') ? [] : [{ ports: [{ port: redisPort }] }];
  const guardsIngress = directions.has('Ingress') || old.kind === 'cluster';
  const { namespace } = old.data.server.workload.metadata;
  const spec = {
    podSelector: { matchLabels: { ...matchLabels } },
    policyTypes: [
      ...(guardsIngress ? ['Ingress'] : []),
      ...(directions.has('Egress') ? ['Egress'] : []),
    ],
    ...(guardsIngress && { ingress: [{ from: peers() }, ...clients] }),
    ...(directions.has('Egress') && { egress: [{ to: peers() }, dns] }),
  };
  const metadata = { name: configName({ name }), ...(namespace && { namespace }) };
  return [{ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec }];
}
