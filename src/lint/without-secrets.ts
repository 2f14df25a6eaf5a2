import type { KubeObject } from '../model/kube/kube-object.ts';
import { carefulPlace, hidingAll } from '../redact/literals.ts';
import { isOwnWord } from '../redact/own-words.ts';
import { secretWords } from '../redact/secret-words.ts';
import type { LintFinding, LintResult } from './result.ts';

/** Hides the words of the Secrets among `objects`, whichever rule quotes one. Ids and places stay. */
export function withoutSecrets<Result extends LintResult>(
  result: Result,
  objects: readonly KubeObject[],
): Result {
  const { findings, suppressed, notes } = result;
  if (findings.length + suppressed.length === 0 && !notes) return result;
  // Rules give the name of a directive in lower case.
  const words = secretWords(objects).flatMap((word) => [word, word.toLowerCase()]);
  const hide = hidingAll(
    words.map((value) => ({ value, place: carefulPlace(value) })),
    isOwnWord,
  );
  const shown = ({ fix: { snippet, ...fix }, ...finding }: LintFinding): LintFinding => ({
    ...finding,
    message: hide(finding.message),
    fix: {
      ...fix,
      summary: hide(fix.summary),
      // A snippet with a mark could not be pasted.
      ...(snippet && hide(snippet.text) === snippet.text && { snippet }),
    },
  });
  return {
    ...result,
    findings: findings.map(shown),
    suppressed: suppressed.map(shown),
    ...(notes && { notes: notes.map(hide) }),
  };
}
