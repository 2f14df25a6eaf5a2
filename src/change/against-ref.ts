/** The check for the commands and the API, whose base is a folder or a Git revision. */

import { isAbsolute, relative } from 'node:path';
import { withConfinedSchemas } from '../kube/helm/schema-references.ts';
import { UsageError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import { requireSetupToLint } from '../plan/source-fields.ts';
import { pathKind } from '../platform/files.ts';
import { expectFolders } from '../platform/own-checkout.ts';
import { planFrom } from '../source/plan-from.ts';
import { usingReportFolder } from '../stored/folder-claim.ts';
import type { RunsOptions } from '../trials/runs.ts';
import { inBase, requireBase } from './base/base-checkout.ts';
import { resolveBaseDependencies } from './base/base-dependencies.ts';
import { isRevision, openGitBase } from './base/git-base.ts';
import { checkChange, checkPart } from './check-change.ts';
import type { ChangeRequest } from './context.ts';
import type { PartResult } from './make-runs.ts';
import type { ChangeResult } from './result.ts';

type RefRequest = Pick<
  ChangeRequest,
  'base' | 'planPath' | 'source' | 'failOn' | 'jobs' | 'permit' | 'spread'
>;

/** @param running null for the static part alone */
export async function checkAgainstRef(
  given: RefRequest,
  running: RunsOptions | null,
  signal: AbortSignal,
): Promise<ChangeResult> {
  if (running === null) requireSetupToLint(given.planPath, given.source.values);
  const invocation = invocationOf('run', given);
  return withBase(given, signal, async (request, plan, commit) => {
    const check = () => checkChange(request, plan, running && { ...running, invocation }, signal);
    const result = await (running ? check() : withConfinedSchemas(check));
    if (commit === null) return result;
    const lack = result.isCompared
      ? ''
      : '. If the set-up needs a file that Git ignores or filters, check the base out, add that file, and give --base that folder';
    const text = `commit ${commit.slice(0, 12)}, the merge base of ${given.base} and HEAD${lack}`;
    return { ...result, notes: [...result.notes, { level: 'notice', title: 'base', text }] };
  });
}

export function partAgainstRef(given: RefRequest, running: RunsOptions): Promise<PartResult> {
  const options = { ...running, invocation: invocationOf('run', given) };
  const { signal } = running;
  return withBase(given, signal, (request, plan) => checkPart(request, plan, options, signal));
}

export function invocationOf(
  command: 'run' | 'fix',
  { base, planPath, source }: Pick<RefRequest, 'base' | 'planPath' | 'source'>,
): RunsOptions['invocation'] {
  return { planPath, flags: source.values, judge: [command, base] };
}

/** Does `work` while the base's files are in a folder. `commit` is null if a folder was named. */
export async function withBase<Result>(
  given: RefRequest,
  signal: AbortSignal,
  work: (request: ChangeRequest, plan: Plan, commit: string | null) => Promise<Result>,
): Promise<Result> {
  const planPath =
    given.planPath && isAbsolute(given.planPath) ? relative('.', given.planPath) : given.planPath;
  expectFolders(given.source.values.reportDir, given.base);
  const readPlan = () => planFrom(planPath, given.source, 'auto', signal);
  const plan = await readPlan();
  const isFolder = (await pathKind(given.base)) === 'folder';
  if (isFolder && (await isRevision(given.base, signal))) {
    throw new UsageError(
      `--base ${given.base} is both a folder and a revision; write ./${given.base} or ${given.base}~0`,
    );
  }
  if (isFolder) await requireBase('--base', given.base);
  await using checkout = isFolder ? null : await openGitBase(given.base, signal);
  const base = checkout?.folder ?? given.base;
  if (checkout) {
    // The comparison says why a plan of the base cannot be read.
    const { setup } = await inBase(base, readPlan).catch(() => plan);
    for (const { chart, releaseName } of [...(setup.steps ?? []), setup])
      if (chart) await resolveBaseDependencies(chart, base, process.cwd(), signal, releaseName);
  }
  const request: ChangeRequest = {
    ...given,
    planPath,
    base,
    defaultProvider: 'auto',
    failOnInconclusive: true,
  };
  return await usingReportFolder(plan.reportDir, () =>
    work(request, plan, checkout?.commit ?? null),
  );
}
