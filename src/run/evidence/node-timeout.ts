import { asMap } from '../../model/json-value.ts';
import { dataServerOf } from '../../source/parts/declared-servers.ts';
import { workloadsOf } from '../../source/parts/wanted-pods.ts';
import { flagNumbers, numbersIn, unanimousNumber } from '../../source/server/likely.ts';
import { isNamed, settingValue } from '../../source/server/server.ts';
import { isScript } from '../../source/server/texts.ts';
import type { Setup } from '../../source/setup.ts';

const name = 'cluster-node-timeout';

/**
 * The node timeout of a server that does not reveal its settings (CONFIG renamed or denied), ms.
 * Its arguments in the manifests win, as they do in Redis; then the file that it read according to
 * INFO; then what the manifests surely set; then the value on which all ConfigMaps of the set-up
 * agree. Null means unknown, and must not be taken for the default.
 */
export function nodeTimeoutElsewhere(
  setup: Pick<Setup, 'objects' | 'selector'>,
  configFile: string | null,
): number | null {
  const servers = workloadsOf(setup).flatMap((one) => dataServerOf(setup.objects, one) ?? []);
  const texts = setup.objects
    .filter(({ kind }) => kind === 'ConfigMap')
    .flatMap(({ data }) => Object.values(asMap(data)).map(String));
  return (
    unanimousNumber(servers.flatMap((server) => flagNumbers(server, name))) ??
    numbersIn([configFile ?? ''], name).at(-1) ??
    unanimousNumber(
      servers.flatMap((one) => (isNamed(one, name) && settingValue(one, name)) || []),
    ) ??
    unanimousNumber(texts.flatMap((text) => numbersIn([text], name).slice(isScript(text) ? 0 : -1)))
  );
}
