/** Builds the filters of a set-up on first use. An error of theirs quotes neither text nor secrets. */
import { InfrastructureError } from '../model/errors.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { type Filter, type FilterOf, filterFailure, learnSecrets } from '../platform/outlet.ts';
import { filterFor, type Redact } from './redact.ts';
import { secretsOf } from './secrets.ts';

/** The outlet's filter. */
export const filterOf: FilterOf = (objects, passwords) => {
  let filter: Filter | null | undefined;
  const guarded =
    (kind: keyof Filter): Redact =>
    (text) => {
      try {
        if (filter === undefined) {
          filter = null; // a build that fails is not repeated for each text
          filter = filterFor(secretsOf(objects, passwords));
        }
        if (filter) return filter[kind](text);
      } catch {}
      throw new InfrastructureError(filterFailure);
    };
  return { own: guarded('own'), foreign: guarded('foreign') };
};

/** For code that decides by one set-up's secrets, or stores evidence. The outlet learns them too. */
export function hiding(objects: readonly KubeObject[], passwords: readonly string[] = []): Redact {
  learnSecrets(objects, passwords);
  return filterOf(objects, passwords).foreign;
}
