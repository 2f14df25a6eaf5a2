import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { CauseId } from '../checker/causes/catalogue.ts';
import { canonicalJson } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { isShipped, type Plan } from '../model/plan.ts';
import type { Finding } from '../model/verdict/finding.ts';
import type { PatchReport } from '../model/verdict/fix.ts';
import { standardInput } from '../platform/input-text.ts';
import type { Redact } from '../redact/redact.ts';
import type { Proposal } from '../remedy/remedy.ts';
import { factsOfServers } from '../source/server-facts.ts';
import type { Setup } from '../source/setup.ts';
import type { Where } from '../source/source.ts';
import { openDraft } from './draft.ts';
import { makePatch } from './engine.ts';
import type { Draft } from './ports.ts';
import { runProposals } from './run-proposals.ts';
import { statedMigrations } from './stated-migrations.ts';
import { writtenFix } from './written-fix.ts';

export interface Patch {
  readonly report: PatchReport;
  /** The content of fix.patch. */
  readonly diff: string;
  /** The patched files. The caller removes it. */
  readonly draft: Draft;
}

type Linting<T> = (
  objects: readonly KubeObject[],
  context: { readonly selector: string | null },
) => T;

/** What a patch needs of lint, which is a layer above. */
export interface PatchLint {
  readonly lintProposals: Linting<readonly Proposal[]>;
  readonly findingKeys: Linting<ReadonlySet<string>>;
}

export interface FailedRun {
  readonly plan: Plan;
  readonly setup: Setup;
  readonly where: Where;
  readonly checks: readonly Finding[];
  readonly startedAtMs: number;
  readonly redact: Redact;
}

/** The lint rules that find the exact text behind a cause. */
export const rulesBehind: Readonly<Partial<Record<CauseId, readonly string[]>>> = {
  'container-crashes': [
    'misspelt-directive',
    'script-not-executable',
    'script-has-crlf',
    'nodes-conf-required-at-first-start',
    'comment-after-directive',
    'host-name-not-resolved',
    'server-daemonizes',
    'sentinel-file-read-only',
  ],
  'partial-address-rewrite': ['address-rewrite-wrong'],
  'all-addresses-rewritten': ['address-rewrite-wrong'],
  'placeholder-address': ['address-rewrite-wrong', 'variable-not-expanded'],
  'peers-cannot-reach-announced-address': ['variable-not-expanded'],
  'no-replicas': ['cluster-too-small'],
  'replica-cannot-sync': ['masterauth-missing'],
  'exporter-cannot-connect': ['exporter-without-password'],
  'too-few-servers': ['cluster-too-small'],
  'service-not-updated': ['labeller-misses-pods'],
  'master-restarted-empty': ['persistence-off'],
};

/** The patch for the causes of the failed checks; null when none has a certain correction. */
export async function patchFor(
  run: FailedRun,
  lint: PatchLint,
  signal: AbortSignal,
): Promise<Patch | null> {
  const { plan, setup, where } = run;
  // After steps or an upgrade, the servers that failed are not those of the files.
  if (plan.setup.steps || setup.upgrade || setup.existing || isShipped(plan.setup)) return null;
  if (plan.setup.manifests?.split('\n').includes(standardInput)) return null;
  const checks = run.checks.filter(
    ({ verdict, expectedRed }) => verdict === 'fail' && !expectedRed,
  );
  if (!checks.some(({ cause, fix }) => cause && (fix?.remedy || cause.id in rulesBehind)))
    return null;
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
  { plan, setup, checks, startedAtMs, redact }: FailedRun,
  lint: PatchLint,
): Promise<Patch | null> {
  const objects = (await draft.render())?.objects ?? [];
  const context = { selector: plan.setup.selector };
  const servers = factsOfServers({ objects, selector: setup.selector });
  const ofLint = lint.lintProposals(objects, context);
  const exact = [...new Set(checks.flatMap(({ cause }) => cause?.id ?? []))].flatMap((id) =>
    ofLint
      .filter((one) => rulesBehind[id as CauseId]?.includes(one.id))
      .map((one): Proposal => ({ ...one, source: 'cause', id })),
  );
  const made = await makePatch({
    draft,
    proposals: [...exact, ...runProposals({ checks }, servers, plan.assert.outageBudgetMs)],
    earlier: [],
    findings: (all) => lint.findingKeys(all, context),
    followUps: (all) => lint.lintProposals(all, context),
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
    if (first.source === 'cause') cause = first.id;
    const isOwn = first.source === 'cause' && first.correction === change.correction;
    return {
      cause,
      summary: redact(change.correction.title ?? first.title),
      ...(isOwn && writtenFix(change, redact)),
    };
  });
  const corrected = new Set(made.changes.flatMap(({ proposals }) => proposals.map(({ id }) => id)));
  for (const { proposal } of made.left) corrected.delete(proposal.id);
  const left = checks
    .filter((one) => !one.cause || !corrected.has(one.cause.id))
    .map((one) => ({ check: one.id, ...(one.cause && { cause: one.cause.id }) }));
  const migrations = firstOfEach(statedMigrations(made.changes), ({ reason }) => reason).map(
    ({ reason, steps }) => ({ reason: redact(reason), steps: steps.map((step) => redact(step)) }),
  );
  const report = {
    ...{ file: 'fix.patch', files, diff },
    changes: firstOfEach(changes, (one) => `${one.cause} ${one.summary}`),
    notAddressed: firstOfEach(left, (one) => canonicalJson(one)),
    ...(migrations.length > 0 && { migrations }),
  };
  return { report, diff, draft };
}

function firstOfEach<T>(all: readonly T[], keyOf: (one: T) => string): T[] {
  return [...Map.groupBy(all, keyOf).values()].flatMap((same) => same.slice(0, 1));
}
