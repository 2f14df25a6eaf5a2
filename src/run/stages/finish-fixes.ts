/** Gives the checker's fixes their snippets and places, which take the user's files. */
import type { Evaluation } from '../../checker/evaluate.ts';
import { fixContext } from '../../checker/fixes/fix.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isInFiles, isShipped } from '../../model/plan.ts';
import { isRunRule } from '../../model/setting-rules.ts';
import type { Fix, Fixable } from '../../model/verdict/fix.ts';
import { draftFixes, type Files } from '../../patch/draft-fixes.ts';
import type { Patch } from '../../patch/patch.ts';
import { runProposals } from '../../patch/run-proposals.ts';
import { type FixTask, renderedFix } from '../../patch/written-fix.ts';
import type { Redact } from '../../redact/redact.ts';
import type { Proposal } from '../../remedy/remedy.ts';
import { factsOfServers } from '../../source/server-facts.ts';
import { releasesOf, type Setup } from '../../source/setup.ts';
import { upgradedPlan } from '../../source/upgrade/render-upgrade.ts';
import { objectsAfter } from '../../source/upgrade/rollout.ts';
import { reportedSettings } from '../profile/lint-settings.ts';
import type { RunOptions } from '../run-options.ts';
import type { Judgement } from './3-judge.ts';

interface JudgedRun {
  readonly options: Pick<RunOptions, 'plan' | 'where' | 'signal' | 'lintSettings'>;
  readonly setup: Setup;
  readonly judgement: Pick<Judgement, 'now' | 'evidence'>;
  readonly patch: Pick<Patch, 'report'> | null;
  readonly redact: Redact;
}

interface OpenFix {
  readonly fix: Fix;
  /** The fix is for the new set-up of an upgrade. */
  readonly upgraded: boolean;
  proposalsIn(objects: readonly KubeObject[]): readonly Proposal[];
}

export async function finishFixes(
  run: JudgedRun,
): Promise<Pick<Evaluation, 'findings' | 'warnings'>> {
  const { setup, judgement, patch, redact } = run;
  const { findings, warnings } = judgement.now();
  // Several checks often have one fix, and each search may take runs of Helm.
  const distinct = new Map([...findings, ...warnings].map((one) => [JSON.stringify(one.fix), one]));
  const open = [...distinct.values()].flatMap((one) => openFix(one, run) ?? []);
  const finished = new Map<string, Fix | undefined>();
  for (const [upgraded, group] of Map.groupBy(open, (one) => one.upgraded)) {
    const first = setup.unmapped ?? setup.objects;
    const deployed = upgraded && setup.upgrade ? objectsAfter(first, setup.upgrade) : first;
    const due = group.filter((one) =>
      one.proposalsIn(deployed).some(({ correction }) => correction.goals?.length),
    );
    const tasksIn = (objects: readonly KubeObject[]): FixTask[] =>
      due.map(({ fix, proposalsIn }) => ({ fix, proposals: proposalsIn(objects) }));
    const files = due.length > 0 ? filesOf(run, upgraded) : null;
    const fixes =
      (files && (await draftFixes(files, tasksIn, redact))) ??
      tasksIn(deployed).map((task) => renderedFix(task, deployed, redact));
    for (const [index, { fix }] of due.entries()) finished.set(JSON.stringify(fix), fixes[index]);
  }
  const withFix = <T extends Fixable>(one: T): T => {
    // A cause without a remedy may be patched by the lint rule behind it.
    const { place, snippet } =
      patch?.report.changes.find(({ cause }) => cause === one.cause?.id) ?? {};
    const patched = one.fix && place && { ...one.fix, place, ...(snippet && { snippet }) };
    const fix = finished.get(JSON.stringify(one.fix)) ?? patched ?? one.fix;
    return fix ? { ...one, fix: forOperator(fix, setup) } : one;
  };
  return { findings: findings.map(withFix), warnings: warnings.map(withFix) };
}

/** An operator would undo an edit of its objects, and only it knows the fields of its resource. */
function forOperator(fix: Fix, { owners = new Map() }: Setup): Fix {
  const { summary, place } = fix;
  const isOwned = place
    ? [...owners.values()].includes(place.object)
    : owners.size > 0 && fix.snippet?.language === 'yaml';
  if (!isOwned) return fix;
  return place
    ? {
        summary: `${summary}. The operator makes the pods from ${place.object}`,
        place,
      }
    : { summary };
}

function openFix(
  { id, faultId, fix }: Fixable,
  { options, setup, judgement }: JudgedRun,
): OpenFix | null {
  const { run } = judgement.evidence();
  const reports = reportedSettings(run.events, setup);
  if (fix?.remedy) {
    const fault = run.faults.find((one) => one.id === faultId) ?? null;
    const context = fixContext(run, fault, id === 'topology-formed' ? 0 : undefined);
    const proposalsIn: OpenFix['proposalsIn'] = (objects) =>
      runProposals(
        { checks: [], warnings: [{ id, message: '', evidence: [], fix }] },
        factsOfServers({ objects, selector: setup.selector }, context.upgraded ? [] : reports),
        run.plan.assert.outageBudgetMs,
        context.victimWorkloads,
      );
    return { fix, upgraded: context.upgraded === true, proposalsIn };
  }
  if (!fix || !isRunRule(id)) return null;
  const proposalsIn: OpenFix['proposalsIn'] = (objects) =>
    (options.lintSettings?.(objects, reports) ?? []).flatMap(
      (one) => (one.id === id && one.proposal) || [],
    );
  return { fix, upgraded: false, proposalsIn };
}

/** Null where the set-up is not in files of the user's that can be read again. */
function filesOf(
  { options: { plan, where, signal }, setup }: JudgedRun,
  upgraded: boolean,
): Files | null {
  const own = upgraded ? upgradedPlan(plan, 'default', releasesOf(setup)[0]?.name) : plan;
  if (
    signal.aborted ||
    setup.existing ||
    where.read ||
    !isInFiles(own.setup) ||
    isShipped(own.setup)
  )
    return null;
  // The run's own namespace must not get into the user's files.
  return { plan: own, where: { ...where, namespace: 'default' }, signal };
}
