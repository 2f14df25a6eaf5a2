/** The input's Secrets as a snapshot has them: with their keys, and with made-up values. Pure. */

import { objectName } from '../../kube/manifest-source.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import {
  declaredSecrets,
  isEncryptedSecret,
  isUnfilledSecret,
} from '../../kube/resolved/declared-secrets.ts';
import { indexOf, textsByKey } from '../../kube/resolved/objects.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { variableTest } from '../../source/render/unread-fields.ts';
import { placeholder, type Routing } from '../../source/routes/route.ts';
import { makersOf } from '../../source/select/supporting-workloads.ts';
import { namesPassword, type SecretUse, secretUses } from '../../source/stand-ins/secret-uses.ts';
import { followedRoutes } from './clients.ts';
import { type MadeUpValue, type MakeUp, mayBePassword } from './secret-values.ts';

export interface UsedSecret {
  readonly secret: KubeObject;
  readonly uses: readonly SecretUse[];
}

/** Whether the input shows the values that the pods get. Any other Secret counts as missing. */
export function hasFinalValues(secret: KubeObject, deployed: readonly KubeObject[]): boolean {
  const { name } = secret.metadata;
  return (
    !isEncryptedSecret(secret) &&
    ![...textsByKey(secret)].some(
      ([key, value]) => namesPassword(key) && placeholder.test(value.trim()),
    ) &&
    !declaredSecrets(deployed).some((declared) => declared.name === name) &&
    makersOf(indexOf(deployed), secret, { kind: 'Secret', name }).length === 0
  );
}

/** Whether production adds a value that the deployed objects need. Any other Secret may show a route. */
export function needsStandIn(
  secret: KubeObject,
  deployed: readonly KubeObject[],
  leftOut: readonly KubeObject[],
): boolean {
  if (!isUnfilledSecret(secret, declaredSecrets(leftOut))) return false;
  const texts = textsByKey(secret);
  const uses = deployed
    .flatMap((reader) => secretUses(deployed, reader))
    .filter(({ name }) => name === secret.metadata.name);
  return (
    [...texts.values()].every((text) => text === '') ||
    uses.some(({ isWhole, keys }) => isWhole || keys.some((key) => !texts.get(key)))
  );
}

/** @param readers without Secrets, because `secretUses` names only the keys that are missing */
export function usedSecrets(
  { index }: Routing,
  readers: readonly KubeObject[],
): readonly UsedSecret[] {
  const all = readers.flatMap((reader) => secretUses(readers, reader));
  const bySecret = Map.groupBy(all, ({ reader, name }) => index.find(reader, 'Secret', name));
  return [...bySecret].flatMap(([secret, uses]) => (secret ? { secret, uses } : []));
}

/** The passwords in these Secrets, also within a route, which other objects may spell out. */
export function passwordsIn(used: readonly UsedSecret[], { clients }: Routing): readonly string[] {
  const ofKeys = used.flatMap(({ secret, uses }) =>
    [...textsByKey(secret)].flatMap(([key, value]) => (isPasswordKey(uses, key) ? value : [])),
  );
  const ofRoutes = clients
    .flatMap(followedRoutes)
    .flatMap(({ login, sentinelLogin }) => [login.password, sentinelLogin.password])
    .flatMap((setting) => (setting?.origin.object.kind === 'Secret' && setting.value) || []);
  return [...ofKeys, ...ofRoutes].map((value) => value.replace(/\r?\n$/, '')).filter(mayBePassword);
}

export function gets({ isWhole, keys }: SecretUse, key: string): boolean {
  return isWhole || keys.includes(key);
}

function isPasswordKey(uses: readonly SecretUse[], key: string): boolean {
  const own = uses.filter((use) => gets(use, key));
  return own.length === 0 ? namesPassword(key) : own.some((use) => use.isPassword(key));
}

interface MadeUpSecrets {
  readonly objects: readonly KubeObject[];
  /** The changes that Redis may not survive. */
  readonly unchecked: readonly string[];
}

/** @param configOf the text of a key that holds Redis's configuration */
export function madeUpSecrets(
  used: readonly UsedSecret[],
  deployed: readonly KubeObject[],
  makeUp: MakeUp,
  configOf: (secret: KubeObject, key: string) => MadeUpValue | undefined,
): MadeUpSecrets {
  const mayReadVariable = variableTest(deployed);
  const mayRead = (use: SecretUse, key: string): boolean => {
    if (!deployed.includes(use.reader) || !gets(use, key)) return false;
    const container = containersIn(use.reader).find(({ name }) => name === use.container);
    if (!container || (use.variable === undefined && isRead(use, key))) return true;
    return mayReadVariable(container, use.variable ?? key);
  };
  const made = used.map(({ secret, uses }): MadeUpSecrets => {
    const values = [...textsByKey(secret)].map(([key, value]) => ({
      key,
      ...(configOf(secret, key) ?? makeUp(key, value, isPasswordKey(uses, key))),
    }));
    const doubtful = values
      .filter(({ key, isEquivalent }) => !isEquivalent && uses.some((use) => mayRead(use, key)))
      .map(({ key }) => key);
    // No word stands for a certificate or a script. Without the Secret, `plan` asks for them.
    const needsValue = (key: string): boolean =>
      !configOf(secret, key) && uses.some((use) => mayRead(use, key) && isRead(use, key));
    if (doubtful.some(needsValue)) return { objects: [], unchecked: [`no ${objectName(secret)}`] };
    return {
      objects: [
        secretOf(
          secret.metadata,
          values.map(({ key, text }) => [key, text]),
        ),
      ],
      unchecked:
        doubtful.length === 0
          ? []
          : [`a stand-in in ${objectName(secret)}: ${doubtful.join(', ')}`],
    };
  });
  return {
    objects: made.flatMap(({ objects }) => objects),
    unchecked: made.flatMap(({ unchecked }) => unchecked),
  };
}

/** Whether the manifests show that the key is read. */
function isRead(use: SecretUse, key: string): boolean {
  return use.keys.includes(key) || use.reads(key);
}

/** Without labels and annotations, which may repeat a value. */
export function secretOf(
  { name, namespace }: KubeObject['metadata'],
  entries: readonly (readonly [string, string])[],
): KubeObject {
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name, ...(namespace && { namespace }) },
    stringData: Object.fromEntries(entries),
  };
}
