/** Stand-ins for the Secrets that production gets from outside the source. */

import { isDeepStrictEqual } from 'node:util';
import { objectError, objectName } from '../../kube/manifest-source.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import {
  type DeclaredSecret,
  declarationsFor,
  declaredSecrets,
  originOf,
} from '../../kube/resolved/declared-secrets.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { passwordTemplate } from '../../kube/secret-templates.ts';
import type { UsageError } from '../../model/errors.ts';
import { textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { SetupPlan } from '../../model/plan.ts';
import type { StandIn } from '../../model/report.ts';
import { shellWord } from '../../model/text/shell-word.ts';
import { closestName } from '../../model/text/suggestion.ts';
import { sidecarOwners } from '../parts/sidecar.ts';
import { variableTest } from '../render/unread-fields.ts';
import { certificateFiles } from './certificates.ts';
import type { StandInPassword } from './password.ts';
import { omitsKey, secretMakers } from './secret-makers.ts';
import { namesPassword, type SecretUse, secretUses } from './secret-uses.ts';

export interface SecretStandIn extends Exclude<StandIn, { kind: 'claim' }> {
  readonly secret: KubeObject;
  /** The Jobs that would create the Secret, and that are left out for the stand-in. */
  readonly makers?: readonly KubeObject[];
}

export interface SecretsInput {
  readonly setup: SetupPlan;
  /** What is deployed of the source, without encrypted Secrets. */
  readonly objects: readonly KubeObject[];
  readonly leftOut: readonly KubeObject[];
  /** The Secrets that production completes. A stand-in keeps the values that they have. */
  readonly unfilled: readonly KubeObject[];
  /** The workloads of the servers and the Sentinels. */
  readonly servers: readonly KubeObject[];
  /** The makers of Secrets that the provider cannot run. */
  readonly replaceable: readonly KubeObject[];
  /** The objects of the plan's steps. */
  readonly ofSteps: readonly KubeObject[];
  /** For the set-up to upgrade to: the Secrets that the first one has, and its stand-ins. */
  readonly previous: {
    readonly secrets: readonly KubeObject[];
    readonly standIns: readonly SecretStandIn[];
    readonly declared: readonly DeclaredSecret[];
  };
  /** Asked only when a stand-in needs it. */
  password(): StandInPassword;
}

/** @throws UsageError for content that is no password, and for a key or a name that is wrong */
export function secretStandIns(input: SecretsInput): readonly SecretStandIn[] {
  const { setup, objects, leftOut, ofSteps, previous } = input;
  const deployed = [...ofSteps, ...objects];
  const present = new Set([
    ...deployed.filter(({ kind }) => kind === 'Secret').map(({ metadata }) => metadata.name),
    ...declaredSecrets(deployed).map(({ name }) => name),
  ]);
  const readers = objects.filter((object) => declaredSecrets([object]).length === 0);
  const uses = readers.flatMap((reader) => secretUses(deployed, reader));
  const declared = declaredSecrets(leftOut);
  const certificates = declared.flatMap((one) => {
    const standIn = present.has(one.name) ? null : certificateStandIn(input, one, uses);
    if (standIn) present.add(one.name);
    return standIn ?? [];
  });
  const missing = uses.filter(({ name }) => !present.has(name));
  const mayBeMade = setup.steps?.some(({ command }) => command !== undefined) ?? false;
  const made = [...Map.groupBy(missing, ({ name }) => name)].flatMap(([name, itsUses]) => {
    const [{ reader }] = itsUses as [SecretUse];
    const sources = declarationsFor(declared, name, reader);
    const isOfFirst = previous.secrets.some(({ metadata }) => metadata.name === name);
    if (sources.length === 0 && isOfFirst) return [];
    const makers = sources.length === 0 ? secretMakers(objects, reader, name) : [];
    // A stand-in would hide the failure of a maker that can run.
    if (!makers.every((maker) => input.replaceable.includes(maker))) return [];
    const keys = itsUses.flatMap((use) => (use.optional ? [] : use.keys));
    if (makers.some((maker) => omitsKey(objects, maker, name, keys))) return [];
    const found = standInFor(input, name, itsUses, sources, makers);
    if (!(found instanceof Error)) return found ?? [];
    // A step's command may create the real one, as a maker would on another provider.
    if ((mayBeMade || makers.length > 0) && sources.length === 0) return [];
    throw found;
  });
  // The old pods need their stand-ins until the rollout has replaced them.
  const inherited = previous.standIns.filter(
    ({ name }) => !present.has(name) && !made.some((one) => one.name === name),
  );
  return [...certificates, ...made, ...inherited];
}

/** Null unless a Certificate's usual files are all that the pods or the plan need of its Secret. */
function certificateStandIn(
  { setup, servers, previous }: SecretsInput,
  declared: DeclaredSecret,
  allUses: readonly SecretUse[],
): SecretStandIn | null {
  const { name, source, called, entries } = declared;
  if (source.kind !== 'Certificate') return null;
  const uses = allUses.filter((use) => use.name === name);
  const isOfPlan = [setup.tls, setup.tlsClient].some(
    (one) => one?.kind === 'secret' && one.name === name,
  );
  const reader = [...uses.map((use) => use.reader), ...(isOfPlan ? servers : [])].find(
    (one) => declarationsFor([declared], name, one).length > 0,
  );
  const isOfFirst = previous.secrets.some(({ metadata }) => metadata.name === name);
  if (!reader || isOfFirst || uses.some(({ keys }) => keys.some((key) => !entries.has(key))))
    return null;
  const { namespace } = reader.metadata;
  const metadata = { name, ...(namespace && { namespace }) };
  return {
    kind: 'secret',
    name,
    text: `Secret ${name}, which comes from ${called}, has a certificate from the run's one test CA, so its issuer is not tested`,
    secret: { apiVersion: 'v1', kind: 'Secret', metadata, stringData: certificateFiles(source) },
  };
}

/** Null when nothing needs the Secret; an error when no stand-in can do. */
function standInFor(
  input: SecretsInput,
  name: string,
  allUses: readonly SecretUse[],
  sources: readonly DeclaredSecret[],
  makers: readonly KubeObject[],
): SecretStandIn | UsageError | null {
  const { setup, servers, previous } = input;
  const unfilled = input.unfilled.find(({ metadata }) => metadata.name === name);
  const isOpen =
    sources.length === 0 || sources.some((one) => one.isOpen && !(unfilled && one.isOnlyMerged));
  const mayBeBlank = (key: string): boolean =>
    !sources.some(({ entries }) => entries.has(key)) && (isOpen || !namesPassword(key));
  const own = [...textsByKey(unfilled)].filter(([key, text]) => text !== '' || mayBeBlank(key));
  const declared = new Map([
    ...sources.flatMap(({ entries }) => [...entries]),
    ...own.map(([key, text]) => [key, text || null] as const),
  ]);
  const origin = [...new Set(sources.map(({ called }) => called))].join(' and ');
  const flagged = [setup.auth, setup.sentinelAuth].flatMap((source) =>
    source?.kind === 'secret' && source.name === name && (isOpen || declared.has(source.key))
      ? source.key
      : [],
  );
  const uses = allUses.filter(({ optional }) => !optional || origin !== '' || flagged.length > 0);
  const [first] = uses;
  if (first === undefined) return null;
  for (const { reader, path, keys } of uses.filter((use) => !use.isWhole && !use.optional)) {
    const key = keys.find((one) => !isOpen && !declared.has(one));
    if (key === undefined) continue;
    throw objectError(
      reader,
      path,
      `needs key ${key} of Secret ${name}, which comes from ${origin} with only ${[...declared.keys()].join(', ') || 'no keys'}; correct the key in one of them`,
    );
  }
  const keysOf = (use: SecretUse): readonly string[] => [
    ...use.keys.filter((key) => isOpen || declared.has(key)),
    ...(use.isWhole ? declared.keys() : []),
  ];
  const wanted = [...new Set([...uses.flatMap(keysOf), ...flagged])];
  const meant = origin === '' ? misspelt(input, name, wanted) : null;
  if (meant !== null) {
    return objectError(
      first.reader,
      first.path,
      `needs Secret ${name}, which nothing creates, while nothing reads Secret ${meant}; correct the name, or if both are meant, ${howToSupply(input, first, wanted)}`,
    );
  }
  const unmade =
    makers.length === 0
      ? 'which the source does not create'
      : `whose maker ${makers.map(objectName).join(' and ')} cannot run on embedded and is not tested`;
  const from = origin === '' ? unmade : `which comes from ${origin}`;
  if (wanted.length === 0) {
    if (uses.every(({ optional }) => optional)) return null;
    const isOfApp = uses.every(({ reader, container = '' }) =>
      sidecarOwners(input.objects, reader).includes(container),
    );
    const advice = isOfApp
      ? `it is for container ${first.container}, whose sidecar Redis is, so`
      : `if it holds only the password, name its key with --auth secret:${name}/KEY, or else`;
    return objectError(
      first.reader,
      first.path,
      `needs Secret ${name}, ${from}, and the manifests do not show its keys; ${advice} ${howToSupply(input, first, ['KEY'])}`,
    );
  }
  const before = [...previous.standIns.map(({ secret }) => secret), ...previous.secrets].find(
    ({ metadata }) => metadata.name === name,
  );
  const known = new Map([
    ...(before ? textsByKey(before) : []),
    ...own,
    ...[...declared].flatMap(([key, value]) =>
      value !== null && wanted.includes(key) ? [[key, value] as const] : [],
    ),
  ]);
  const usesOf = (key: string) => uses.filter((use) => keysOf(use).includes(key));
  // A client's template may hold the address of a production service.
  const templateOf = (key: string) =>
    usesOf(key).every(({ reader }) => servers.includes(reader))
      ? passwordTemplate(sources, key)
      : null;
  const passwords = wanted.filter(
    (key) =>
      typeof declared.get(key) !== 'string' &&
      (flagged.includes(key) ||
        templateOf(key) !== null ||
        usesOf(key).some((use) => use.isPassword(key))),
  );
  const unknown = wanted.filter((key) => !known.has(key) && !passwords.includes(key));
  const unread = unknown.filter((key) => usesOf(key).every((use) => isUnread(input.objects, use)));
  const others = unknown.filter((key) => !unread.includes(key));
  // A Secret for the whole application has keys that no server looks at.
  const needs = (use: SecretUse, key: string): boolean =>
    keysOf(use).includes(key) &&
    (use.keys.includes(key) || use.reads(key) || !servers.includes(use.reader));
  const lacking = others.filter((key) => uses.some((use) => needs(use, key)));
  const needy = uses.find((use) => lacking.some((key) => needs(use, key)));
  if (needy !== undefined) {
    return objectError(
      needy.reader,
      needy.path,
      `needs ${keysText(lacking)} of Secret ${name}, ${from}, and only a password gets a stand-in; ${howToSupply(input, needy, wanted)}`,
    );
  }
  const password = passwords.length > 0 ? input.password() : null;
  const oldSources = declarationsFor(previous.declared, name, first.reader);
  // The same ciphertext holds the same password, even if the servers get a new one.
  const stays = (key: string): boolean =>
    known.has(key) &&
    sources.length > 0 &&
    sources.every(({ source }) => source.kind !== 'ExternalSecret') &&
    isDeepStrictEqual(originOf(oldSources, key), originOf(sources, key));
  const filled = passwords.filter((key) => !stays(key));
  const standInValue = (key: string) =>
    password && (templateOf(key)?.fill(password.value) ?? password.value);
  const values = new Map([
    ...known,
    ...unread.map((key) => [key, 'rkc-placeholder'] as const),
    ...filled.map((key) => [key, standInValue(key)] as const),
  ]);
  const { namespace } = first.reader.metadata;
  const parts = [
    ...(password ? [`has ${password.called} in ${keysText(passwords)}`] : []),
    ...(!password && unread.length === 0 ? ['has only its plain values'] : []),
    ...(unread.length > 0 ? [`has a placeholder in ${keysText(unread)}`] : []),
    ...(others.length > 0 ? [`lacks ${keysText(others)}`] : []),
  ];
  return {
    kind: 'secret',
    name,
    text: `Secret ${name}, ${from}, ${parts.join(' and ')}`,
    ...(makers.length > 0 && { makers }),
    secret: {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name, ...(namespace && { namespace }) },
      stringData: Object.fromEntries(values),
    },
  };
}

/** Whether the key only fills a variable that its container does not read. The pod needs it to start. */
function isUnread(
  objects: readonly KubeObject[],
  { reader, container, variable }: SecretUse,
): boolean {
  const own = containersIn(reader).find(({ name }) => name === container);
  return own !== undefined && variable !== undefined && !variableTest(objects)(own, variable);
}

function keysText(keys: readonly string[]): string {
  return `${keys.length === 1 ? 'key' : 'keys'} ${keys.join(', ')}`;
}

/** A Secret of the source with nearly this name and these keys, which nothing refers to. */
function misspelt(
  { objects, leftOut }: SecretsInput,
  name: string,
  keys: readonly string[],
): string | null {
  const all = [...objects, ...leftOut];
  const candidates = [
    ...declaredSecrets(all),
    ...all
      .filter(({ kind }) => kind === 'Secret')
      .map((source) => ({ name: source.metadata.name, source, entries: textsByKey(source) })),
  ].filter((one) => one.name !== name && closestName(name, [one.name]) !== null);
  const found = candidates.find(
    (one) =>
      (keys.every((key) => one.entries.has(key)) || ('isOpen' in one && one.isOpen)) &&
      !all.some(
        (object) =>
          objectName(object) !== objectName(one.source) && textsIn(object.spec).includes(one.name),
      ),
  );
  return found?.name ?? null;
}

/** A flag replaces the plan's manifests, so all are named again. */
function howToSupply(
  { setup: { manifests, auth, render }, objects, ofSteps, servers }: SecretsInput,
  { name, reader }: SecretUse,
  keys: readonly string[],
): string {
  const { namespace } = reader.metadata;
  const file = `${name}.test-secret.yaml`;
  const command = [
    ...['kubectl', 'create', 'secret', 'generic', name],
    ...(namespace ? [`--namespace=${namespace}`] : []),
    ...keys.map((key) => `--from-file=${key}`),
    ...['--dry-run=client', '--output=yaml'],
  ];
  const flags = [...(manifests?.split('\n') ?? []), file].flatMap((path) => ['--manifests', path]);
  const words = (list: readonly string[]): string => list.map(shellWord).join(' ');
  const deployed = [...ofSteps, ...objects];
  const isMissing = (use: SecretUse): boolean =>
    !deployed.some(({ kind, metadata }) => kind === 'Secret' && metadata.name === use.name);
  // No test value can hold the random password that the servers would get.
  const isRandom =
    auth?.kind !== 'env' &&
    servers
      .flatMap((server) => secretUses(deployed, server))
      .some(
        (use) =>
          use.name !== name && isMissing(use) && (use.isWhole || use.keys.some(use.isPassword)),
      );
  const login = isRandom
    ? "; if a value holds Redis's password, as a URL may, also put that in a variable and pass `--auth env:VARIABLE`, so that the servers' stand-in has it too"
    : '';
  return `put test values in files named after the keys, run \`${words(command)} > ${shellWord(file)}\`, and ${render ? 'let the command of setup.render print that file too' : `pass \`${words(flags)}\``}${login}`;
}
