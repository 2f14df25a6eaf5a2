/** Builds the filters of a set-up on first use. An error of theirs quotes neither text nor secrets. */
import { InfrastructureError } from '../model/errors.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { valuesByPattern } from '../model/text/secret-patterns.ts';
import { type FilterOf, filterFailure, learnSecrets } from '../platform/outlet.ts';
import { type Redact, redactor } from './redact.ts';
import { secretsOf } from './secrets.ts';

function lazily(objects: readonly KubeObject[], passwords: readonly string[]): Redact {
  let redact: Redact | null | undefined;
  return (text) => {
    try {
      if (redact === undefined) {
        redact = null; // a build that fails is not repeated for each text
        const built = redactor(secretsOf(objects, passwords));
        built(''); // V8 compiles an expression on its first use
        redact = built;
      }
      if (redact) return redact(text);
    } catch {}
    throw new InfrastructureError(filterFailure);
  };
}

const byPosition = lazily([], []);

/** The outlet's filter. */
export const filterOf: FilterOf = (objects, passwords) => {
  const foreign = lazily(objects, passwords);
  const own: Redact = (text) => {
    const hidden = foreign(text);
    const hasNoKnownValue =
      hidden === text ||
      (hidden === byPosition(text) && valuesByPattern(text).every((one) => foreign(one) === one));
    return hasNoKnownValue ? text : hidden;
  };
  return { own, foreign };
};

/** For code that decides by one set-up's secrets, or stores evidence. The outlet learns them too. */
export function hiding(objects: readonly KubeObject[], passwords: readonly string[] = []): Redact {
  learnSecrets(objects, passwords);
  return lazily(objects, passwords);
}
