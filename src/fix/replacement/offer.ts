/** Verifies a replacement by a run, and only then writes it into the report folder. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { routeText, triedClients } from '../../checker/applications/routes.ts';
import { needsNewClaims } from '../../kube/hardened.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { shippedText } from '../../kube/shipped.ts';
import { stateOf } from '../../model/application/routes.ts';
import { UsageError } from '../../model/errors.ts';
import { hasChart, type Plan } from '../../model/plan.ts';
import { draftFolderPrefix } from '../../patch/draft-paths.ts';
import { migrationFor } from '../../patch/migration/procedure.ts';
import { serverChanges } from '../../patch/migration/servers.ts';
import { migrationMarkdown } from '../../patch/migration/text.ts';
import { emptySource } from '../../plan/plan-source.ts';
import { newMarkedFolder } from '../../platform/private-folder.ts';
import { hiding } from '../../redact/filter.ts';
import { planFrom } from '../../source/plan-from.ts';
import { allObjects } from '../../source/select/left-out.ts';
import { readEvents } from '../../stored/stored-evidence.ts';
import {
  failuresOf,
  type RunPlan,
  requirePass,
  type Trial,
  withoutFindings,
  worstOf,
} from '../../trials/trial.ts';
import type { FixInput } from '../input.ts';
import type { FixReplacement } from '../result.ts';
import { type Design, designReplacement, replacementFile } from './design.ts';
import { type OldSetup, readOldSetup } from './old-setup.ts';

export const replacementRun = 'replacement';
const migrationFile = 'replacement-migration.md';

/** Writes a file into the report folder, and returns its path. */
export type Save = (name: string, text: string) => string;

/** The replacement, or a note that says why none is offered. */
export type Offer = FixReplacement | string;

/** Null for a chart, for a plan with steps, and for a kind of set-up that has no hardened file. */
export function replaceable({ plan: { setup }, source }: FixInput): OldSetup | null {
  return hasChart(setup) || setup.steps ? null : readOldSetup(source.read, setup.selector);
}

export async function offerReplacement(
  input: FixInput,
  old: OldSetup,
  run: RunPlan,
  save: Save,
): Promise<Offer> {
  const refused = (why: string): string =>
    `the hardened set-up is not offered as a replacement, because ${why}`;
  const attempt = async (): Promise<{ design: Design; trial: Trial }> => {
    const redact = hiding(allObjects(input.source.read));
    const design = designReplacement(old, await shippedText(`${old.kind}-hardened`), redact);
    return { design, trial: await tryDesign(design, input.plan, run) };
  };
  const tried = await attempt().catch((error: unknown) => {
    if (error instanceof UsageError) return error;
    throw error;
  });
  if (tried instanceof UsageError) return refused(`a run refuses it: ${tried.message}`);
  const { design, trial } = tried;
  // A client that has to change is no defect of the file.
  const ofClients = failuresOf(trial).filter(({ id }) => id === 'routes-kept');
  const objection = worstOf(requirePass(withoutFindings(trial, ofClients)));
  if (objection) return refused(`${objection.reason}; see ${trial.reportDir}`);
  return {
    path: save(replacementFile, design.text),
    migration: save(migrationFile, migrationText(input, design.cautions)),
    cautions: design.cautions,
    reportDir: trial.reportDir,
    replaces: design.replaced.map(objectName),
    dropped: design.dropped,
    clients: [
      ...design.clients,
      ...clientsToChange(trial),
      ...ofClients.map(({ observed }) => observed),
    ],
    notes: design.notes,
  };
}

/** The default faults, with the plan's load and limits. The other objects may hold secrets. */
async function tryDesign(
  { text, rest, selector }: Design,
  plan: Plan,
  run: RunPlan,
): Promise<Trial> {
  const folder = newMarkedFolder(draftFolderPrefix());
  try {
    const files = Object.entries({
      [replacementFile]: text,
      'your-other-objects.yaml': rest.map((one) => JSON.stringify(one)).join('\n---\n'),
    }).flatMap(([name, content]) => {
      if (content === '') return [];
      const path = join(folder, resolve(plan.reportDir, name));
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content);
      return path;
    });
    const values = { manifests: files.join('\n'), onlyRedis: true, selector };
    const { setup, faults } = await planFrom(null, { ...emptySource, values }, 'auto');
    const { images, include, exclude, dropFields } = plan.setup;
    const own = {
      ...setup,
      images,
      ...(include && { include }),
      // The design may have replaced an excluded workload.
      ...(exclude && { exclude, mayLackExcluded: true }),
      ...(dropFields && { dropFields }),
    };
    const head = { name: replacementRun, purpose: 'the hardened set-up under your names' };
    return await run(head, { ...plan, setup: own, faults });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The routes that did not reach the master before the first fault. */
function clientsToChange({ reportDir }: Trial): readonly string[] {
  return (triedClients(readEvents(reportDir)) ?? []).flatMap(({ workload, routes, isTool }) =>
    routes.flatMap((route) => {
      const state = stateOf(route);
      if (!route.counts || state === 'writes' || route.outcome === 'elsewhere') return [];
      if (state === 'reads' && isTool) return [];
      return `${routeText(workload, route)}${state === 'unknown' ? ' (not judged)' : ''}`;
    }),
  );
}

/** The steps that exist for any change without a tested procedure: they take a copy. */
function migrationText({ source: { read }, plan }: FixInput, cautions: readonly string[]): string {
  const reason = needsNewClaims;
  const always =
    'Applying the file turns your Services to servers that start empty, and the API server refuses it while an old StatefulSet has the same name. So stop the writers and take the copy before you remove the old workloads, and keep their claims. Where volumes are made by hand, each new claim needs a new one';
  const trap = [...cautions, always].join('. ');
  const migration = migrationFor({
    ...{ changes: [], comparisons: [], isRolloutTested: false, mayLoseData: true },
    servers: serverChanges(read.objects, read.objects, plan.setup.selector),
    observed: [{ kind: 'other', reason, trap, workloads: [] }],
    before: read,
    after: read,
    random: new Set(),
    redact: hiding(allObjects(read)),
  });
  if (!migration) throw new Error('a risk always yields a migration');
  // The last step looks for a patch's values in the live objects.
  return migrationMarkdown({ ...migration, steps: migration.steps.slice(0, -1) }, replacementFile);
}
