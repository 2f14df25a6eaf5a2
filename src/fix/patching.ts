import { withAllowedLoss } from '../lint/allowed-loss.ts';
import { comparing, type LintContext, lintObjects } from '../lint/findings.ts';
import { lintSource, readSource } from '../lint/lint.ts';
import { findingKeys, lintProposals } from '../lint/proposals.ts';
import type { LintResult } from '../lint/result.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { nullIfRefused } from '../patch/draft-files.ts';
import { makePatch } from '../patch/engine.ts';
import type { Draft, LeftProposal, MadeChange } from '../patch/ports.ts';
import { randomFields } from '../patch/side-effects.ts';
import { type Redact, redactor } from '../redact/redact.ts';
import { secretsOf } from '../redact/secrets.ts';
import type { Proposal } from '../remedy/remedy.ts';
import type { Source } from '../source/source.ts';
import type { FixInput } from './input.ts';
import { reviewMigrations } from './migrations.ts';
import { objecting, type Review } from './trial.ts';
import { changedMeanwhile } from './user-files.ts';

/** Writes the corrections that a run asks for, for the objects as they are by now. */
export type Proposer = (objects: readonly KubeObject[]) => readonly Proposal[];

/** One correction can make room for another. This ends two that keep undoing each other. */
const maxPasses = 5;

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
  readonly #input: FixInput;
  readonly #context: LintContext;

  constructor(input: FixInput, draft: Draft) {
    const { read, plan } = input.source;
    const { objects, leftOut = [], chart } = read;
    this.draft = draft;
    this.source = read;
    this.redact = redactor(secretsOf([...objects, ...leftOut], chart?.release.passwords ?? []));
    this.#input = input;
    this.#context = {
      selector: plan.setup.selector,
      rest: { leftOut, namespace: chart?.release.namespace },
    };
  }

  /**
   * Makes the corrections of lint and of a run. Lint's come first, because they know the exact text.
   * @returns whether the patch grew
   */
  async extend(ofRun: Proposer = () => []): Promise<boolean> {
    const count = this.changes.length;
    for (let pass = 0; pass < maxPasses; pass++) {
      const { objects } = (await this.draft.render()) ?? this.source;
      const { suppressed } = lintObjects(objects, this.#context);
      const isWanted = ({ source, id }: Proposal): boolean =>
        source === 'cause' || !suppressed.some((one) => one.id === id);
      const made = await makePatch({
        draft: this.draft,
        proposals: [...this.#lintProposals(objects), ...ofRun(objects).filter(isWanted)],
        earlier: this.changes,
        findings: (some) => findingKeys(some, this.#context),
        followUps: (some) => this.#lintProposals(some),
        redact: this.redact,
      });
      this.changes = [...this.changes, ...made.changes];
      this.left = made.left;
      this.diff = made.diff;
      this.source = made.source;
      if (made.changes.length === 0) break;
    }
    return this.changes.length > count;
  }

  /** What `lint` says of the patched files. */
  lint(signal: AbortSignal): Promise<LintResult> {
    const { source } = this.#input;
    const patched = { ...source, plan: this.draft.plan, read: this.source };
    return lintSource(this.changes.length > 0 ? patched : source, null, signal);
  }

  reviewMigrations(): Review {
    const context = { ...this.#context, ...comparing(this.source, this.#input.source.read) };
    return reviewMigrations(
      this.changes,
      this.#asPlanned(lintObjects(this.source.objects, context)),
    );
  }

  /** The runs say nothing of files that have been edited since, even if the patch does not touch them. */
  async reviewOriginals(signal: AbortSignal): Promise<Review> {
    const { draft } = this;
    const changed = changedMeanwhile(draft.root, draft.changes());
    if (changed.length > 0)
      return objecting('inconclusive', `${changed.join(', ')} changed while fix ran`);
    const { settings, source } = this.#input;
    const now = await readSource(null, settings, signal, 'auto').catch(nullIfRefused);
    const { texts } = draft;
    draft.keep(new Map());
    const copy = await draft.render(new Map(), draft.plan.setup).finally(() => draft.keep(texts));
    const random = randomFields(source.read, copy ?? source.read);
    const isSame = now && [...randomFields(source.read, now.read)].every((one) => random.has(one));
    return isSame ? {} : objecting('inconclusive', 'the set-up changed while fix ran');
  }

  #lintProposals(objects: readonly KubeObject[]): readonly Proposal[] {
    const { findings } = this.#asPlanned(lintObjects(objects, this.#context));
    return lintProposals(objects, this.#context).filter(({ id }) =>
      findings.some((one) => one.id === id),
    );
  }

  #asPlanned(result: LintResult): LintResult {
    return this.#input.settings.values.loss === 'any' ? withAllowedLoss(result) : result;
  }
}
