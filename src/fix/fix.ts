import { join } from 'node:path';
import { withConfinedSchemas } from '../kube/helm/schema-references.ts';
import { UsageError } from '../model/errors.ts';
import { openDraft } from '../patch/draft.ts';
import { withOwnPathsIn } from '../patch/draft-paths.ts';
import { openReportFolder } from '../stored/report-folder.ts';
import { type FixRequest, readInput } from './input.ts';
import { migrationsOf } from './migrations.ts';
import { Patching } from './patching.ts';
import type { FixResult } from './result.ts';

export async function fix(
  request: FixRequest,
  { signal }: { signal: AbortSignal },
): Promise<FixResult> {
  if (!request.lintOnly) throw new UsageError('fix needs --lint-only');
  return withConfinedSchemas(async () => {
    const input = await readInput(request, signal);
    const draft = await openDraft(input.source.plan, input.source.where, signal);
    try {
      const patching = new Patching(input, draft);
      await patching.extend();
      const { findings, notes = [] } = await patching.lint(signal);
      const { diff, changes } = patching;
      const folder = openReportFolder(input.reportDir);
      folder.useReserve();
      if (diff) folder.write('fix.patch', diff);
      const result: FixResult = {
        verdict: findings.some(({ severity }) => severity === 'error') ? 'fail' : 'pass',
        reasons: diff ? ['--lint-only runs nothing'] : [],
        patch: diff
          ? {
              path: join(input.reportDir, 'fix.patch'),
              root: draft.root,
              files: draft.changes().map(({ path }) => path),
              diff,
              isVerified: false,
              isWritten: false,
            }
          : null,
        migrations: diff ? migrationsOf(changes, patching.lintUpgrade()) : [],
        changes: changes.map(({ proposals, correction, written, sideEffects }) => ({
          title: correction.title ?? proposals[0].title,
          workload: proposals[0].workload,
          findings: proposals.map(({ source, id, reason }) => ({ source, id, message: reason })),
          places: written.map(({ place }) => place),
          sideEffects,
          provedBy: 'lint',
          settings: [],
        })),
        left: findings.map(({ id, message, severity, fix }) => {
          const whyLeft = patching.left.find(({ proposal }) => proposal.reason === message)?.reason;
          return { source: 'lint', id, message, severity, fix, ...(whyLeft && { whyLeft }) };
        }),
        runs: [],
        notes,
      };
      return withOwnPathsIn(result);
    } finally {
      draft.remove();
    }
  });
}
