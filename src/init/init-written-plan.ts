/** `init PLAN`: the two workflows for a plan that someone wrote. */

import { isAbsolute, relative, resolve } from 'node:path';
import { isDrill } from '../fault/catalogue.ts';
import { UsageError } from '../model/errors.ts';
import { whyOneRunner } from '../model/provider-traits.ts';
import type { PlanSource } from '../plan/plan-source.ts';
import { ownSource } from '../plan/source-fields.ts';
import { pathKind } from '../platform/files.ts';
import { planFrom, readPlan } from '../source/plan-from.ts';
import { beforeGlob, isInside, requireNoSnapshot, withCheckedPaths } from './given-paths.ts';
import type { InitResult } from './init-text.ts';
import { requireAbsent, writeNew } from './new-files.ts';
import { nightlyInputs } from './nightly-inputs.ts';
import type { Advisers } from './plan/complete-plan.ts';
import { submodulesOf } from './repository-files.ts';
import { isBelow } from './search/candidates.ts';
import { workflowPath } from './workflow-file.ts';
import { needsHelmfile, tryStep, workflowSteps, workflowTexts } from './workflows.ts';

interface Options extends Advisers {
  /** Only permissions, because the workflows get no other flag. */
  readonly flags: PlanSource;
  readonly action: string;
  readonly isDefaultAction: boolean;
  readonly singleJob?: boolean;
}

/**
 * @param root the working directory, where a plan's paths start
 * @throws UsageError, with nothing written, for a plan that `plan` refuses or no workflow can run
 */
export async function initWrittenPlan(
  root: string,
  given: string,
  { flags, action, isDefaultAction, singleJob, checkPlan }: Options,
  signal: AbortSignal,
): Promise<InitResult> {
  const path = relative(root, resolve(root, given));
  if (!isInside(path) || (await pathKind(path)) !== 'file') {
    throw new UsageError(`init: the plan ${given} must be a file in this repository`);
  }
  requireAbsent(root, workflowPath);
  const { values } = await readPlan(path, signal);
  const { render, setupSteps = [] } = values;
  if (values.provider === 'kubeconfig') {
    throw new UsageError(
      `init: ${path} runs on your own cluster, for which these workflows have no credentials; remove its provider`,
    );
  }
  if (ownSource(values) === null) {
    throw new UsageError(
      `init: ${path} names no Redis of yours, so a check would test the tool's own; add setup.manifests, setup.chart or setup.render`,
    );
  }
  const sources = [values, ...setupSteps];
  const absolute = sources
    .flatMap((one) => [one.chart ?? [], one.manifests?.split('\n') ?? [], one.values ?? []].flat())
    .find(isAbsolute);
  if (absolute !== undefined) {
    throw new UsageError(
      `init: ${path} names ${absolute}, which no workflow can read; give the path from the repository's root`,
    );
  }
  const inputs = sources.flatMap((one) => withCheckedPaths(root, one).paths);
  requireNoSnapshot(inputs);
  // The workflow runs the plan on kind.
  const resolved = await planFrom(path, flags, 'kind', signal);
  const checked = await checkPlan(resolved, signal);
  const watched = (render?.watch ?? []).map((one) => relative(root, beforeGlob(one)) || '.');
  const needsSubmodules = (await submodulesOf(root)).some(
    (folder) =>
      [...inputs, ...watched].some((input) => input === folder || isBelow(input, folder)) ||
      watched.some((input) => isBelow(folder, input)),
  );
  const plan = {
    name: 'redis',
    path,
    needsSubmodules,
    nightly: nightlyInputs(resolved, checked.setup.objects),
    needsHelmfile: sources.some((one) => needsHelmfile(root, one)),
    renders: render !== undefined,
    isDrill: isDrill(resolved),
    reportDir: values.reportDir,
    needsOneRunner: whyOneRunner(resolved) !== null,
  };
  const texts = workflowTexts(root, action, [plan], singleJob);
  signal.throwIfAborted();
  writeNew(root, texts);
  const found = `the plan ${path}`;
  const notes = checked.warnings.map((warning) => `warning: ${warning}`);
  return {
    found,
    plans: [{ name: plan.name, path, found, status: 'accepted', problem: null, notes }],
    invalid: [],
    skipped: [],
    unplanned: [],
    written: Object.keys(texts),
    next: [
      tryStep(path, checked.needsKind !== null),
      ...workflowSteps(Object.keys(texts), [plan], isDefaultAction ? action : null, singleJob),
    ],
    otherWays: [],
  };
}
