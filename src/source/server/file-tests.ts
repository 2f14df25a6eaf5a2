/** Decides from the mounts whether a container has a file. */
import { posix } from 'node:path';
import { type Container, mountAt } from '../../kube/resolved/pod.ts';
import { asList, asMap, fieldAt } from '../../model/json-value.ts';
import { imageLacks } from './images.ts';
import { computed, type ShellCommand } from './shell.ts';

type Command = Pick<ShellCommand, 'words' | 'output'>;

/** The result of `[ -f PATH ]` and its like; null for another command, and where only a run tells. */
export function fileTest(
  container: Container,
  words: readonly string[],
  before: readonly Command[],
): boolean | null {
  const [, not, flag, path] =
    /^(?:\[\[?|test) (! )?-([defrs]) (\/[\w./-]+)(?: \]\]?)?$/.exec(words.join(' ')) ?? [];
  if (path === undefined) return null;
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
  const mounts = asList(container.spec.volumeMounts).map((one) =>
    posix.resolve('/', String(asMap(one).mountPath)),
  );
  if ([...files, ...mounts].some((one) => `${one}/`.startsWith(`${path}/`))) return false;
  const mount = mountAt(container, path);
  // A ConfigMap is read-only, and the manifests show all of its keys or none.
  if (mount)
    return (
      mount.source === 'configMap' &&
      files.some((one) => mountAt(container, one)?.name === mount.name)
    );
  if (mayBeInjected(container)) return false;
  const mayWrite = ({ words: [program = '', ...operands], output }: Command): boolean => {
    const writesOperands = !/^(\[\[?|test|echo|printf|cat)$/.test(program);
    return [output ?? '', ...(writesOperands ? operands : [])].some(
      (word) =>
        word.startsWith(computed) ||
        (!/\s/.test(word) &&
          (word.includes(path) ||
            (word.length > 1 && path.startsWith(word.split(computed)[0] ?? '')))) ||
        word === posix.basename(path),
    );
  };
  return imageLacks(container, path) && !before.some(mayWrite);
}

/** Whether the pod asks a webhook, such as Vault's, which may add volumes and variables. */
export function mayBeInjected({ podOrigin: { object, path } }: Container): boolean {
  const annotations = asMap(fieldAt(object, [...path.slice(0, -1), 'metadata', 'annotations']));
  return Object.keys(annotations).some((key) => /inject|vault/.test(key));
}
