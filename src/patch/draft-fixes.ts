/** Lets the writers make each fix by itself in a draft, for its place and its snippet. */
import { kustomizeOriginOf } from '../kube/manifest-source.ts';
import { InfrastructureError, UsageError } from '../model/errors.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Plan } from '../model/plan.ts';
import type { Fix } from '../model/verdict/fix.ts';
import type { Redact } from '../redact/redact.ts';
import { summaryOf } from '../remedy/cautions.ts';
import type { Proposal } from '../remedy/remedy.ts';
import type { Where } from '../source/source.ts';
import { openDraft } from './draft.ts';
import { withOwnPathsIn } from './draft-paths.ts';
import { makePatch } from './engine.ts';
import { holds } from './goals/read-goal.ts';
import type { Draft } from './ports.ts';
import { targetsOf } from './snippet/related-objects.ts';
import {
  type FixTask,
  isInForeignChart,
  renderedFix,
  withUntested,
  writtenFix,
} from './written-fix.ts';

export interface Files {
  readonly plan: Plan;
  readonly where: Where;
  readonly signal: AbortSignal;
}

/** One fix for each task; null if the files cannot be copied or rendered. */
export async function draftFixes(
  { plan, where, signal }: Files,
  tasksIn: (objects: readonly KubeObject[]) => readonly FixTask[],
  redact: Redact,
): Promise<readonly Fix[] | null> {
  let draft: Draft | undefined;
  try {
    draft = await openDraft(plan, where, signal);
    const source = await draft.render();
    if (source === null) return null;
    const tasks = tasksIn(source.objects);
    const all = tasks.flatMap(({ proposals }) => proposals);
    const fixes: Fix[] = [];
    for (const task of tasks)
      fixes.push(await fixIn(draft, task, { objects: source.objects, all, redact }));
    return withOwnPathsIn(fixes);
  } catch (error) {
    // A finding stands without its best place, also when the disk has no room for the copy.
    const isOfSystem = error instanceof Error && 'syscall' in error;
    if (isOfSystem || error instanceof UsageError || error instanceof InfrastructureError)
      return null;
    throw error;
  } finally {
    draft?.remove();
  }
}

/** The owner's answer belongs in the same place. As a doubt, a question stops no writer and is still printed. */
function unasked(proposal: Proposal): Proposal {
  const { question, ...correction } = proposal.correction;
  const doubt = [question, correction.doubt].filter(Boolean).join(' ');
  const otherwise = correction.otherwise && { doubt, ...correction.otherwise };
  return { ...proposal, correction: { ...correction, doubt, ...(otherwise && { otherwise }) } };
}

async function fixIn(
  draft: Draft,
  task: FixTask,
  {
    objects,
    all,
    redact,
  }: { objects: readonly KubeObject[]; all: readonly Proposal[]; redact: Redact },
): Promise<Fix> {
  const proposals = task.proposals.map(unasked);
  const { changes, left, source } = await makePatch({
    ...{ draft, redact, proposals, earlier: [] },
    findings: () => new Set(),
    // One value may reach several workloads that have the same mistake.
    followUps: () => all.filter(({ id }) => id === proposals[0]?.id).map(unasked),
  });
  draft.keep(new Map());
  const refused = left.find(({ proposal }) =>
    proposal.correction.goals?.some((goal) => !holds(goal, source)),
  );
  const [first] = changes;
  if (refused || !first) {
    const fix = renderedFix(task, objects, redact);
    const goals = refused?.proposal.correction.goals ?? [];
    return refused &&
      (isInForeignChart(goals, objects) || targetsOf(goals, objects).some(kustomizeOriginOf))
      ? { ...fix, summary: `${fix.summary}. ${refused.reason}` }
      : fix;
  }
  const {
    correction,
    proposals: [asked],
  } = first;
  // The fix's summary describes the first choice, and the files may allow only the next best.
  const summary =
    correction === asked.correction
      ? task.fix.summary
      : summaryOf(correction.title ?? asked.title, correction);
  const written = writtenFix(changes, redact);
  const made = changes.map((one) => ({ ...one.proposals[0], correction: one.correction }));
  const fix = written.snippet
    ? task.fix
    : renderedFix({ ...task, proposals: made }, objects, redact);
  return { ...fix, summary: withUntested(summary, changes), ...written };
}
