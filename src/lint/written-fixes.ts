import { InfrastructureError, UsageError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import { openDraft } from '../patch/draft.ts';
import { makePatch } from '../patch/engine.ts';
import type { Draft } from '../patch/ports.ts';
import { type WrittenFix, writtenFix } from '../patch/written-fix.ts';
import { redactor } from '../redact/redact.ts';
import { secretsOf } from '../redact/secrets.ts';
import type { Proposal } from '../remedy/remedy.ts';
import type { Source, Where } from '../source/source.ts';

/** Where the writers make each correction by itself, in a chart's or a kustomization's files. */
export async function writtenFixes(
  { plan, where, read }: { readonly plan: Plan; readonly where: Where; readonly read: Source },
  proposals: readonly Proposal[],
  signal: AbortSignal,
): Promise<ReadonlyMap<Proposal, WrittenFix>> {
  const fixes = new Map<Proposal, WrittenFix>();
  const redact = redactor(
    secretsOf([...read.objects, ...(read.leftOut ?? [])], read.chart?.release.passwords ?? []),
  );
  let draft: Draft | undefined;
  try {
    draft = await openDraft(plan, where, signal);
    const input = {
      draft,
      redact,
      earlier: [],
      findings: () => new Set<string>(),
      followUps: () => [],
    };
    for (const proposal of proposals) {
      // The owner's answer to a question belongs in the same place. The summary describes only this correction.
      const { question: _question, otherwise: _otherwise, ...correction } = proposal.correction;
      const { changes } = await makePatch({ ...input, proposals: [{ ...proposal, correction }] });
      const fix =
        changes[0] && writtenFix({ ...changes[0], correction: proposal.correction }, redact);
      if (fix) fixes.set(proposal, fix);
      draft.keep(new Map());
    }
  } catch (error) {
    // A finding stands without its best place, also when the disk has no room for the copy.
    const isOfSystem = error instanceof Error && 'syscall' in error;
    if (!(isOfSystem || error instanceof UsageError || error instanceof InfrastructureError))
      throw error;
  } finally {
    draft?.remove();
  }
  return fixes;
}
