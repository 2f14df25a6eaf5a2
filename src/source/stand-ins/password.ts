import { createHmac, randomBytes } from 'node:crypto';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { SetupPlan } from '../../model/plan.ts';
import { passwordOf } from '../login/credentials.ts';
import { commandOf, plainValueOf, withoutComments, withVariables } from '../server/texts.ts';
import { secretUses } from './secret-uses.ts';

export interface StandInPassword {
  readonly value: string;
  /** For messages: `a random password`. */
  readonly called: string;
  /** Nothing but a stand-in can hold it. */
  readonly isRandom?: true;
}

/** A run prepares its set-up several times, and each time must come to the same password. */
const processKey = randomBytes(32);

/** Hexadecimal, so that it needs no quoting in a script, a configuration or a URL. */
export function randomPassword(runId: string): StandInPassword {
  const value = createHmac('sha256', processKey).update(runId).digest('hex').slice(0, 32);
  return { value, called: 'a random password', isRandom: true };
}

/**
 * The password that the servers have whatever stands in, and that a client's stand-in must
 * therefore hold; null when the plan and the source give them none.
 * @throws UsageError when they have several
 */
export function givenPassword(
  { auth }: SetupPlan,
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): StandInPassword | null {
  const secretOf = (name: string): KubeObject | undefined =>
    objects.find(({ kind, metadata }) => kind === 'Secret' && metadata.name === name);
  if (auth !== null) {
    const secret = auth.kind === 'env' ? undefined : secretOf(auth.name);
    const isGiven = auth.kind === 'env' || (secret && textsByKey(secret).get(auth.key) !== '');
    const value = isGiven ? passwordOf(auth, objects, process.env) : null;
    return value === null ? null : { value, called: 'the password of --auth' };
  }
  const uses = servers.flatMap((server) => secretUses(objects, server));
  const ofSecrets = uses.flatMap((use) => {
    const secret = secretOf(use.name);
    return [...(secret ? textsByKey(secret) : [])]
      .filter(([key]) => (use.isWhole || use.keys.includes(key)) && use.isPassword(key))
      .map(([, value]) => value.replace(/\r?\n$/, ''));
  });
  const values = new Set([...ofSecrets, ...servers.flatMap((one) => spelledOut(objects, one))]);
  values.delete('');
  const [value] = values;
  if (value === undefined) return null;
  if (values.size === 1) return { value, called: "the servers' password" };
  // The servers themselves read the stand-in, so they accept whatever it holds.
  if (uses.some(({ name, optional }) => !optional && secretOf(name) === undefined)) return null;
  throw new UsageError(
    'a Secret from outside needs the password of the servers, and their manifests have several; name the right one with --auth secret:NAME/KEY or --auth env:VARIABLE',
  );
}

const requirepass = /\brequirepass[ \t]+["']?([^\s"'$`{<%\\]+)(?=["'\s]|$)/g;

/** The passwords in a server's command, variables and configuration files. */
function spelledOut(objects: readonly KubeObject[], server: KubeObject): readonly string[] {
  return containersOf(objects, server).flatMap((container) => {
    const texts = [
      withVariables(commandOf(container), container),
      ...[...container.files.values()].map(({ text }) => withoutComments(text)),
    ];
    const variables = ['REDIS_PASSWORD', 'VALKEY_PASSWORD']
      .flatMap((name) => plainValueOf(container, name) ?? [])
      .filter((value) => !value.includes('$('));
    const directives = texts.flatMap((text) => [...text.matchAll(requirepass)]);
    return [...variables, ...directives.map(([, value = '']) => value)];
  });
}
