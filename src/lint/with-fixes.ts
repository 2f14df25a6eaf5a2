import { kustomizeOriginOf, objectName } from '../kube/manifest-source.ts';
import type { Files } from '../patch/draft-fixes.ts';
import { type FixTask, renderedFix } from '../patch/written-fix.ts';
import { hiding } from '../redact/filter.ts';
import type { Source } from '../source/source.ts';
import { type LintContext, lintObjects } from './findings.ts';
import type { LintFinding, LintResult } from './result.ts';
import { withoutSecrets } from './without-secrets.ts';

/**
 * As `lintObjects`, with each snippet written from its edits, and without the words of Secrets.
 * @param files those of a chart or a kustomization, in which the writers place each shown finding
 */
export async function lintWithFixes(
  { objects, leftOut = [], chart }: Pick<Source, 'objects' | 'leftOut' | 'chart'>,
  context: LintContext,
  files?: Files,
  isShown: (finding: LintFinding) => boolean = () => true,
): Promise<LintResult> {
  const tasks = new Map<LintFinding, FixTask>();
  const result = lintObjects(objects, {
    ...context,
    onFinding: (one, task) => tasks.set(one, task),
  });
  const all = [...objects, ...leftOut, ...(context.previous ?? [])];
  if (tasks.size === 0) return withoutSecrets(result, all);
  const redact = hiding([...objects, ...leftOut], chart?.release.passwords);
  const due = result.findings.filter(isShown).flatMap((one) => tasks.get(one) ?? []);
  const written =
    files && due.length > 0
      ? await (await import('../patch/draft-fixes.ts')).draftFixes(files, () => due, redact)
      : null;
  const built = new Set(objects.filter(kustomizeOriginOf).map(objectName));
  const withFix = (finding: LintFinding): LintFinding => {
    const task = tasks.get(finding);
    if (!task) return finding;
    const fix = written?.[due.indexOf(task)] ?? renderedFix(task, objects, redact);
    // Keep the original object, because findings are told apart by it.
    const { object } = finding.fix.place;
    // A kustomization's finding has the user's line already, and its snippet says where it goes.
    const place = built.has(object) ? finding.fix.place : { ...fix.place, object };
    return { ...finding, fix: { ...fix, place } };
  };
  const [findings, suppressed] = [result.findings.map(withFix), result.suppressed.map(withFix)];
  return withoutSecrets({ ...result, findings, suppressed }, all);
}
