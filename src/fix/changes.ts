/** Reviews the evidence that each change works. */
import type { Finding } from '../model/verdict/finding.ts';
import { answersCause } from '../patch/build.ts';
import { changedWorkloads } from '../patch/migration/risks.ts';
import type { LeftProposal, MadeChange } from '../patch/ports.ts';
import { untestedOverlaysOf } from '../patch/written-fix.ts';
import type { Proposal } from '../remedy/remedy.ts';
import { failuresOf, type Objection, type Review, type Trial } from '../trials/trial.ts';
import type { FixChange } from './result.ts';
import { confirmSetting, settingGoals } from './settings.ts';

/** Whether the change was made for a cause that fits this failure. */
export function addresses({ proposals }: MadeChange, { cause }: Finding): boolean {
  const fitting = cause ? [cause, ...(cause.alternatives ?? [])] : [];
  return fitting.some(({ id }) => proposals.some((one) => answersCause(one, id)));
}

export interface ChangeEvidence {
  readonly left: readonly LeftProposal[];
  /** The runs with less of the patch, or none of it. */
  readonly earlier: readonly Trial[];
  /** The run with the whole patch. */
  readonly last: Trial | null;
  /** The `last` run passed, and resolves the failures of the `earlier` runs. */
  readonly hasPassed: boolean;
}

export function reviewChange(
  made: MadeChange,
  { left, earlier, last, hasPassed }: ChangeEvidence,
): Review & { readonly change: Omit<FixChange, 'isCure'> } {
  const { proposals, correction, written, sideEffects } = made;
  const [{ workload }] = proposals;
  const others = changedWorkloads(made).slice(1);
  const untestedOverlays = untestedOverlaysOf([made]);
  const title = correction.title ?? proposals[0].title;
  const settings = last ? settingGoals(made).map((goal) => confirmSetting(goal, last.servers)) : [];
  const stays = ({ source, id, workload: own }: Proposal): boolean =>
    source === 'lint'
      ? left.some(
          ({ proposal: one }) => one.source === source && one.id === id && one.workload === own,
        )
      : (last?.report.warnings ?? []).some(
          (one) =>
            one.id === id &&
            (one.fix?.remedy?.servers.some((server) => server.workload === own) ?? true),
        );
  const ends = (source: Proposal['source']): boolean =>
    proposals.some((one) => one.source === source && !stays(one));
  const meant = earlier.flatMap(failuresOf).filter((one) => addresses(made, one));
  // Another check may still fail, whereas a check that did not run shows nothing.
  const passesNow = ({ id }: Finding): boolean => {
    const own = last?.report.checks.filter((one) => one.id === id) ?? [];
    return (
      last?.report.verdict === 'fail' &&
      own.length > 0 &&
      own.every(({ verdict }) => verdict === 'pass')
    );
  };
  const hasCured = meant.some((one) => hasPassed || passesNow(one));
  // A warning also goes when its setting can no longer be read.
  const endsWarning =
    hasPassed && ends('warning') && settings.every(({ state }) => state === 'confirmed');
  const proof = hasCured || endsWarning ? 'run' : ends('lint') ? 'lint' : 'nothing';
  const provedBy = settings.some(({ state }) => state === 'different') ? 'nothing' : proof;
  const objections = settings.flatMap(({ name, state, evidence, isUnlisted }): Objection[] => {
    if (state === 'different')
      return [{ verdict: 'fail', reason: `the new ${name} is not in force: ${evidence}` }];
    if (state === 'confirmed' || (isUnlisted && hasCured)) return [];
    return [{ verdict: 'pass', reason: `${name} is unconfirmed: ${evidence}` }];
  });
  if (provedBy === 'nothing' && objections.length === 0)
    objections.push({
      verdict: 'pass',
      reason: `nothing shows that this change of ${workload} helps: ${title}`,
    });
  return {
    objections: hasPassed ? objections : objections.filter(({ verdict }) => verdict === 'fail'),
    change: {
      title,
      workload,
      findings: proposals.map(({ source, id, reason }) => ({ source, id, message: reason })),
      places: written.map(({ place }) => place),
      sideEffects: [...others.map((other) => `changes ${other} in the same way`), ...sideEffects],
      ...(untestedOverlays.length > 0 && { untestedOverlays }),
      provedBy,
      settings: settings.map(({ isUnlisted: _, ...setting }) => setting),
    },
  };
}
