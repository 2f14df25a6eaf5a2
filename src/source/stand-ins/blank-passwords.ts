/** Stand-ins for passwords that are blank in the source, because an installer fills them in. */
import { withSourceOf } from '../../kube/manifest-source.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { blankKeysIn, failsIfBlank, filledPasswordKey } from '../login/blank-keys.ts';
import type { StandInPassword } from './password.ts';
import type { SecretStandIn } from './secrets.ts';

/**
 * Replacements for the Secrets whose blank password keeps a server from starting. Where it starts
 * without a password, production may run that way, so the key stays blank.
 */
export function blankPasswordStandIns(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
  password: () => StandInPassword,
): readonly SecretStandIn[] {
  const secrets = objects.filter(({ kind }) => kind === 'Secret');
  const containers = servers.flatMap((server) => containersOf(objects, server));
  return secrets.flatMap((secret) => {
    const { name } = secret.metadata;
    if (filledPasswordKey(secret) !== undefined) return [];
    const keys = blankKeysIn([secret])
      .filter((blank) => containers.some((one) => failsIfBlank(one, blank)))
      .map(({ key }) => key);
    if (keys.length === 0) return [];
    const { value, called } = password();
    const filled = Object.fromEntries(keys.map((key) => [key, value]));
    const data = Object.entries(asMap(secret.data)).filter(([key]) => !keys.includes(key));
    const stringData = { ...asMap(secret.stringData), ...filled };
    return {
      kind: 'secret',
      name,
      text: `Secret ${name} has ${called} in key ${keys.join(' and key ')}, because the server does not start with the source's blank value`,
      secret: withSourceOf({ ...secret, data: Object.fromEntries(data), stringData }, secret),
    };
  });
}
