import { join } from 'node:path';
import { withConfinedSchemas } from '../kube/helm/schema-references.ts';
import { openDraft } from '../patch/draft.ts';
import { withOwnPaths, withOwnPathsIn } from '../patch/draft-paths.ts';
import type { Draft } from '../patch/ports.ts';
import { redactError } from '../redact/redact.ts';
import { openReportFolder } from '../stored/report-folder.ts';
import { conclude } from './conclude.ts';
import { type FixInput, type FixRequest, readInput } from './input.ts';
import { restartNotes, strategyNotes } from './migrations.ts';
import { Patching } from './patching.ts';
import type { FixResult } from './result.ts';
import type { FixContext } from './runs.ts';
import { objecting } from './trial.ts';
import { generatedNotes, writeChanges } from './user-files.ts';
import type { Verification } from './verify.ts';

const patchFile = 'fix.patch';

/**
 * Patches a private copy of the plan's files, verifies it, and writes the report folder.
 * @throws UsageError for input that `lint` or `run` would refuse, and for a plan without files
 */
export function fix(request: FixRequest, context: FixContext): Promise<FixResult> {
  const work = async (): Promise<FixResult> => {
    const input = await readInput(request, context.signal);
    const draft = await openDraft(input.plan, input.source.where, context.signal);
    try {
      return await fixDraft(request, input, draft, context);
    } finally {
      draft.remove();
    }
  };
  return (request.lintOnly ? withConfinedSchemas(work) : work()).catch((error: unknown) => {
    redactError(error, withOwnPaths);
    throw error;
  });
}

async function fixDraft(
  { lintOnly, write }: FixRequest,
  input: FixInput,
  draft: Draft,
  context: FixContext,
): Promise<FixResult> {
  const { reportDir } = input.plan;
  const folder = openReportFolder(reportDir);
  folder.useReserve();
  const patching = new Patching(input, draft);
  // Loading the code of a run would take much of the time of --lint-only.
  const verification = lintOnly
    ? await patchOnly(patching)
    : await (await import('./verify.ts')).patchAndVerify(input, patching, context);
  const { changes, left, diff } = patching;
  const reviews = [...verification.reviews];
  if (diff) {
    folder.write(patchFile, diff);
    const { objects, chart } = input.source.read;
    const notes = restartNotes(changes, objects, patching.source.objects);
    reviews.push(
      patching.reviewMigrations(),
      { notes },
      { notes: strategyNotes(objects, patching.source.objects, chart?.release.namespace) },
      { notes: generatedNotes(draft.changes()) },
    );
    if (!lintOnly) reviews.push(await patching.reviewOriginals(context.signal));
  }
  const files = draft.changes().map(({ path }) => path);
  const patch = diff ? { path: join(reportDir, patchFile), root: draft.root, files, diff } : null;
  const linted = await patching.lint(context.signal);
  const concluded = conclude({ ...verification, reviews, changes, left, patch, linted });
  context.signal.throwIfAborted();
  const result = withOwnPathsIn(write ? written(concluded, draft) : concluded);
  folder.write('fix.json', `${JSON.stringify(result, null, 2)}\n`);
  return result;
}

async function patchOnly(patching: Patching): Promise<Verification> {
  const reviews = (await patching.extend()) ? [objecting('pass', '--lint-only runs nothing')] : [];
  return { earlier: [], last: null, hasPassed: false, trials: [], reviews };
}

/** Edits the user's files if the result allows it. */
export function written(result: FixResult, draft: Pick<Draft, 'root' | 'changes'>): FixResult {
  const { patch, migrations } = result;
  if (patch === null) return result;
  const refused = (whyNotWritten: string): FixResult => ({
    ...result,
    patch: { ...patch, whyNotWritten },
  });
  if (!patch.isVerified) return refused('the patch is not verified');
  if (migrations.length > 0) return refused('the patch needs a migration');
  const failure = writeChanges(draft.root, draft.changes());
  return failure === null
    ? { ...result, patch: { ...patch, isWritten: true } }
    : { ...refused(failure), verdict: 'error' };
}
