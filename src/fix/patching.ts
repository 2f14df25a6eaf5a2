import { type LintContext, lintObjects } from '../lint/findings.ts';
import { lintSource, readSource } from '../lint/lint.ts';
import { comparisons, findingKeys, lintProposals } from '../lint/proposals.ts';
import type { LintResult } from '../lint/result.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { buildPatch, type Proposer } from '../patch/build.ts';
import { nullIfRefused } from '../patch/draft-files.ts';
import { randomIn } from '../patch/engine.ts';
import { type Migration, type MigrationInput, migrationFor } from '../patch/migration/procedure.ts';
import type { Comparison } from '../patch/migration/risks.ts';
import { type ServerChange, serverChanges } from '../patch/migration/servers.ts';
import type { Draft, LeftProposal, MadeChange, PatchResult } from '../patch/ports.ts';
import { randomFields } from '../patch/side-effects.ts';
import { hiding } from '../redact/filter.ts';
import type { Redact } from '../redact/redact.ts';
import type { Proposal } from '../remedy/remedy.ts';
import type { Source } from '../source/source.ts';
import { type Review, reviewWithObjection } from '../trials/trial.ts';
import type { FixInput } from './input.ts';
import { changedMeanwhile } from './user-files.ts';

/** What a run asks of the patch. */
export interface RunFindings {
  readonly propose: Proposer;
  /** The causes of the run's failed checks. */
  readonly causes: readonly string[];
}

/** The patch as it grows over the rounds. */
export class Patching {
  readonly draft: Draft;
  readonly redact: Redact;
  changes: readonly MadeChange[] = [];
  /** The proposals that the last pass could not make. */
  left: readonly LeftProposal[] = [];
  diff = '';
  /** What the draft renders. */
  source: Source;
  cure: PatchResult | null = null;
  #random: ReadonlySet<string> = new Set();
  readonly #runs: RunFindings[] = [];
  readonly #say: (line: string) => void;
  readonly #input: FixInput;
  readonly #context: LintContext;

  constructor(input: FixInput, draft: Draft, say: (line: string) => void = () => {}) {
    const { read, plan } = input.source;
    const { objects, leftOut = [], chart } = read;
    this.draft = draft;
    this.source = read;
    this.redact = hiding([...objects, ...leftOut], chart?.release.passwords);
    this.#input = input;
    this.#say = say;
    this.#context = {
      selector: plan.setup.selector,
      rest: { leftOut, namespace: chart?.release.namespace },
    };
  }

  /**
   * Makes the corrections of lint, of this run and of the earlier ones.
   * @returns whether the patch changed
   */
  async extend(run?: RunFindings): Promise<boolean> {
    if (run) this.#runs.push(run);
    const { suppressed } = lintObjects(this.source.objects, this.#context);
    const isWanted = ({ source, id }: Proposal): boolean =>
      source === 'cause' || !suppressed.some((one) => one.id === id);
    const announced = new Set<string>();
    const built = await buildPatch({
      draft: this.draft,
      only: this.#input.only,
      causes: this.#runs.flatMap(({ causes }) => causes),
      ofLint: (objects) => this.#lintProposals(objects),
      ofRuns: (objects) => this.#runs.flatMap(({ propose }) => propose(objects)).filter(isWanted),
      findings: (objects) => findingKeys(objects, this.#context),
      redact: this.redact,
      onProposal: ({ workload, id }) => {
        const line = `fix: looking for a change of ${workload} for ${id}`;
        if (!announced.has(line)) this.#say(line);
        announced.add(line);
      },
    });
    const isChanged = built.diff !== this.diff;
    this.changes = built.changes;
    this.left = built.left;
    this.diff = built.diff;
    this.source = built.source;
    this.cure = built.cure;
    if (built.diff) this.#random = await randomIn(this.draft);
    return isChanged;
  }

  /** What `lint` says of the patched files. */
  lint(signal: AbortSignal): Promise<LintResult> {
    const { source } = this.#input;
    const patched = { ...source, plan: this.draft.plan, read: this.source };
    return lintSource(this.changes.length > 0 ? patched : source, null, signal);
  }

  servers(patched: Source = this.source): readonly ServerChange[] {
    const { read, plan } = this.#input.source;
    return serverChanges(read.objects, patched.objects, plan.setup.selector);
  }

  comparisons(patched: Source = this.source): readonly Comparison[] {
    const { read, plan } = this.#input.source;
    return comparisons(read, patched, plan.setup.selector);
  }

  migration(
    ofRuns: Pick<MigrationInput, 'observed' | 'isRolloutTested'>,
    { changes, source }: Pick<PatchResult, 'changes' | 'source'> = this,
  ): Migration | null {
    return migrationFor({
      changes,
      ...ofRuns,
      servers: this.servers(source),
      comparisons: this.comparisons(source),
      mayLoseData: this.mayLoseData,
      before: this.#input.source.read,
      after: source,
      random: this.#random,
      redact: this.redact,
    });
  }

  get mayLoseData(): boolean {
    return this.#input.settings.values.loss === 'any';
  }

  /** The runs say nothing of files that have been edited since, even if the patch does not touch them. */
  async reviewOriginals(signal: AbortSignal): Promise<Review> {
    const { draft } = this;
    const changed = changedMeanwhile(draft.root, draft.changes());
    if (changed.length > 0)
      return reviewWithObjection('inconclusive', `${changed.join(', ')} changed while fix ran`);
    const { settings, source } = this.#input;
    const now = await readSource(null, settings, signal, 'auto').catch(nullIfRefused);
    const { texts } = draft;
    draft.keep(new Map());
    const copy = await draft.render(new Map(), draft.plan.setup).finally(() => draft.keep(texts));
    const random = randomFields(source.read, copy ?? source.read);
    const isSame = now && [...randomFields(source.read, now.read)].every((one) => random.has(one));
    return isSame ? {} : reviewWithObjection('inconclusive', 'the set-up changed while fix ran');
  }

  #lintProposals(objects: readonly KubeObject[]): readonly Proposal[] {
    return lintProposals(objects, { ...this.#context, mayLoseData: this.mayLoseData });
  }
}
