/** Every stand-in holds the same password, which hides a client that reads a wrong one. */

import { isDeepStrictEqual } from 'node:util';
import { containersIn } from '../../kube/resolved/containers.ts';
import {
  type DeclaredSecret,
  declarationsFor,
  originOf,
} from '../../kube/resolved/declared-secrets.ts';
import { indexOf, textsByKey } from '../../kube/resolved/objects.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { passwordTemplate } from '../../kube/secret-templates.ts';
import type { AssumedLogin } from '../../model/application/assumed-login.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serverContainers } from '../parts/declared-servers.ts';
import { maySelect } from '../parts/redis-service.ts';
import { namesHost } from '../routes/hosts.ts';
import type { StandInPassword } from './password.ts';
import { secretUses } from './secret-uses.ts';
import type { SecretStandIn } from './secrets.ts';

interface Source {
  readonly objects: readonly KubeObject[];
  readonly declared: readonly DeclaredSecret[];
  readonly secrets: readonly SecretStandIn[];
  /** The workloads of the servers and the Sentinels; none when an operator creates them. */
  readonly servers: readonly KubeObject[];
  password(): StandInPassword;
}

/** A key of a Secret that an object reads as a password. */
interface Password {
  readonly secret: string;
  readonly key: string;
  readonly container: string | undefined;
  /** Whether the name under which the workload reads the password refers to Redis. */
  readonly isForRedis: boolean;
  readonly isMadeUp: boolean;
  /** Equal for two keys that surely have one value. */
  readonly origin: unknown;
  /** Where a secret store has it; null when the source does not show that. */
  readonly place: string | null;
}

const redisWord = /redis|valkey/i;

/** The workloads of which no password surely is one that the servers have in production. */
export function assumedLogins(source: Source): readonly AssumedLogin[] {
  const { objects, servers } = source;
  if (source.secrets.length === 0) return [];
  const index = indexOf(objects);
  const owners = servers.length > 0 ? servers : objects.filter(isCustomResource);
  const accepted = owners.flatMap((owner) => serverPasswords(source, owner));
  if (accepted.length === 0) return [];
  const services = objects.filter((one) =>
    servers.some((server) => maySelect(objects, one, server)),
  );
  return index.workloads.flatMap((workload) => {
    if (servers.includes(workload)) return [];
    const all = passwordsOf(source, workload);
    const named = all.filter(({ isForRedis }) => isForRedis);
    // Without such a name, any of its passwords may be the one for Redis.
    const own = named.length > 0 ? named : all;
    const madeUp = own.find(({ isMadeUp }) => isMadeUp);
    const isShared = own.some(({ origin }) =>
      accepted.some((one) => isDeepStrictEqual(one.origin, origin)),
    );
    if (madeUp === undefined || isShared) return [];
    // The workload may have a password that the user gave in another form, such as a URL.
    if (named.length === 0 && !source.password().isRandom) return [];
    const name = `${workload.kind}/${workload.metadata.name}`;
    // A plain value cannot be the made-up password, so only stand-ins let it log in.
    const places = (list: readonly Password[]) =>
      list.filter(({ isMadeUp }) => isMadeUp).map(({ place }) => place);
    const [ofClient, ofServers] = [places(own), places(accepted)];
    return {
      workload: name,
      namesRedis:
        named.length > 0 ||
        namesHost(
          index,
          workload,
          services.map(({ metadata }) => metadata.name),
        ),
      secret: madeUp.secret,
      isFromOtherPlace:
        ofServers.length > 0 &&
        !ofServers.includes(null) &&
        ofClient.every((place) => place !== null && !ofServers.includes(place)),
      text: `${name} reads ${listText(own)}, but the servers read ${listText(accepted)}`,
    };
  });
}

/** A sidecar's passwords, such as a backup's, count only if nothing else in the pod reads one. */
function serverPasswords(source: Source, owner: KubeObject): readonly Password[] {
  const names = [
    ...serverContainers(source.objects, owner, 'data'),
    ...serverContainers(source.objects, owner, 'sentinel'),
    ...containersIn(owner).flatMap(({ name, role }) => (role !== 'main' ? name : [])),
  ];
  const all = passwordsOf(source, owner);
  const own = all.filter(({ container = '' }) => names.includes(container));
  return own.length > 0 ? own : all;
}

function passwordsOf(
  { objects, declared, secrets }: Source,
  reader: KubeObject,
): readonly Password[] {
  return secretUses(objects, reader).flatMap((use) => {
    const { name } = use;
    const secret = objects.find(
      ({ kind, metadata }) => kind === 'Secret' && metadata.name === name,
    );
    const sources = declarationsFor(declared, name, reader);
    return [...(secret ? textsByKey(secret).keys() : [])]
      .filter((key) => use.isWhole || use.keys.includes(key))
      .flatMap<{ key: string; field?: string }>(
        (key) =>
          passwordTemplate(sources, key)?.fields.map((field) => ({ key, field })) ??
          (use.isPassword(key) ? { key } : []),
      )
      .map(({ key, field }) => {
        const [only, other] = sources;
        const stored = only && !other ? storedAt(only, key, field) : null;
        const isPlain = sources.some(({ entries }) => typeof entries.get(key) === 'string');
        return {
          secret: name,
          container: use.container,
          key,
          isForRedis: redisWord.test(use.variable ?? key),
          isMadeUp: !isPlain && secrets.some((one) => one.name === name),
          origin: stored ?? originOf(sources, key) ?? [name, key],
          place: stored?.place ?? null,
        };
      });
  });
}

/**
 * Where an ExternalSecret fetches a key, however it spells that. The store and the version are no
 * part of the place, because two stores may lead to one vault.
 * @param field one of the fetched keys in the key's template
 */
function storedAt(
  { source }: DeclaredSecret,
  key: string,
  field?: string,
): { readonly place: string; readonly through: unknown } | null {
  const spec = asMap(source.spec);
  const template = asMap(asMap(spec.target).template);
  if (source.kind !== 'ExternalSecret' || template.templateFrom !== undefined) return null;
  const text = asMap(template.data)[key];
  const fetched =
    field ?? (text === undefined ? key : /^\{\{\s*\.(\w+)\s*\}\}$/.exec(String(text))?.[1]);
  if (fetched === undefined) return null;
  const single = asList(spec.data)
    .map(asMap)
    .find(({ secretKey }) => secretKey === fetched);
  const [whole = {}, ...more] = asList(spec.dataFrom).map(asMap);
  const remote = asMap(single ? single.remoteRef : whole.extract);
  if (typeof remote.key !== 'string' || (!single && (more.length > 0 || whole.rewrite)))
    return null;
  const property = [remote.property, !single && fetched].filter(Boolean).join('.');
  const store = asMap(asMap((single ?? whole).sourceRef).storeRef ?? spec.secretStoreRef);
  return {
    place: property === '' ? remote.key : `${property} of ${remote.key}`,
    through: [store.kind ?? 'SecretStore', store.name, remote.version],
  };
}

function listText(passwords: readonly Password[]): string {
  const texts = passwords.map(
    ({ secret, key, place }) =>
      `key ${key} of Secret ${secret}${place === null ? '' : ` (from ${place})`}`,
  );
  return [...new Set(texts)].sort().join(' and ');
}
