import { statSync } from 'node:fs';
import { join } from 'node:path';
import { canonicalJson } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { isInFiles, isShipped, type Plan } from '../model/plan.ts';
import type { ReportedSettings } from '../model/setting-rules.ts';
import { type Finding, isFailure, isGuess } from '../model/verdict/finding.ts';
import type { PatchReport } from '../model/verdict/fix.ts';
import { exceptOwnWords } from '../redact/own-words.ts';
import type { Redact } from '../redact/redact.ts';
import type { Proposal } from '../remedy/remedy.ts';
import type { BriefFacts } from '../report/brief.ts';
import { factsOfServers } from '../source/server-facts.ts';
import type { Setup } from '../source/setup.ts';
import type { Source, Where } from '../source/source.ts';
import { answersCause, buildPatch, cureId, rulesBehind } from './build.ts';
import { costsOf } from './costs.ts';
import { openDraft } from './draft.ts';
import { randomIn } from './engine.ts';
import { migrationFor } from './migration/procedure.ts';
import type { Comparison } from './migration/risks.ts';
import { serverChanges } from './migration/servers.ts';
import { migrationEntries, migrationFile, migrationMarkdown } from './migration/text.ts';
import type { Draft } from './ports.ts';
import { runProposals } from './run-proposals.ts';
import { withUntested, writtenFix } from './written-fix.ts';

export interface Patch {
  readonly report: PatchReport;
  /** The content of fix.patch. */
  readonly diff: string;
  /** The content of migration.md; null if the patch needs none. */
  readonly migration: string | null;
  /** The patched files. The caller removes it. */
  readonly draft: Draft;
}

type Linting<T> = (
  objects: readonly KubeObject[],
  context: { readonly selector: string | null; readonly mayLoseData?: boolean },
) => T;

/** What a patch needs of lint, which is a layer above. */
export interface PatchLint {
  readonly lintProposals: Linting<readonly Proposal[]>;
  readonly findingKeys: Linting<ReadonlySet<string>>;
  briefFindings(
    objects: readonly KubeObject[],
    selector: string | null,
    hasFaults: boolean,
  ): BriefFacts['lint'];
  comparisons(before: Source, after: Source, selector: string | null): readonly Comparison[];
}

export interface FailedRun {
  readonly plan: Plan;
  readonly setup: Setup;
  readonly where: Where;
  readonly checks: readonly Finding[];
  readonly reported?: readonly ReportedSettings[];
  /** A second run follows, so the patch may try the remedy of a guess. */
  readonly willBeTested?: boolean;
  readonly startedAtMs: number;
  readonly redact: Redact;
}

/** The cure of a failed run's causes and of lint's errors; null when none has a certain correction. */
export async function patchFor(
  run: FailedRun,
  lint: PatchLint,
  signal: AbortSignal,
): Promise<Patch | null> {
  const { plan, setup, where } = run;
  // After steps or an upgrade, the servers that failed are not those of the files.
  if (plan.setup.steps || setup.upgrade || setup.existing || isShipped(plan.setup)) return null;
  if (!isInFiles(plan.setup)) return null;
  const checks = run.checks.filter(isFailure);
  if (checks.length === 0) return null;
  const mayHaveCure =
    checks.some(({ cause, fix }) => cause && (fix?.remedy || cause.id in rulesBehind)) ||
    lint
      .briefFindings(setup.unmapped ?? setup.objects, plan.setup.selector, true)
      .some(({ severity }) => severity === 'error');
  if (!mayHaveCure) return null;
  // The run's own namespace must not get into the user's files.
  const draft = await openDraft(plan, { ...where, namespace: 'default' }, signal);
  let patch: Patch | null = null;
  try {
    patch = await patchIn(draft, { ...run, checks }, lint);
    return patch;
  } finally {
    if (patch === null) draft.remove();
  }
}

async function patchIn(
  draft: Draft,
  { plan, setup, checks, reported, startedAtMs, redact, willBeTested }: FailedRun,
  lint: PatchLint,
): Promise<Patch | null> {
  const original = await draft.render();
  if (original === null) return null;
  const context = { selector: plan.setup.selector, mayLoseData: plan.assert.loss === 'any' };
  // A guess gets no remedy of its own, but a finding of lint may still show the mistake behind it.
  const sure = checks.filter((one) => willBeTested || !isGuess(one));
  const causes = [...new Set(checks.flatMap(({ cause }) => cause?.id ?? []))];
  const causesOf = (one: Proposal): string[] =>
    causes.filter(
      (id) =>
        answersCause(one, id) &&
        checks.some(({ cause }) => cause?.id === id && isFor(one, cause.server)),
    );
  const made = await buildPatch({
    draft,
    causes,
    only: [cureId],
    ofLint: (objects) => lint.lintProposals(objects, context),
    ofRuns: (objects) =>
      runProposals(
        { checks: sure },
        factsOfServers({ objects, selector: setup.selector }, reported),
        plan.assert.outageBudgetMs,
      ),
    findings: (objects) => lint.findingKeys(objects, context),
    redact,
  });
  const { diff, files } = made;
  const isUntested = (file: string) =>
    Math.floor(statSync(join(draft.root, file), { throwIfNoEntry: false })?.ctimeMs ?? 0) >
    startedAtMs;
  if (diff === '' || files.some(isUntested)) return null;
  let cause = '';
  const changes = made.changes.map((change) => {
    const [first] = change.proposals;
    // What lint asks for follows the change that made it necessary.
    const own =
      causesOf(first)[0] ??
      (first.isError ? (change.proposals.flatMap(causesOf)[0] ?? first.id) : undefined);
    cause = own ?? cause;
    const isOwn = own !== undefined && first.correction === change.correction;
    return {
      cause,
      summary: exceptOwnWords(redact)(
        withUntested(change.correction.title ?? first.title, [change]),
      ),
      ...(isOwn && writtenFix([change], redact)),
    };
  });
  const corrected = new Set(made.changes.flatMap(({ proposals }) => proposals.flatMap(causesOf)));
  const unmade = made.left.filter(
    ({ proposal: { correction } }) => correction.goals?.length || correction.question,
  );
  for (const id of unmade.flatMap(({ proposal }) => causesOf(proposal))) corrected.delete(id);
  const isCorrected = ({ cause }: Finding) => cause !== undefined && corrected.has(cause.id);
  // A guess gets no change of its own, but may ask for one that the patch has.
  const isCovered = ({ cause, fix }: Finding) =>
    cause?.confidence === 'guess' &&
    fix?.remedy !== undefined &&
    checks.some(
      (one) => isCorrected(one) && canonicalJson(one.fix?.remedy) === canonicalJson(fix.remedy),
    );
  const left = checks
    .filter((one) => !isCorrected(one) && !isCovered(one))
    .map((one) => ({ check: one.id, ...(one.cause && { cause: one.cause.id }) }));
  const servers = serverChanges(original.objects, made.source.objects, context.selector);
  const migration = migrationFor({
    changes: made.changes,
    servers,
    comparisons: lint.comparisons(original, made.source, context.selector),
    observed: [],
    isRolloutTested: false,
    mayLoseData: plan.assert.loss === 'any',
    before: original,
    after: made.source,
    random: await randomIn(draft),
    redact,
  });
  const costs = costsOf(servers);
  const report = {
    ...{ file: 'fix.patch', files, diff },
    changes: firstOfEach(changes, (one) => `${one.cause} ${one.summary}`),
    notAddressed: firstOfEach(left, (one) => canonicalJson(one)),
    ...(costs.length > 0 && { costs }),
    ...(migration && {
      migrations: migrationEntries(migration),
      procedure: { file: migrationFile, summary: migration.summary, isTested: migration.isTested },
    }),
  };
  return { report, diff, draft, migration: migration && migrationMarkdown(migration) };
}

/** A correction of one container does not answer the crash of another. */
function isFor(
  { workload, container }: Proposal,
  server: NonNullable<Finding['cause']>['server'],
): boolean {
  return !server || !container || (workload === server.workload && container === server.container);
}

function firstOfEach<T>(all: readonly T[], keyOf: (one: T) => string): T[] {
  return [...Map.groupBy(all, keyOf).values()].flatMap((same) => same.slice(0, 1));
}
