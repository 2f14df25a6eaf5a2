import { posix } from 'node:path';
import { eachOnce, parseManifests } from '../../kube/manifest-text.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { separateSetups } from '../../source/parts/declared-setups.ts';
import { manifestName } from '../../source/render/manifests.ts';
import { templateFile } from '../repository-files.ts';
import type { FoundSetup } from './found.ts';
import { type Repository, unlessInvalid } from './repository.ts';
import { redisIn, redisWord } from './signs.ts';

/** The Redis in files that are applied as they are, folder by folder. */
export function findManifests(repository: Repository, files: readonly string[]): FoundSetup[] {
  const siblings = Map.groupBy(repository.files, (file) => posix.dirname(file));
  return [...Map.groupBy(files, (file) => posix.dirname(file))]
    .filter(([, own]) => own.some((file) => redisWord.test(repository.text(file))))
    .flatMap(([folder, own]) => {
      const all = siblings.get(folder)?.filter((file) => /\.(ya?ml|json)$/i.test(file));
      // A run reads no template of a folder, so those are named one by one.
      const isAll = all?.length === own.length && !own.some((file) => templateFile.test(file));
      return manifestsIn(repository, own, folder !== '.' && isAll);
    });
}

/** Whether a template is a server's manifest as it is, and its output is not beside it. */
export function isPlainTemplate(repository: Repository, file: string): boolean {
  if (!isUnrenderedTemplate(repository, file) || repository.text(file).includes('{{')) return false;
  // Others, such as the sample of a Secret, are not meant to be applied as they are.
  return redisIn(repository.objects(file) ?? []) !== null;
}

export function isUnrenderedTemplate(repository: Repository, file: string): boolean {
  const stem = file.replace(templateFile, '');
  return stem !== file && !['', '.yaml', '.yml'].some((suffix) => repository.has(stem + suffix));
}

/** A folder as a plan names it. Unlike a list of its readable files, a glob covers later ones. */
export function withoutRefusedFiles(repository: Repository, path: string): string {
  const names = refusedFiles(repository, path).map((file) => posix.basename(file));
  return names.length === 0 ? path : `${path}/!(${names.join('|')})`;
}

/** `--only-redis` leaves out a malformed object, unless Redis needs it or the syntax is wrong. */
function refusedFiles(repository: Repository, folder: string): string[] {
  return repository
    .filesBelow(folder)
    .filter((file) => posix.dirname(file) === folder && manifestName.test(file))
    .filter((file) => repository.objects(file) === null)
    .filter((file) => {
      const text = repository.text(file);
      return redisWord.test(text) || !unlessInvalid(() => parseManifests(text, file, 'lenient'));
    });
}

function hasRedis({ objects }: { readonly objects: readonly KubeObject[] }): boolean {
  return redisIn(objects) !== null;
}

/** The folder as a whole if `run` can load it; otherwise its manifests, or each variant alone. */
function manifestsIn(
  repository: Repository,
  files: readonly string[],
  isAll: boolean,
): FoundSetup[] {
  const loaded = files.flatMap((file) => {
    const objects = repository.objects(file);
    return objects === null ? [] : { file, objects };
  });
  const candidate = (paths: readonly string[], objects: readonly KubeObject[]): FoundSetup[] => {
    const redis = redisIn(objects);
    return redis ? [{ kind: 'manifests', paths, inputs: paths, objects, ...redis }] : [];
  };
  const together = unlessInvalid(() => eachOnce(loaded.flatMap(({ objects }) => objects)));
  // Set-ups with the same labels, as in two namespaces, can be told apart only by their files.
  const isAmbiguous = (objects: readonly KubeObject[]) => {
    const setups = redisIn(objects) === null ? [] : separateSetups(objects);
    return setups.some(({ selector, workloads }) => {
      const namespaces = new Set(workloads.flatMap(({ metadata }) => metadata.namespace ?? []));
      return namespaces.size > 1 || (setups.length > 1 && selector === null);
    });
  };
  if (together === null || isAmbiguous(together))
    return loaded.flatMap(({ file, objects }) => candidate([file], objects));
  const folder = posix.dirname(files[0] ?? '.');
  const fitsInGlob = (file: string) => /^[\w./-]+$/.test(file);
  const paths =
    isAll && refusedFiles(repository, folder).every(fitsInGlob)
      ? [folder]
      : loaded
          .filter(({ objects }) => objects.length > 0)
          // The first path gives the candidate its name.
          .toSorted((a, b) => Number(hasRedis(b)) - Number(hasRedis(a)))
          .map(({ file }) => file);
  return candidate(paths, together);
}
