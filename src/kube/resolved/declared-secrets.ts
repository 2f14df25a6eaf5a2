/** What the source says of Secrets whose values it does not hold in the clear. */

import { asList, asMap, isMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { surePasswordWord } from '../../model/text/password-names.ts';
import { textsByKey } from './objects.ts';

export interface DeclaredSecret {
  readonly name: string;
  /** The object that declares it. */
  readonly source: KubeObject;
  /** For messages: `ExternalSecret redis`. */
  readonly called: string;
  /** Its keys, each with its value where that is plain text. */
  readonly entries: ReadonlyMap<string, string | null>;
  /** Whether it may have more keys, which only the secret store knows. */
  readonly isOpen: boolean;
  /** Whether its only other keys are those of the Secret into which it is merged. */
  readonly isOnlyMerged?: boolean;
  /** The source's SecretStores and ClusterSecretStores that it could refer to. */
  readonly stores: readonly KubeObject[];
}

/** A generator may have read an encrypted file, and then the Secret has no `sops` of its own. */
const sopsCiphertext = 'ENC[AES256_GCM,';

export function isCiphertext(value: unknown): boolean {
  return String(value).includes(sopsCiphertext);
}

export function isEncryptedSecret(object: KubeObject): boolean {
  if (object.kind !== 'Secret') return false;
  const values = [...Object.values(asMap(object.data)), ...textsByKey(object).values()];
  return isMap(object.sops) || values.some(isCiphertext);
}

const absentStart = `${sopsCiphertext}absent:`;

/** What a generator gets in place of a file that is not committed. It counts as ciphertext. */
export function absentValue(file: string): string {
  return `${absentStart}${file}]`;
}

export function isAbsentValue(text: string): boolean {
  return text.startsWith(absentStart);
}

/** The missing files of a Secret's generator, from the folder that was built. */
export function absentFilesOf(secret: KubeObject): readonly string[] {
  return [...new Set(textsByKey(secret).values())]
    .filter(isAbsentValue)
    .flatMap((text) => text.slice(absentStart.length, -1).split(' and '));
}

/** The key that stands for those of an env file that is not committed. */
export const otherKeys = 'rkc-other-keys';

export function declaredSecrets(objects: readonly KubeObject[]): readonly DeclaredSecret[] {
  const allStores = objects.filter(({ kind }) => /^(Cluster)?SecretStore$/.test(kind));
  return objects.flatMap((source) => {
    if (source.kind === 'SecretProviderClass') return providedSecrets(source);
    const found = declarationIn(source);
    if (!found) return [];
    const stores = allStores.filter(
      (one) => one.kind !== 'SecretStore' || mayShareNamespace(one, source),
    );
    return { source, called: `${source.kind} ${source.metadata.name}`, stores, ...found };
  });
}

/** The Secret that stands for the files in the CSI volume of a SecretProviderClass. */
export function volumeSecretName(className: string): string {
  return `${className}-csi-volume`;
}

/** The volume's files, which each provider names in its own way, and the Secrets synced from them. */
function providedSecrets(source: KubeObject): readonly DeclaredSecret[] {
  const common = { source, called: `${source.kind} ${source.metadata.name}`, stores: [] };
  const synced = asList(asMap(source.spec).secretObjects).map(asMap);
  return [
    { ...common, name: volumeSecretName(source.metadata.name), entries: new Map(), isOpen: true },
    ...synced.map(({ secretName, data }) => ({
      ...common,
      name: String(secretName),
      entries: new Map(unknownValues(asList(data).map((one) => String(asMap(one).key)))),
      isOpen: false,
    })),
  ];
}

/** The declarations of the Secret that a reader knows by this name. */
export function declarationsFor(
  declared: readonly DeclaredSecret[],
  name: string,
  reader: KubeObject,
): readonly DeclaredSecret[] {
  return declared.filter((one) => one.name === name && mayShareNamespace(one.source, reader));
}

const passwordKey = new RegExp(`${surePasswordWord}$`, 'i');

/** Whether a Secret lacks values that an ExternalSecret or the like adds in production. */
export function isUnfilledSecret(object: KubeObject, declared: readonly DeclaredSecret[]): boolean {
  const sources =
    object.kind === 'Secret' ? declarationsFor(declared, object.metadata.name, object) : [];
  if (sources.length === 0) return false;
  const texts = textsByKey(object);
  const keys = sources.flatMap(({ entries }) => [...entries.keys()]);
  const isOpen = sources.some((source) => source.isOpen && !source.isOnlyMerged);
  const isFilledLater = (key: string): boolean =>
    keys.includes(key) || (isOpen && passwordKey.test(key));
  // A Secret with test values may leave out the keys that a run does not need.
  const hasNoValue = (keys.length > 0 ? keys : [...texts.keys()]).every((key) => !texts.get(key));
  return hasNoValue || [...texts].some(([key, text]) => text === '' && isFilledLater(key));
}

function mayShareNamespace({ metadata: a }: KubeObject, { metadata: b }: KubeObject): boolean {
  return !a.namespace || !b.namespace || a.namespace === b.namespace;
}

/** All that the declarations say about a key's value; null when none of them has the key. */
export function originOf(sources: readonly DeclaredSecret[], key: string): unknown[] | null {
  const having = sources.filter(({ entries, isOpen }) => isOpen || entries.has(key));
  return having.length === 0 ? null : having.map((one) => originIn(one, key));
}

function originIn({ name: secret, source, stores }: DeclaredSecret, key: string): unknown {
  if (source.kind === 'Secret') {
    const data = { ...asMap(source.data), ...asMap(source.stringData) };
    return data[key] ?? [data[otherKeys], key];
  }
  const spec = asMap(source.spec);
  if (source.kind === 'Certificate') {
    const { issuerRef, commonName, dnsNames, ipAddresses, usages, isCA } = spec;
    return [secret, key, issuerRef, commonName, dnsNames, ipAddresses, usages, isCA];
  }
  if (source.kind === 'SecretProviderClass') {
    const synced = asList(spec.secretObjects).find((one) => asMap(one).secretName === secret);
    const entry = asList(asMap(synced).data).find((one) => asMap(one).key === key);
    return [spec.provider, spec.parameters, asMap(entry).objectName ?? key];
  }
  const template = asMap(spec.template ?? asMap(spec.target).template);
  const text = asMap(template.data)[key];
  // A template may use every other key.
  const isTemplated = text !== undefined || asList(template.templateFrom).length > 0;
  if (source.kind === 'SealedSecret') {
    const own = isTemplated ? undefined : asMap(spec.encryptedData)[key];
    // By default, ciphertext can be opened only under the name for which it was sealed.
    return [source.metadata.name, own ?? [key, text, spec.encryptedData, spec.data]];
  }
  const store = { kind: 'SecretStore', ...asMap(spec.secretStoreRef) };
  const fetched = asList(spec.data)
    .map(asMap)
    .find(({ secretKey, name }) => (secretKey ?? name) === key);
  // The provider holds the store's address and path. An entry may name a store of its own.
  const providersOf = (entry: unknown): readonly unknown[] => {
    const { kind = 'SecretStore', name } = asMap(asMap(asMap(entry).sourceRef).storeRef ?? store);
    return stores
      .filter((one) => one.kind === kind && one.metadata.name === name)
      .map((one) => asMap(one.spec).provider);
  };
  const entries = [...asList(spec.data), ...asList(spec.dataFrom)];
  return fetched && !isTemplated
    ? [store, providersOf(fetched), { ...fetched, secretKey: null, name: null }]
    : [store, entries.map(providersOf), key, text, template.templateFrom, spec.data, spec.dataFrom];
}

type Declaration = Omit<DeclaredSecret, 'source' | 'called' | 'stores'> & {
  readonly called?: string;
};

function declarationIn(object: KubeObject): Declaration | null {
  const { name } = object.metadata;
  const spec = asMap(object.spec);
  if (isEncryptedSecret(object)) return encryptedSecret(object);
  switch (object.kind) {
    case 'ExternalSecret':
      return asMap(spec.target).creationPolicy === 'None' ? null : externalSecret(name, spec);
    case 'SealedSecret': {
      const sealed = unknownValues(Object.keys(asMap(spec.encryptedData)));
      const entries = new Map([...sealed, ...templated(asMap(spec.template).data)]);
      // The deprecated `data` seals the whole Secret with its keys.
      return { name, entries, isOpen: spec.data !== undefined };
    }
    case 'Certificate': {
      if (typeof spec.secretName !== 'string') return null;
      const entries = new Map(unknownValues(['tls.crt', 'tls.key', 'ca.crt']));
      return { name: spec.secretName, entries, isOpen: true };
    }
    default:
      return null;
  }
}

/** A template replaces the fetched keys unless its mergePolicy is Merge (external-secrets.io). */
function externalSecret(name: string, spec: JsonMap): Declaration {
  const target = asMap(spec.target);
  const template = asMap(target.template);
  const rendered = templated(template.data);
  const hasOtherTemplates = asList(template.templateFrom).length > 0;
  const keepsFetched =
    template.mergePolicy === 'Merge' || (rendered.length === 0 && !hasOtherTemplates);
  // The older kubernetes-external-secrets calls the key `name`.
  const fetched = asList(spec.data).map((one) => String(asMap(one).secretKey ?? asMap(one).name));
  const hasUnknownKeys = hasOtherTemplates || (keepsFetched && asList(spec.dataFrom).length > 0);
  const isOnlyMerged = target.creationPolicy === 'Merge' && !hasUnknownKeys;
  return {
    name: String(target.name || name),
    entries: new Map([...(keepsFetched ? unknownValues(fetched) : []), ...rendered]),
    isOpen: hasUnknownKeys || isOnlyMerged,
    isOnlyMerged,
  };
}

type Entry = readonly [string, string | null];

function unknownValues(keys: readonly string[]): readonly Entry[] {
  return keys.map((key) => [key, null]);
}

function templated(data: unknown): readonly Entry[] {
  return Object.entries(asMap(data)).map(([key, text]) => [
    key,
    typeof text === 'string' && !/\{\{|<%/.test(text) ? text : null,
  ]);
}

function encryptedSecret(secret: KubeObject): Declaration {
  const texts = textsByKey(secret);
  const absent = absentFilesOf(secret);
  // SOPS may be told to leave some values as they are.
  const entries = [...texts]
    .filter(([key]) => key !== otherKeys)
    .map(
      ([key, text]): Entry => [
        key,
        [text, asMap(secret.data)[key]].some(isCiphertext) ? null : text,
      ],
    );
  return {
    name: secret.metadata.name,
    called: absent.length > 0 ? `the missing ${absent.join(' and ')}` : 'a SOPS file',
    entries: new Map(entries),
    isOpen: texts.has(otherKeys),
  };
}
