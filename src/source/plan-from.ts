/** Turns a command's inputs into a plan. */
import { randomInt } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { findFault, isDrill } from '../fault/catalogue.ts';
import { UsageError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import { parsePlan } from '../plan/parse.ts';
import type { PlanSource } from '../plan/plan-source.ts';
import { emptySource } from '../plan/plan-source.ts';
import { resolvePlan } from '../plan/resolve.ts';
import { inputLabel, readInputText } from '../platform/input-text.ts';
import { commandPaths, expectFolders } from '../platform/own-checkout.ts';
import { guardPath, guardSettings } from './render/outside-references.ts';

/**
 * Combines the plan file with flags or inputs into one plan.
 * @throws UsageError with its position in the file
 */
export async function planFrom(
  planPath: string | null,
  flags: PlanSource,
  provider: 'auto' | 'kind',
  signal?: AbortSignal,
): Promise<Plan> {
  expectFolders(flags.values.reportDir);
  const file = planPath === null ? null : await readPlan(planPath, signal);
  const plan = resolvePlan(file, flags, {
    seed: randomInt(2 ** 32),
    provider,
    traits: {
      aims: (fault) => findFault(fault).aims ?? 'master',
      overlaps: (fault) => findFault(fault).overlaps,
      racesElection: (fault) => findFault(fault).racesElection === true,
      dosing: (fault) => findFault(fault).dosing,
      isDrill,
    },
  });
  await guardSettings({ ...flags.values, reportDir: plan.reportDir }, null, signal);
  return plan;
}

/** @throws UsageError for a folder, and for a file that is no plan */
export async function readPlan(path: string, signal?: AbortSignal): Promise<PlanSource> {
  if ((await stat(path).catch(() => null))?.isDirectory()) {
    throw new UsageError(
      `cannot read the plan ${path}: it is a folder; use --manifests for manifests, or --chart for a chart`,
    );
  }
  commandPaths.plans.add(resolve(path));
  await guardPath(path, signal);
  const plan = parsePlan(await readInputText(path, 'the plan', signal), inputLabel(path));
  expectFolders(plan.values.reportDir);
  await guardSettings(plan.values, path, signal);
  return plan;
}

/** The plan that only installs this one's set-up, with no load and no fault. */
export async function installOnly({ probes: _, ...plan }: Plan): Promise<Plan> {
  const values = { assertOnly: true };
  const { faults, load } = await planFrom(null, { ...emptySource, values }, 'kind');
  const { mustFail: _expected, ...assert } = plan.assert;
  return { ...plan, faults, load, assert, keep: 'never' };
}
