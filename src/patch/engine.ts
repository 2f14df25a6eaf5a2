/** Turns proposals into changes of a draft. Writers only guess; what the files then render decides. */

import { isAbsolute, relative } from 'node:path';
import { objectName } from '../kube/manifest-source.ts';
import { UsageError } from '../model/errors.ts';
import type { Place } from '../model/verdict/fix.ts';
import type { Goal } from '../remedy/goal.ts';
import type { Correction, Proposal } from '../remedy/remedy.ts';
import type { Source } from '../source/source.ts';
import { alignment } from './alignment.ts';
import { impactOf, type Purpose, patchableGoals, sharingQuestion } from './bystanders.ts';
import { diffOf } from './diff.ts';
import { applyEdits } from './edits.ts';
import { holds, readGoal } from './goals/read-goal.ts';
import { whyNoCandidate } from './no-candidate.ts';
import type {
  Draft,
  FileChange,
  LeftProposal,
  MadeChange,
  PatchInput,
  PatchResult,
  Texts,
  Writer,
} from './ports.ts';
import { reachOf } from './reach.ts';
import { newlyRepeatedKey } from './repeated-keys.ts';
import { randomFields, sideEffectsOf } from './side-effects.ts';
import { kustomizeWriter } from './writers/kustomize.ts';
import { manifestWriter } from './writers/manifests.ts';
import { parentChartWriter } from './writers/parent-chart.ts';
import { templateWriter } from './writers/template/template.ts';
import { valuesWriter } from './writers/values/values.ts';

const allWriters: readonly Writer[] = [
  manifestWriter,
  kustomizeWriter,
  valuesWriter,
  templateWriter,
  parentChartWriter,
];
const maxFollowUpDepth = 2;
const maxNamedEffects = 4;

/** Why a correction was not made. */
type Refusal = string;

/** Makes each proposal's correction in the draft, wholly or not at all. */
export async function makePatch(
  input: PatchInput,
  writers: readonly Writer[] = allWriters,
): Promise<PatchResult> {
  const { draft, redact } = input;
  const changes: MadeChange[] = [];
  const left: LeftProposal[] = [];
  const refused = new Set<Proposal>();
  const first = await rendered(draft);
  /** What the draft rendered after each of `changes`. */
  const stages: Source[] = [];
  for (const proposal of input.proposals) {
    input.onProposal?.(proposal);
    const { goals = [], question, caveat } = proposal.correction;
    const isMetIn = (source: Source) => goals.every((goal) => holds(goal, source));
    if (question !== undefined || goals.length === 0) {
      left.push({ proposal, reason: question ?? caveat ?? 'It has no mechanical correction' });
    } else if (isMetIn(stages.at(-1) ?? first)) {
      const index = isMetIn(first) ? -1 : stages.findIndex(isMetIn);
      const change = changes[index];
      if (change) changes[index] = alsoFor(change, proposal);
      else left.push({ proposal, reason: 'The files have this correction already' });
    } else if (lacksNamedScript(proposal, input.proposals, refused)) {
      left.push({ proposal, reason: 'The script that the cause names cannot be patched' });
    } else {
      const made = await correct(
        { ...input, writers, earlier: [...input.earlier, ...changes] },
        proposal,
        0,
      );
      if (typeof made === 'string') {
        left.push({ proposal, reason: made });
        refused.add(proposal);
      } else {
        const source = await rendered(draft);
        changes.push(...made);
        stages.push(...made.map(() => source));
      }
    }
  }
  const files = draft.changes();
  return {
    changes,
    left,
    source: stages.at(-1) ?? first,
    diff: diffOf(files, redact, stages.at(-1) ?? first) ?? '',
    files: files.map(({ path }) => path),
  };
}

/** A cause's first proposal is for the server that it names. Another's script alone cures nothing. */
function lacksNamedScript(
  { source, id, correction: { goals = [] } }: Proposal,
  all: readonly Proposal[],
  refused: ReadonlySet<Proposal>,
): boolean {
  if (source !== 'cause' || !goals.some(({ kind }) => kind === 'script')) return false;
  const named = all.find((one) => one.source === source && one.id === id);
  return named !== undefined && refused.has(named);
}

function alsoFor(change: MadeChange, proposal: Proposal): MadeChange {
  const { proposals } = change;
  return proposals.includes(proposal) ? change : { ...change, proposals: [...proposals, proposal] };
}

interface Work extends PatchInput {
  readonly writers: readonly Writer[];
}

/** The first of a proposal's corrections that can be made, and those that it calls for. */
async function correct(
  work: Work,
  proposal: Proposal,
  depth: number,
): Promise<readonly MadeChange[] | Refusal> {
  const { texts } = work.draft;
  const refusals = new Set<Refusal>();
  for (let one: Correction | undefined = proposal.correction; one; one = one.otherwise) {
    // The next best correction is no way around the owner's question.
    if (one.question !== undefined) break;
    if (!one.goals?.length) continue;
    const made = await attempt(work, proposal, one, depth);
    if (typeof made !== 'string') return made;
    refusals.add(made);
    work.draft.keep(texts);
  }
  return (
    [...refusals].join('. As the next best correction: ') || (proposal.correction.question ?? '')
  );
}

async function attempt(
  work: Work,
  proposal: Proposal,
  correction: Correction,
  depth: number,
  prefersBase = false,
): Promise<readonly MadeChange[] | Refusal> {
  const { draft, earlier, findings, followUps } = work;
  const { texts } = draft;
  const before = await rendered(draft);
  const kept = earlier.flatMap((change) => change.correction.goals ?? []);
  const steps: Step[] = [];
  let ofLint: readonly Proposal[] | undefined;
  const proposals = (): readonly Proposal[] => {
    ofLint ??= followUps(before.objects);
    return [...work.proposals, ...ofLint];
  };
  for (const goal of correction.goals ?? []) {
    const isMet = holds(goal, await rendered(draft));
    const step = isMet ? null : await meet(work, { proposal, goal, proposals }, kept, prefersBase);
    if (typeof step === 'string') return step;
    if (step) steps.push(step);
    kept.push(goal);
  }
  if (steps.length === 0) return 'The files have this correction already';
  const inBase = steps.filter(({ written }) => written.untestedOverlays).length;
  // A script in the base must not need a variable or a volume that only one overlay has.
  if (!prefersBase && inBase > 0 && inBase < steps.length) {
    draft.keep(texts);
    return attempt(work, proposal, correction, depth, true);
  }
  const sideEffects = [...new Set(steps.flatMap((step) => step.sideEffects))];
  const made: [MadeChange, ...MadeChange[]] = [
    { proposals: [proposal], correction, written: steps.map((step) => step.written), sideEffects },
  ];
  // Another workload must not be left with half of its correction.
  for (const other of new Set(steps.flatMap(({ shared }) => shared))) {
    const source = await rendered(draft);
    if (patchableGoals(other).some((goals) => goals.every((goal) => holds(goal, source)))) {
      made[0] = alsoFor(made[0], other);
      continue;
    }
    const rest = await correct({ ...work, earlier: [...earlier, ...made] }, other, depth);
    if (typeof rest === 'string')
      return `The change would also reach ${other.workload}, which needs more for it. ${rest}`;
    made.push(...rest);
  }
  const known = findings(before.objects);
  const newFindings = async () =>
    [...findings((await rendered(draft)).objects)].filter((key) => !known.has(key));
  if ((await newFindings()).length === 0) return made;
  const whyUncorrected: Refusal[] = [];
  if (depth < maxFollowUpDepth) {
    const keyOf = ({ id, workload }: Proposal) => `${id} ${workload}`;
    const old = new Set(followUps(before.objects).map(keyOf));
    for (const next of followUps((await rendered(draft)).objects)) {
      if (old.has(keyOf(next))) continue;
      const more = await correct({ ...work, earlier: [...earlier, ...made] }, next, depth + 1);
      if (typeof more !== 'string') made.push(...more);
      else if (more !== '') whyUncorrected.push(more);
    }
  }
  const caused = await newFindings();
  return caused.length === 0
    ? made
    : [`The correction would cause ${caused.join(', ')}`, ...whyUncorrected.slice(0, 1)].join(
        ', which is not corrected: ',
      );
}

interface Step {
  readonly written: MadeChange['written'][number];
  readonly sideEffects: readonly string[];
  /** The proposals for other workloads that it meets too, wholly or in part. */
  readonly shared: readonly Proposal[];
}

/** Keeps the first candidate that meets the goal and does no harm. */
async function meet(
  { draft, writers, redact }: Work,
  purpose: Purpose,
  earlier: readonly Goal[],
  prefersBase: boolean,
): Promise<Step | Refusal> {
  const source = await rendered(draft);
  const { goal } = purpose;
  const { edits } = readGoal(goal, source.objects, (way) => {
    const edited = { ...source, objects: applyEdits(source.objects, way) };
    return impactOf(purpose, source, edited, new Set()).bystanders.length === 0;
  });
  let refusal: Refusal | undefined;
  const task = { draft, source, goal, edits, prefersBase };
  for (const writer of writers) {
    for await (const { texts, sideEffects: ofFiles = [], ...written } of writer(task)) {
      const after = await draft.render(texts);
      if (after === null || !holds(goal, after)) continue;
      const plain = sideEffectsOf(goal, source, after, new Set());
      // A goal may change mounted files, among which a drawn password differs in every rendering.
      const isExact =
        plain.accepted.length + plain.refused.length === 0 &&
        !reachOf(source, after, new Set()).changesSecret;
      const random = isExact ? new Set<string>() : await randomIn(draft);
      const { accepted, refused } = isExact ? plain : sideEffectsOf(goal, source, after, random);
      const impact = impactOf(purpose, source, after, random);
      const repeated = newlyRepeatedKey(source, after);
      if (repeated !== null) refusal ??= `The chart would render the key ${repeated} twice`;
      else if (refused.length > 0)
        refusal ??= `The only edit that was found also ${firstFew(refused)}`;
      else if (impact.bystanders.length > 0) refusal ??= sharingQuestion(impact.bystanders);
      else if (impact.changesSecret) refusal ??= 'The only edit that was found changes a Secret';
      else if (earlier.some((one) => !holds(one, after) && holds(one, source)))
        refusal ??= 'It would undo another correction';
      else if (diffOf(changesIn(draft, texts), redact, after) === null)
        refusal ??= 'The patch would show a line with a secret';
      else {
        const place = usersPlace(draft, written.place);
        const fieldPlace = written.fieldPlace && usersPlace(draft, written.fieldPlace);
        draft.keep(new Map([...draft.texts, ...texts]));
        const restarts = impact.restarted.map((one) => `restarts the pods of ${objectName(one)}`);
        return {
          written: { ...written, place, ...(fieldPlace && { fieldPlace }) },
          sideEffects: [...accepted, ...restarts, ...ofFiles],
          shared: impact.shared,
        };
      }
    }
  }
  return refusal ?? whyNoCandidate(task);
}

/** The files that a candidate edits, with their earlier changes. */
function changesIn(draft: Draft, texts: Texts): readonly FileChange[] {
  const edited = [...texts.values()];
  return draft.changes(texts).filter(({ after }) => edited.includes(after));
}

function firstFew(all: readonly string[]): string {
  const more = all.length - maxNamedEffects;
  return [...all.slice(0, maxNamedEffects), ...(more > 0 ? [`and ${more} more`] : [])].join(', ');
}

const randomOfDrafts = new WeakMap<Draft, ReadonlySet<string>>();

export async function randomIn(draft: Draft): Promise<ReadonlySet<string>> {
  const source = await rendered(draft);
  const random =
    randomOfDrafts.get(draft) ??
    randomFields(source, (await draft.render(new Map(), {})) ?? source);
  randomOfDrafts.set(draft, random);
  return random;
}

async function rendered(draft: Draft): Promise<Source> {
  const source = await draft.render();
  if (source === null) throw new UsageError('the copy of the set-up’s files no longer renders');
  return source;
}

function usersPlace(draft: Draft, place: Place): Place {
  if (place.file === undefined || !isAbsolute(place.file)) return place;
  const file = draft.originalOf(place.file);
  // Earlier changes have moved the lines.
  const { before, after = '' } =
    draft.changes().find(({ path }) => path === relative(draft.root, file)) ?? {};
  const { line = 0 } = place;
  const gap = before
    ? alignment(before.split('\n'), after.split('\n')).findLast(({ newStart }) => newStart < line)
    : null;
  const moved = gap && {
    line: Math.max(1, gap.start + gap.removed + Math.max(0, line - gap.newStart - gap.added)),
  };
  return {
    ...place,
    ...moved,
    file: relative('.', file).startsWith('../') ? file : relative('.', file),
  };
}
