import { join } from 'node:path';
import { withConfinedSchemas } from '../kube/helm/schema-references.ts';
import { upgradeFault } from '../model/fault.ts';
import { costsOf } from '../patch/costs.ts';
import { openDraft } from '../patch/draft.ts';
import { withOwnPaths, withOwnPathsIn } from '../patch/draft-paths.ts';
import { migrationEntries, migrationFile, migrationMarkdown } from '../patch/migration/text.ts';
import type { Draft } from '../patch/ports.ts';
import { hideInError, shownIn } from '../platform/outlet.ts';
import { missingConfiguration } from '../source/login/secret-references.ts';
import { usingReportFolder } from '../stored/folder-claim.ts';
import { openReportFolder, type ReportFolder } from '../stored/report-folder.ts';
import type { CommandContext } from '../trials/runs.ts';
import { reviewWithObjection } from '../trials/trial.ts';
import { conclude } from './conclude.ts';
import { type FixInput, type FixRequest, readInput } from './input.ts';
import { Patching } from './patching.ts';
import { disposableQuestions, newClaimQuestions } from './questions.ts';
import type { Save } from './replacement/offer.ts';
import type { FixResult } from './result.ts';
import { restartNotes, reviewComparisons, strategyNotes } from './rollout-notes.ts';
import { generatedNotes, whyBaseStays, writeChanges } from './user-files.ts';
import type { Verification } from './verify.ts';

const [patchFile, cureFile] = ['fix.patch', 'cure.patch'];

/**
 * Patches a private copy of the plan's files, verifies it, and writes the report folder.
 * @throws UsageError for input that `lint` or `run` would refuse, and for a plan without files
 */
export function fix(request: FixRequest, context: CommandContext): Promise<FixResult> {
  const work = async (): Promise<FixResult> => {
    const input = await readInput(request, context.signal);
    if (!request.lintOnly) await refuseWithoutConfiguration(input, context);
    const draft = await openDraft(input.plan, input.source.where, context.signal);
    try {
      return await usingReportFolder(input.plan.reportDir, () =>
        fixDraft(request, input, draft, context),
      );
    } finally {
      draft.remove();
    }
  };
  return (request.lintOnly ? withConfinedSchemas(work) : work()).catch((error: unknown) => {
    hideInError(error, withOwnPaths);
    throw error;
  });
}

/** @throws UsageError for servers that lack a ConfigMap, once a replacement has been tried */
async function refuseWithoutConfiguration(input: FixInput, context: CommandContext): Promise<void> {
  const { plan, source } = input;
  const refusal = missingConfiguration(plan, source.read.objects);
  const old = refusal && (await import('./replacement/offer.ts')).replaceable(input);
  if (!refusal || !old) return;
  const { refusalWithOffer } = await import('./verify.ts');
  // A usage error within the folder would restore it, and so remove the replacement.
  throw await usingReportFolder(plan.reportDir, () =>
    refusalWithOffer(
      refusal,
      input,
      old,
      context,
      savingIn(openReportFolder(plan.reportDir), plan.reportDir),
    ),
  );
}

/** The runs have folders of their own, so this one needs no reserve. */
function savingIn(folder: ReportFolder, reportDir: string): Save {
  folder.useReserve();
  return (name, text) => {
    folder.write(name, text);
    return join(reportDir, name);
  };
}

async function fixDraft(
  { lintOnly, write }: FixRequest,
  input: FixInput,
  draft: Draft,
  context: CommandContext,
): Promise<FixResult> {
  const { reportDir } = input.plan;
  const folder = lintOnly
    ? openReportFolder(reportDir)
    : (await import('../stored/failed-run.ts')).openKeepingFailedRun(context.stateDir, reportDir);
  const saved = savingIn(folder, reportDir);
  const patching = new Patching(input, draft, (line) => context.progress.say(line));
  // Loading the code of a run would take much of the time of --lint-only.
  const verification = lintOnly
    ? await patchOnly(patching)
    : await (await import('./verify.ts')).patchAndVerify(input, patching, context, saved);
  const { changes, left, diff, cure } = patching;
  const reviews = [...verification.reviews];
  const ofRuns = {
    observed: reviews.flatMap(({ risks = [] }) => risks),
    isRolloutTested: verification.trials.some(({ name }) => name === upgradeFault),
  };
  const migration = diff ? patching.migration(ofRuns) : null;
  if (diff) {
    const { objects, chart } = input.source.read;
    reviews.push(reviewComparisons(patching.comparisons()), {
      notes: generatedNotes(draft.changes()),
    });
    // A tested procedure replaces the servers' pods itself.
    const replaced = migration?.isTested ? migration.workloads : [];
    const rest = patching.source.objects;
    reviews.push(
      { notes: restartNotes(changes, objects, rest, replaced) },
      {
        notes: strategyNotes(
          objects,
          rest.filter(({ metadata }) => !replaced.includes(metadata.name)),
          chart?.release.namespace,
        ),
      },
    );
    if (!lintOnly) reviews.push(await patching.reviewOriginals(context.signal));
  }
  const ofClaims = newClaimQuestions(patching);
  if (ofClaims.length > 0) {
    const reason =
      'the patched server may not start on your disks; answer the question about its new claim';
    reviews.push(reviewWithObjection('inconclusive', reason));
  }
  const files = draft.changes().map(({ path }) => path);
  const concluded = conclude({
    ...verification,
    reviews,
    changes,
    left,
    only: input.only,
    ...(input.plan.setup.assumes && { assumes: input.plan.setup.assumes }),
    linted: await patching.lint(context.signal),
    questions: [...disposableQuestions(patching, verification.trials[0]), ...ofClaims],
    patch: diff ? { path: saved(patchFile, diff), root: draft.root, files, diff } : null,
    cureCount: cure?.changes.length ?? 0,
    cure: cure && {
      path: saved(cureFile, cure.diff),
      files: cure.files,
      diff: cure.diff,
      needsMigration: patching.migration(ofRuns, cure) !== null,
      costs: costsOf(patching.servers(cure.source)),
    },
    migrations: migration ? migrationEntries(migration) : [],
    procedure: migration && {
      path: saved(migrationFile, migrationMarkdown(migration)),
      summary: migration.summary,
      isTested: migration.isTested,
    },
  });
  context.signal.throwIfAborted();
  const ended = shownIn(withOwnPathsIn(write ? writeIfAllowed(concluded, draft) : concluded));
  const result = lintOnly ? ended : { ...ended, page: join(reportDir, 'index.html') };
  folder.write('fix.json', `${JSON.stringify(result, null, 2)}\n`);
  if (!lintOnly) (await import('./page.ts')).writeFixPage(reportDir, result);
  return result;
}

async function patchOnly(patching: Patching): Promise<Verification> {
  const reviews = (await patching.extend())
    ? [reviewWithObjection('pass', '--lint-only runs nothing')]
    : [];
  return { earlier: [], last: null, hasPassed: false, trials: [], reviews };
}

/** Edits the user's files if the result allows it. */
export function writeIfAllowed(
  result: FixResult,
  draft: Pick<Draft, 'root' | 'changes'>,
): FixResult {
  const { patch, migrations } = result;
  if (patch === null) return result;
  const refused = (whyNotWritten: string): FixResult => ({
    ...result,
    patch: { ...patch, whyNotWritten },
  });
  if (!patch.isVerified) return refused('the patch is not verified');
  if (migrations.length > 0) return refused('the patch needs a migration');
  const unnamed = whyBaseStays(result);
  if (unnamed !== null) return refused(unnamed);
  const failure = writeChanges(draft.root, draft.changes());
  return failure === null
    ? { ...result, patch: { ...patch, isWritten: true } }
    : { ...refused(failure), verdict: 'error' };
}
