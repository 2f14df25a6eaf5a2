/** Edits the text of a shipped hardened set-up, so that its comments stay. */
import { Document, isNode, isScalar, parseAllDocuments, visit } from 'yaml';
import { needsNewClaims } from '../../kube/hardened.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { type JsonMap, merged } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Memory } from './settings.ts';

/** Only the new pods have this label, so no new Service leads to an old pod. */
export const ownLabel = 'hardened-redis';

export interface Adaptation {
  readonly kind: 'sentinel' | 'cluster';
  /** The StatefulSet's name. */
  readonly name: string;
  /** The name of its headless Service. */
  readonly peers: string;
  readonly namespace: string | undefined;
  readonly secret: { readonly name: string; readonly key: string; readonly isNew: boolean };
  readonly sentinels?: {
    readonly masterName: string;
    readonly port: number;
    readonly count: number;
    readonly havePassword: boolean;
  };
  /** Null keeps the shipped image. */
  readonly image: string | null;
  readonly memory: Memory;
  readonly cpu: unknown;
  /** Merged into the spec of the claim template. */
  readonly claim: JsonMap;
  readonly directives: readonly string[];
  /** Added to the pods' labels. */
  readonly labels: JsonMap;
  /** Merged into the pods' spec. */
  readonly placement: JsonMap;
  /** The user's Services and a NetworkPolicy. Each takes the place of a shipped object of its name. */
  readonly objects: readonly KubeObject[];
}

const shippedNames = {
  sentinel: { name: 'redis', peers: 'redis-nodes', secret: 'redis-sentinel-auth' },
  cluster: { name: 'redis-cluster', peers: 'redis-cluster-peers', secret: 'redis-cluster-auth' },
} as const;

/** No claim of the old set-up may have the name of a new one. */
const claimName = 'hardened';
/** kubectl reads 0555 as an octal number, and `on` as true. */
const asKubectl = { version: '1.1', aliasDuplicateObjects: false } as const;
const pod = ['spec', 'template', 'spec'];

export function adapted(shipped: string, to: Adaptation): string {
  const from = shippedNames[to.kind];
  const start = shipped.indexOf('\napiVersion:') + 1;
  const documents: Document[] = parseAllDocuments(withScripts(shipped.slice(start), to), asKubectl);
  for (const document of documents) {
    const [kind, name] = [document.get('kind'), document.getIn(['metadata', 'name'])];
    const ofService = name === from.peers ? to.peers : seedsName(to);
    const own = kind === 'Service' ? ofService : kind === 'StatefulSet' ? to.name : configName(to);
    document.setIn(['metadata', 'name'], own);
    if (to.namespace) document.setIn(['metadata', 'namespace'], to.namespace);
    visit(document, {
      Pair(_, { key, value }) {
        if (!isScalar(key) || !isScalar(value)) return;
        if (key.value === 'app') [key.value, value.value] = [ownLabel, to.name];
        else if (key.value === 'image' && to.image) value.value = to.image;
        else if (key.value === 'name' && value.value === 'data') value.value = claimName;
        else if (key.value === 'name' && value.value === from.secret) value.value = to.secret.name;
        else if (key.value === 'key' && value.value === 'password') value.value = to.secret.key;
      },
    });
    if (kind === 'StatefulSet') adaptWorkload(document, to);
  }
  const idOf = (one: Document): string => `${one.get('kind')} ${one.getIn(['metadata', 'name'])}`;
  const added = to.objects
    .filter(({ kind, metadata }) => kind !== 'Service' || metadata.name !== to.peers)
    .map((one) => new Document(one, asKubectl));
  const kept = documents.filter((one) => !added.some((other) => idOf(other) === idOf(one)));
  const texts = [...kept, ...added].map((one) =>
    one.toString({ lineWidth: 0, flowCollectionPadding: false, directives: false }),
  );
  return header(shipped.slice(0, start), to) + texts.join('---\n');
}

/** The name of the ConfigMap, the disruption budget and the NetworkPolicy. */
export function configName({ name }: Pick<Adaptation, 'name'>): string {
  return `${name}-hardened`;
}

/** The user's headless Service may have the StatefulSet's name, which the shipped Cluster gives this one. */
function seedsName({ name }: Adaptation): string {
  return `${name}-seeds`;
}

/** @throws InfrastructureError if the shipped text has changed without this file */
function edited(text: string, pattern: RegExp, replacement: string): string {
  if (text.search(pattern) < 0)
    throw new InfrastructureError(`the shipped hardened set-up has no ${pattern.source}`);
  return text.replace(pattern, () => replacement);
}

/** The changes within redis.conf, the scripts and the comments. */
function withScripts(shipped: string, to: Adaptation): string {
  const { memory, sentinels } = to;
  const isPolicy = (line: string): boolean => line.startsWith('maxmemory-policy ');
  const rest = to.directives.filter((line) => !isPolicy(line));
  const carried = rest.length > 0 ? ['', '# From the set-up that this one replaces.', ...rest] : [];
  const edits: [RegExp, string][] = [
    [/(?<=by names such as )[\w.-]+/, `${to.name}-0.${to.peers}`],
    [/(?<=^ {4}maxmemory )\w+/m, `${memory.maxmemoryMib}mb`],
    [/(?<=^ {4}maxmemory-clients )\w+/m, `${Math.ceil(memory.maxmemoryMib / 4)}mb`],
    [
      /(?<=^ {4}repl-diskless-sync-delay 0\n)/m,
      carried.map((line) => `${`    ${line}`.trimEnd()}\n`).join(''),
    ],
  ];
  const policy = to.directives.findLast(isPolicy);
  if (policy) edits.push([/maxmemory-policy noeviction/, policy]);
  if (policy && !policy.endsWith('noeviction'))
    edits.push([
      /a full server refuses writes\. It drops no key, and/,
      'a full server evicts keys, and',
    ]);
  if (sentinels) edits.push([/\b26379\b/g, String(sentinels.port)]);
  else
    edits.push(
      [/ *# The clients' Service has the StatefulSet's name\.\n/, ''],
      [/(?<=redis-cli -h )"\$\{POD_NAME%-\*\}"/, seedsName(to)],
    );
  if (sentinels?.havePassword === false)
    edits.push([/ *# Without the next two lines(.*\n){3}/, '']);
  return edits.reduce(
    (text, [pattern, replacement]) => edited(text, pattern, replacement),
    shipped,
  );
}

function adaptWorkload(document: Document, to: Adaptation): void {
  const { memory, sentinels } = to;
  const server = [...pod, 'containers', 0];
  const setAll = (path: readonly (string | number)[], fields: JsonMap): void => {
    for (const [key, value] of Object.entries(fields)) {
      const present = document.getIn([...path, key]);
      const old = isNode(present) ? present.toJSON() : present;
      const next = merged({ [key]: old }, { [key]: value })[key];
      document.setIn([...path, key], document.createNode(next));
    }
  };
  const setVariable = (name: string, value: string): void =>
    visit(document, {
      Map(_, entry) {
        if (entry.get('name') === name) entry.set('value', value);
      },
    });
  document.setIn(['spec', 'serviceName'], to.peers);
  document.setIn([...pod, 'volumes', 1, 'configMap', 'name'], configName(to));
  setAll(['spec', 'template', 'metadata', 'labels'], to.labels);
  setAll(pod, to.placement);
  setAll(['spec', 'volumeClaimTemplates', 0, 'spec'], to.claim);
  const limit = `${memory.limitMib}Mi`;
  setAll([...server, 'resources', 'requests'], {
    ...(to.cpu ? { cpu: to.cpu } : {}),
    memory: limit,
  });
  setAll([...server, 'resources', 'limits'], { memory: limit });
  if (!sentinels) return;
  document.setIn(['spec', 'replicas'], sentinels.count);
  setVariable('REPLICAS', String(sentinels.count));
  setVariable('MASTER_NAME', sentinels.masterName);
}

/** The shipped commands, under the new names. */
function header(shipped: string, to: Adaptation): string {
  const from = shippedNames[to.kind];
  const commands = shipped
    .slice(shipped.indexOf('#   openssl'), shipped.indexOf('#\n# Clients'))
    .replace(/.*openssl.*\n/, (line) => (to.secret.isNew ? line : ''))
    .replace(`${to.kind}-hardened.yaml`, 'replacement.yaml')
    .replaceAll(
      new RegExp(`${from.secret}|app=${from.name}|(?<=[/ ])${from.name}(?=-0| )`, 'g'),
      (word) =>
        word === from.secret
          ? to.secret.name
          : word.startsWith('app=')
            ? `${ownLabel}=${to.name}`
            : to.name,
    );
  return [
    `# ${needsNewClaims}.`,
    `# This is ${to.kind}-hardened.yaml of redis-k8s-chaos under the names of your set-up. Where Redis already`,
    '# runs, read replacement-migration.md first. The manual has the limits, in docs/reference/topologies.md.',
    `# These commands install it in kubectl's present namespace${to.namespace ? `, which must be ${to.namespace}` : ''}:`,
    '#',
    commands,
  ].join('\n');
}
