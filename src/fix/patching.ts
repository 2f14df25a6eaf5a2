import { withAllowedLoss } from '../lint/allowed-loss.ts';
import { comparing, type LintContext, lintObjects } from '../lint/findings.ts';
import { lintSource } from '../lint/lint.ts';
import { findingKeys, lintProposals } from '../lint/proposals.ts';
import type { LintResult } from '../lint/result.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { makePatch } from '../patch/engine.ts';
import type { Draft, LeftProposal, MadeChange } from '../patch/ports.ts';
import { type Redact, redactor } from '../redact/redact.ts';
import { secretsOf } from '../redact/secrets.ts';
import type { Proposal } from '../remedy/remedy.ts';
import type { Source } from '../source/source.ts';
import type { FixInput } from './input.ts';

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
      const made = await makePatch({
        draft: this.draft,
        proposals: [...this.#lintProposals(objects), ...ofRun(objects)],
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

  /** Includes the rules that compare the patched files with the user's. */
  lintUpgrade(): LintResult {
    const context = { ...this.#context, ...comparing(this.source, this.#input.source.read) };
    return this.#asPlanned(lintObjects(this.source.objects, context));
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
