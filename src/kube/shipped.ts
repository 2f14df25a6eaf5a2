import { randomBytes } from 'node:crypto';
import { InfrastructureError, UsageError } from '../model/errors.ts';
import { asMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { type SetupPlan, type TopologyName, topologyNames } from '../model/plan.ts';
import { issueServingCertificate } from '../platform/certificates.ts';
import { parseManifests } from './manifest-text.ts';
import { readPodBundle, readShipped } from './shipped-files.ts';
import { withNodeTimeout, withStorageClass, withUser } from './shipped-settings.ts';

/** The node timeout in the text of the shipped manifests. */
export const shippedNodeTimeoutMs = 5000;

/** Where a topology's shipped manifests expect their password. */
type SecretPlace = Extract<SetupPlan['auth'], { readonly kind: 'secret' }>;

/**
 * The files do not contain the Secret itself, because a password that everybody can read is
 * useless.
 */
const secretPlaces: Readonly<Partial<Record<TopologyName, SecretPlace>>> = {
  'cluster-auth': { kind: 'secret', name: 'redis-cluster-auth', key: 'password' },
  'cluster-hardened': { kind: 'secret', name: 'redis-cluster-auth', key: 'password' },
  sentinel: { kind: 'secret', name: 'redis-sentinel-auth', key: 'password' },
  'sentinel-claims': { kind: 'secret', name: 'redis-sentinel-auth', key: 'password' },
  'sentinel-handover': { kind: 'secret', name: 'redis-sentinel-auth', key: 'password' },
  'sentinel-hardened': { kind: 'secret', name: 'redis-sentinel-auth', key: 'password' },
  'sentinel-proxy': { kind: 'secret', name: 'redis-sentinel-auth', key: 'password' },
};

/** Topologies that extend another one, whose manifests come first. */
const behind: Readonly<Partial<Record<TopologyName, TopologyName>>> = {
  'sentinel-proxy': 'sentinel',
};

/**
 * Where the shipped manifests expect their certificates. For `cluster-tls` we use the servers'
 * certificate as our own.
 */
const tlsPlace = {
  tls: { kind: 'secret', name: 'redis-cluster-tls', key: 'ca.crt' },
  tlsClient: {
    kind: 'secret',
    name: 'redis-cluster-tls',
    certificate: 'tls.crt',
    key: 'tls.key',
  },
} as const satisfies Pick<SetupPlan, 'tls' | 'tlsClient'>;

/** How to connect to the servers of a shipped topology. */
export function shippedTls(topology: TopologyName): Pick<SetupPlan, 'tls' | 'tlsClient'> {
  return topology === 'cluster-tls' ? tlsPlace : {};
}

/** A CA for this run alone and a certificate with which the servers also connect to each other. */
function tlsSecret(): KubeObject {
  const { ca, certificate, key } = issueServingCertificate(['redis-cluster'], [], {
    authority: 'redis-cluster',
    peers: true,
  });
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: tlsPlace.tls.name },
    stringData: { 'ca.crt': ca, 'tls.crt': certificate, 'tls.key': key },
  };
}

/** The Secret with the password of a shipped topology's servers; null when they have none. */
export function shippedSecret(topology: TopologyName): SecretPlace | null {
  return secretPlaces[topology] ?? null;
}

interface ShippedOptions {
  readonly nodeTimeoutMs: number;
  /** The password for topologies that have one; null or left out to create a random one. */
  readonly password?: string | null;
  /** The ACL user whose password that is; null or left out: the default user. */
  readonly user?: string | null;
  readonly storageClass?: string | null;
}

/**
 * The Redis part of a shipped topology with its Secret and the given node timeout (Sentinel:
 * down-after-milliseconds).
 * @throws UsageError for a topology that this version does not ship
 */
export async function shippedManifests(
  topology: TopologyName,
  { nodeTimeoutMs, password = null, user = null, storageClass = null }: ShippedOptions,
): Promise<KubeObject[]> {
  const texts = await shippedTexts(topology);
  const parsed = texts.flatMap(({ name, text }) =>
    parseManifests(user === null ? text : withUser(text, user), `manifests/${name}.yaml`),
  );
  const objects = storageClass === null ? parsed : withStorageClass(parsed, storageClass);
  const secrets = secretsOf(topology, password ?? newPassword());
  // A single server has no such timeout.
  if (topology === 'standalone') return [...secrets, ...objects];
  return [...secrets, ...withNodeTimeout(objects, nodeTimeoutMs)];
}

function secretsOf(topology: TopologyName, password: string): KubeObject[] {
  const place = shippedSecret(topology);
  return [
    ...(place === null ? [] : [secretAt(place, password)]),
    ...(topology === 'cluster-tls' ? [tlsSecret()] : []),
  ];
}

/** Marks what `manifests TOPOLOGY` prints, so that a run can generate its Secret. */
const printedAnnotation = 'redis-k8s-chaos/topology';

/** New Secrets for the printed topology among the objects; none for other manifests. */
export function printedSecrets(objects: readonly KubeObject[]): KubeObject[] {
  const marks = objects.map(({ metadata }) => asMap(metadata.annotations)[printedAnnotation]);
  const topology = topologyNames.find((name) => marks.includes(name));
  if (topology === undefined) return [];
  return secretsOf(topology, newPassword()).map((secret) => ({
    ...secret,
    metadata: { ...secret.metadata, annotations: { [printedAnnotation]: topology } },
  }));
}

/** Whether this is the Secret with the certificates that `printedSecrets` generates. */
export function isPrintedTlsSecret({ kind, metadata }: KubeObject): boolean {
  return kind === 'Secret' && asMap(metadata.annotations)[printedAnnotation] === 'cluster-tls';
}

function secretAt({ name, key }: SecretPlace, password: string): KubeObject {
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { [key]: password } };
}

/** Not derived from the seed, because that is printed. */
function newPassword(): string {
  return randomBytes(24).toString('hex');
}

/** The text of a shipped topology as it is in its files, for people. */
export async function shippedText(topology: TopologyName): Promise<string> {
  return joined((await shippedTexts(topology)).map(({ text }) => text));
}

/** The topology's files, in the order in which they are applied. */
async function shippedTexts(topology: TopologyName) {
  const names = [behind[topology] ?? [], topology].flat();
  return Promise.all(
    names.map(async (name) => {
      const text = await readShipped(name);
      if (text !== null) return { name, text };
      throw new UsageError(`topology ${name} is not in this version: it has no shipped manifests`);
    }),
  );
}

function joined(texts: readonly string[]): string {
  return texts.map((text) => `${text.trimEnd()}\n`).join('---\n');
}

/** Our app: a Deployment, the Service `hit-counter-lb`, and the ConfigMap with its program. */
export async function hitCounterManifests(): Promise<KubeObject[]> {
  return [await podProgram(), ...(await partManifests('hit-counter'))];
}

/** The observer, with the ConfigMap from `hitCounterManifests` whose program it runs. */
export async function observerManifests(): Promise<KubeObject[]> {
  return [await podProgram(), ...(await partManifests('observer'))];
}

/** What `manifests TOPOLOGY` prints: the Redis part and the app. */
export async function shippedTextWithApp(topology: TopologyName): Promise<string> {
  const app = withSecrets(withRedisSettings(await readPart('hit-counter'), topology), topology);
  const redis = (await shippedText(topology)).replace(
    /^kind: StatefulSet\nmetadata:\n/m,
    `$&  annotations:\n    ${printedAnnotation}: ${topology}\n`,
  );
  return joined([redis, app]);
}

const viaSentinels = { REDIS_MODE: 'sentinel', REDIS_SENTINELS: 'redis-nodes:26379' };

/** How the app reaches each topology that is not a cluster, which its file is written for. */
const appSettings: Readonly<Partial<Record<TopologyName, Readonly<Record<string, string>>>>> = {
  standalone: { REDIS_MODE: 'single', REDIS_HOST: 'redis', REDIS_PORT: '6379' },
  sentinel: viaSentinels,
  'sentinel-claims': viaSentinels,
  'sentinel-handover': viaSentinels,
  'sentinel-hardened': viaSentinels,
  'sentinel-proxy': { REDIS_MODE: 'single', REDIS_HOST: 'redis-proxy', REDIS_PORT: '6379' },
};

/** Edits the text rather than the objects, so that its comments stay. */
function withRedisSettings(app: string, topology: TopologyName): string {
  const settings = appSettings[topology];
  if (!settings) return app;
  return app.replace(/(?:^( +)- name: REDIS_\w+\n +value: .*\n)+/m, (_, indent: string) =>
    Object.entries(settings)
      .map(([name, value]) => `${indent}- name: ${name}\n${indent}  value: '${value}'\n`)
      .join(''),
  );
}

/** Gives the app the password or the certificates, from the Secret that the servers use. */
function withSecrets(app: string, topology: TopologyName): string {
  const { tls, tlsClient } = tlsPlace;
  const password = shippedSecret(topology);
  const places = {
    ...(password && { REDIS_PASSWORD: password }),
    ...(topology === 'cluster-tls' && {
      REDIS_TLS_CA: tls,
      REDIS_TLS_CERT: { name: tlsClient.name, key: tlsClient.certificate },
      REDIS_TLS_KEY: tlsClient,
    }),
  };
  const lines = Object.entries(places).flatMap(([variable, { name, key }]) => [
    `- name: ${variable}`,
    '  valueFrom:',
    '    secretKeyRef:',
    `      name: ${name}`,
    `      key: ${key}`,
  ]);
  return app.replace(
    /(?:^( +)- name: REDIS_\w+\n +value: .*\n)+/m,
    (settings, indent: string) => settings + lines.map((line) => `${indent}${line}\n`).join(''),
  );
}

async function partManifests(name: 'hit-counter' | 'observer'): Promise<KubeObject[]> {
  return parseManifests(await readPart(name), `manifests/${name}.yaml`);
}

async function readPart(name: 'hit-counter' | 'observer'): Promise<string> {
  const text = await readShipped(name);
  if (text !== null) return text;
  throw new InfrastructureError(
    `manifests/${name}.yaml is missing; the installation is incomplete`,
  );
}

async function podProgram(): Promise<KubeObject> {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'hit-counter-app', labels: { app: 'myapp' } },
    data: { 'pod.cjs': await readPodBundle() },
  };
}
