import type { Finding } from '../../model/verdict/finding.ts';

/** Whether two runs failed one check for one cause, and the later run for no further subject. */
export function isSameFailure(old: Finding, now: Finding): boolean {
  const keyOf = ({ id, cause, client, probe }: Finding) => [id, cause?.id, client, probe].join();
  return (
    keyOf(old) === keyOf(now) &&
    (now.subjects ?? []).every(({ name }) => old.subjects?.some((one) => one.name === name))
  );
}
