/** Decides from the mounts and the image whether a container has a file. */

import { posix } from 'node:path';
import { asMap, fieldAt } from '../model/json-value.ts';
import { computed, type ShellCommand } from '../model/text/shell.ts';
import { isPlainImage } from './original-image.ts';
import { mountAt } from './resolved/mounts.ts';
import type { Container } from './resolved/pod.ts';

type Command = Pick<ShellCommand, 'words' | 'output'>;

/** The result of `[ -f PATH ]` and its like; null for another command, and where only a run tells. */
export function fileTest(
  container: Container,
  words: readonly string[],
  before: readonly Command[],
  left: readonly string[],
): boolean | null {
  const [, not, flag, path] =
    /^(?:\[\[?|test) (! )?-([defrs]) (\/[\w./-]+)(?: \]\]?)?$/.exec(words.join(' ')) ?? [];
  if (path === undefined) return null;
  if (left.includes(path)) return mayChange(before, path) ? null : (flag !== 'd') === !not;
  const file = container.files.get(path);
  const isFolder = [...container.files.keys()].some((one) => one.startsWith(posix.join(path, '/')));
  if (flag === 'd' ? isFolder : file && (flag !== 's' || file.text !== '')) return !not;
  return isAbsent(container, path, before) ? Boolean(not) : null;
}

/** Whether nothing provides a path: no volume, no command in `before`, and not the image. */
export function isAbsent(container: Container, given: string, before: readonly Command[]): boolean {
  if (!/^\/[\w./-]+$/.test(given)) return false;
  const path = posix.resolve(given);
  const files = [...container.files.keys()];
  const mounts = container.mounts.map((mount) => mount.path);
  if ([...files, ...mounts].some((one) => `${one}/`.startsWith(`${path}/`))) return false;
  const mount = mountAt(container, path);
  // A ConfigMap is read-only, and the manifests show all of its keys or none.
  if (mount)
    return (
      mount.source === 'configMap' &&
      files.some((one) => mountAt(container, one)?.name === mount.name)
    );
  return !mayBeInjected(container) && imageLacks(container, path) && !mayChange(before, path);
}

/** Whether one of the commands may write or remove a path. */
function mayChange(commands: readonly Command[], path: string): boolean {
  return commands.some(({ words: [program = '', ...operands], output }) => {
    const writesOperands = !/^(\[\[?|test|echo|printf|cat)$/.test(program);
    return [output ?? '', ...(writesOperands ? operands : [])].some(
      (word) =>
        word.startsWith(computed) ||
        (!/\s/.test(word) &&
          (word.includes(path) ||
            (word.length > 1 && path.startsWith(word.split(computed)[0] ?? '')))) ||
        word === posix.basename(path),
    );
  });
}

/** Whether the pod asks a webhook, such as Vault's, which may add volumes and variables. */
export function mayBeInjected({ podOrigin: { object, path } }: Container): boolean {
  const annotations = asMap(fieldAt(object, [...path.slice(0, -1), 'metadata', 'annotations']));
  return Object.keys(annotations).some((key) => /inject|vault/.test(key));
}

const systemFolder =
  /^\/(s?bin|boot|data|dev|etc|home|lib\w*|media|mnt|opt|proc|root|run|srv|sys|tmp|usr|var|\.\w+)(\/|$)/;

/** The official images have the usual folders of Linux, and no configuration for the server. */
function imageLacks({ spec }: Container, path: string): boolean {
  return (
    isPlainImage(String(spec.image)) &&
    // /var/run links to /run, so a mount may be under either name.
    !/^(\/var)?\/run\//.test(path) &&
    (!systemFolder.test(path) || /(redis|valkey|sentinel).*\.(conf|acl)$/.test(path))
  );
}
