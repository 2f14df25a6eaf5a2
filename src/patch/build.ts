/** Decides which proposals a patch makes, and in which order: the cure, and then the hardening. */
import type { CauseId } from '../checker/causes/catalogue.ts';
import { cachedByObject } from '../model/collections.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Proposal } from '../remedy/remedy.ts';
import { changesPodCount, costQuestion } from './costs.ts';
import { makePatch } from './engine.ts';
import type { MadeChange, PatchInput, PatchResult } from './ports.ts';

/** The lint rules that find the exact text behind a cause. */
export const rulesBehind: Readonly<Partial<Record<CauseId, readonly string[]>>> = {
  'container-crashes': [
    'misspelt-directive',
    'unknown-directive',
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
  'network-policy-blocks-peers': ['policy-parts-servers'],
  'no-replicas': ['cluster-too-small'],
  'replica-cannot-sync': ['masterauth-missing'],
  'sentinel-cannot-reach-master': ['sentinel-without-password'],
  'exporter-cannot-connect': ['exporter-without-password'],
  'too-few-servers': ['cluster-too-small'],
  'service-not-updated': ['labeller-misses-pods'],
  'master-restarted-empty': ['persistence-off'],
};

/** Whether the proposal corrects the mistake behind this cause of a failure. */
export function answersCause(
  { source, id }: Pick<Proposal, 'source' | 'id'>,
  cause: string,
): boolean {
  return source === 'cause' ? id === cause : (rulesBehind[cause as CauseId] ?? []).includes(id);
}

/** Writes corrections for the objects as they are by now. */
export type Proposer = (objects: readonly KubeObject[]) => readonly Proposal[];

/** In `only`, this id selects every change that fixes a failed check or a lint error. */
export const cureId = 'cure';

export interface BuildInput extends Omit<PatchInput, 'proposals' | 'earlier' | 'followUps'> {
  readonly ofLint: Proposer;
  readonly ofRuns: Proposer;
  /** The causes of the failed checks. */
  readonly causes: readonly string[];
  /** The ids of the rules, causes and warnings to patch; null for all. */
  readonly only: readonly string[] | null;
}

export interface BuiltPatch extends PatchResult {
  /** The patch before any hardening; null if there was no such state, or nothing to cure. */
  readonly cure: PatchResult | null;
}

/** A correction can enable another. The limit stops two corrections undoing each other for ever. */
const maxPasses = 5;

/** Begins with the user's own files each time, so that every change fits the final number of pods. */
export async function buildPatch(given: BuildInput): Promise<BuiltPatch> {
  const input = {
    ...given,
    // Each correction starts from the previous correction's rendering.
    findings: cachedByObject(given.findings),
    ofLint: cachedByObject(given.ofLint),
  };
  const { draft, ofLint, ofRuns, causes, only } = input;
  const causesOf = (one: Proposal): string[] => causes.filter((id) => answersCause(one, id));
  const isCure = (one: Proposal): boolean => one.isError === true || causesOf(one).length > 0;
  const isNamed = (one: Proposal): boolean =>
    [one.id, ...causesOf(one), ...(isCure(one) ? [cureId] : [])].some((id) => only?.includes(id));
  const withQuestion = (one: Proposal, mayCost: boolean): Proposal => {
    const { correction } = one;
    const cost = mayCost || isCure(one) || isNamed(one) ? undefined : costQuestion(correction);
    const question =
      correction.question ??
      (causesOf(one).length > 0 ? undefined : correction.doubt) ??
      (cost && `${cost} If so, name ${one.id} in --only`);
    return question ? { ...one, correction: { ...correction, question } } : one;
  };

  draft.keep(new Map());
  let patch = await makePatch({ ...input, proposals: [], earlier: [], followUps: ofLint });
  const findings = withoutDoubted(input, patch.source.objects);
  /** @param mayCost whether a change that another one needs may ask more of the cluster */
  const extend = async (isDue: (one: Proposal) => boolean, mayCost: boolean): Promise<void> => {
    for (let pass = 0; pass < maxPasses; pass++) {
      const { source, changes } = patch;
      // Lint's proposals come first, because they know the exact text.
      const proposals = [
        ...ofLint(source.objects),
        ...ofRuns(source.objects).filter((one) => !isMade(one, changes)),
      ].filter((one) => isDue(one) && (only === null || isNamed(one)));
      const made = await makePatch({
        ...input,
        proposals: proposals.map((one) => withQuestion(one, false)),
        earlier: changes.map(withoutMonitorLine),
        findings,
        followUps: (objects) => ofLint(objects).map((one) => withQuestion(one, mayCost)),
      });
      patch = { ...made, changes: [...changes, ...made.changes] };
      if (made.changes.length === 0) break;
    }
  };

  await extend((one) => isCure(one) && changesPodCount(one.correction), true);
  const curedCount = patch.changes.length;
  await extend((one) => !isCure(one) && changesPodCount(one.correction), false);
  const isHardened = patch.changes.length > curedCount;
  await extend(isCure, true);
  const { left: uncured } = patch;
  const cure = isHardened || patch.changes.length === 0 ? null : patch;
  // A StatefulSet ends other findings of its Deployment, whose corrections would stand in its way.
  await extend((one) => !isCure(one) && changesKind(one), false);
  await extend((one) => !isCure(one), false);
  // The owner is asked also where `only` leaves a finding out, because a change may have brought it.
  const doubted = ofLint(patch.source.objects).flatMap((proposal) => {
    const { doubt, question = doubt } = proposal.correction;
    return doubt && question ? { proposal, reason: question } : [];
  });
  return { ...patch, left: [...uncured, ...patch.left, ...doubted], cure };
}

function changesKind({ correction: { goals = [] } }: Proposal): boolean {
  return goals.some(({ kind }) => kind === 'stateful-set');
}

/** A run's finding does not go with its correction, and a remedy that doubles a value would go on. */
function isMade(
  { source, id, workload, title }: Proposal,
  changes: readonly MadeChange[],
): boolean {
  return changes
    .flatMap(({ proposals }) => proposals)
    .some(
      (one) =>
        one.source === source && one.id === id && one.workload === workload && one.title === title,
    );
}

/** The host and the quorum share that line, and a later proposal keeps the word that it is not about. */
function withoutMonitorLine(change: MadeChange): MadeChange {
  const goals = (change.correction.goals ?? []).filter(
    (goal) => goal.kind !== 'setting' || goal.name !== 'sentinel monitor',
  );
  return { ...change, correction: { ...change.correction, goals } };
}

/** A change may bring a finding that only the owner or a run can decide, as a claim does for user ids. */
function withoutDoubted(
  { findings, ofLint }: BuildInput,
  original: readonly KubeObject[],
): PatchInput['findings'] {
  const known = findings(original);
  return (objects) => {
    const isDoubted = (key: string): boolean =>
      ofLint(objects).some(({ id, correction }) => correction.doubt && key.split(' ')[0] === id);
    return new Set([...findings(objects)].filter((key) => known.has(key) || !isDoubted(key)));
  };
}
