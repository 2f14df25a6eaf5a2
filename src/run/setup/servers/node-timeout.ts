import type { KubeObject } from '../../../model/kube-object.ts';
import { nodeTimeoutOfCommand, nodeTimeoutOfFile } from '../../../redis/node-timeout-text.ts';
import type { Setup } from '../setup.ts';
import { workloadsOf } from './wanted-pods.ts';

/**
 * The node timeout of a server that does not reveal its settings (CONFIG renamed or denied), ms.
 * Its arguments in the manifests win, as they do in Redis; then the file that it read according to
 * INFO; then the value on which all ConfigMaps of the set-up agree. Null means unknown, and must
 * not be taken for the default.
 */
export function nodeTimeoutElsewhere(
  setup: Pick<Setup, 'objects' | 'selector'>,
  configFile: string | null,
): number | null {
  const commands = workloadsOf(setup).flatMap(commandsOf).join('\n');
  const fromArguments = nodeTimeoutOfCommand(commands);
  if (fromArguments !== null) return fromArguments;
  const fromFile = configFile === null ? null : nodeTimeoutOfFile(configFile);
  if (fromFile !== null) return fromFile;
  const texts = setup.objects
    .filter(({ kind }) => kind === 'ConfigMap')
    .flatMap(({ data }) => Object.values((data ?? {}) as Readonly<Record<string, string>>));
  const found = new Set(
    texts.flatMap((text) => nodeTimeoutOfCommand(text) ?? nodeTimeoutOfFile(text) ?? []),
  );
  const [only] = found;
  return found.size === 1 ? (only ?? null) : null;
}

function commandsOf(object: KubeObject): readonly string[] {
  const spec = object.spec as {
    template?: { spec?: { containers?: readonly { command?: unknown; args?: unknown }[] } };
  };
  return (spec.template?.spec?.containers ?? []).map(({ command, args }) =>
    [command, args]
      .flat()
      .filter((word) => typeof word === 'string')
      .join(' '),
  );
}
