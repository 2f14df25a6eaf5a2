import { posix } from 'node:path';
import { leavesOf } from '../../kube/helm/values-tree.ts';
import { kustomizationNames } from '../../kube/kustomize/words.ts';
import type { Repository } from './repository.ts';

/**
 * The files and folders that a setting in `file` may name, and those that the kustomizations among
 * them name in turn. The setting is not understood, so each word that is a path counts.
 */
export function namedFiles(repository: Repository, file: string, setting: unknown): string[] {
  const pathsIn = (referrer: string, value: unknown) =>
    leavesOf(value)
      .flatMap(([, leaf]) => (typeof leaf === 'string' ? leaf.split(/[\s="']+/) : []))
      // Argo CD names another source's files by `$NAME/`.
      .map((word) => word.replace(/^\$[\w-]+\//, ''))
      .filter((word) => /^[\w./@+-]{1,255}$/.test(word) && /\w/.test(word))
      .flatMap((word) => [
        repository.inside(posix.dirname(referrer), word),
        repository.fromRoot(word, referrer),
      ])
      .flatMap((path) => (path !== null && path !== '.' && repository.has(path) ? path : []));
  const found = new Set(pathsIn(file, setting));
  for (const path of found) {
    for (const own of kustomizationNames.map((name) => posix.join(path, name))) {
      const fields = repository.has(own) ? repository.declarations(own)[0]?.value : null;
      for (const one of pathsIn(own, fields)) found.add(one);
    }
  }
  return [...found];
}
