import type { Finding } from '../../model/verdict/finding.ts';
import { withoutHash } from '../../source/render/kustomize-words.ts';

/** Whether two runs failed one check for one cause, and the later run for no further subject. */
export function isSameFailure(old: Finding, now: Finding): boolean {
  const keyOf = ({ id, cause, client, probe }: Finding) => [id, cause?.id, client, probe].join();
  return (
    keyOf(old) === keyOf(now) &&
    (now.subjects ?? []).every(({ name }) => old.subjects?.some((one) => one.name === name))
  );
}

/** An unknown cause may be a new one, and so may a known one in another object. */
export function isOldDefect(ofBase: readonly Finding[], now: Finding): boolean {
  const objectOf = ({ fix }: Finding): string => withoutHash(fix?.place?.object ?? '');
  return (
    now.cause !== undefined &&
    now.id !== 'topology-formed' &&
    ofBase.some((old) => isSameFailure(old, now) && objectOf(old) === objectOf(now))
  );
}
