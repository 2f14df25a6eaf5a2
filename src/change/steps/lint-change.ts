/** The check's first step, which may block a change before any run. */
import { saidBy } from '../../checker/warnings/settings.ts';
import type { IgnoreEntry } from '../../kube/ignore-annotation.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { isComparison, isOfClient, isOfRelease } from '../../lint/catalogue.ts';
import { failsOn, isNewError } from '../../lint/gate.ts';
import { lintSource } from '../../lint/lint.ts';
import { findingsOfBase } from '../../lint/old-errors.ts';
import type { LintFinding, LintResult } from '../../lint/result.ts';
import { UsageError } from '../../model/errors.ts';
import { allObjects } from '../../source/select/left-out.ts';
import { type Server, serversOf } from '../../source/server/server.ts';
import type { Change, Side } from '../change.ts';
import { knowsNamespace } from '../compare/doubts.ts';
import { unselectedChanges } from '../compare/second-redis.ts';
import type { Block, ChangeContext, ChangeState } from '../context.ts';
import type { ChangeFinding, ChangeLint } from '../result.ts';
import { predictingRules, waiverLines } from './waiver-line.ts';
import { entriesOf, entriesOfPlan, entryOfRule, newWaivers } from './waivers.ts';

export interface LintedChange {
  readonly result: ChangeLint;
  /** The entries by which this change accepts failures of its runs. */
  readonly waivers: readonly IgnoreEntry[];
}

/**
 * Lints the pull request's set-up and compares it with the base's. What lint cannot read gives null.
 * That is left to the run, which knows the cluster and fails if it cannot read it either.
 * @param isAlone whether no run follows
 * @throws UsageError for an annotation that names no rule, which must not turn the comparison off
 */
export async function lintChange(
  { plan, failOn, state, signal }: ChangeContext,
  change: Change,
  isAlone: boolean,
): Promise<LintedChange | null> {
  const { head, base: old, whyRun } = change;
  const skipped = (error: unknown) => {
    if (!(error instanceof UsageError) || isAlone) throw error;
    state.skipped('lint', error.message, 'notice');
    return null;
  };
  if ('error' in head) return skipped(head.error);
  if (isAlone && !change.base)
    state.skipped('comparison with the base', change.from.why, change.from.level);
  const unselected = old ? unselectedChanges(head.source, old.source, plan.setup.selector) : [];
  for (const line of unselected) state.notTested(line);
  // Without a run, only what the change breaks in the workloads that are left out counts.
  const counts = (one: LintFinding) => whyRun !== null || (one.isNew ?? isHarm(one));
  const whole = old
    ? await lintSource(head.forLint, old.forLint, signal, counts)
    : await lintSource(head.forLint, null, signal).catch(skipped);
  if (whole === null) return null;
  const result = old
    ? withoutExpired(withPlanEntries(await withMoves(whole), head), head, old, state)
    : whole;
  const ofBase =
    old && whyRun !== null ? findingsOfBase(old.forLint.read, old.forLint.plan.setup.selector) : [];
  const alsoSaidBy: Readonly<Record<string, readonly string[]>> = saidBy;
  for (const { id } of ofBase)
    for (const same of [id, ...(alsoSaidBy[id] ?? [])]) state.warningsOfBase.add(same);
  const findings = result.findings.filter(counts).map((one) => ({
    ...one,
    blocks: isHarm(one) || failsOn(failOn, { ...result, findings: [one] }),
    isInBase: isOfClient(one)
      ? one.isNew === false
      : ofBase.some(({ id, severity }) => id === one.id && severity === one.severity),
  }));
  const remaining = [...result.findings, ...result.suppressed].map(({ id }) => id);
  // A rule is silent about a setting that it cannot read, so hiding one cures nothing.
  for (const { id, severity } of old && !hidesSetting(old, head) ? ofBase : [])
    if (severity === 'error' && !remaining.includes(id)) state.curedFacts.add(id);
  return {
    result: { ...result, findings },
    waivers: announceWaivers(result, head, old, state),
  };
}

/** An error of the comparison blocks whatever `fail-on` says, because a run may not show it. */
function isHarm(finding: LintFinding): boolean {
  return finding.severity === 'error' && isComparison(finding);
}

/** A client may move to a Redis that the repository deploys elsewhere. */
async function withMoves(result: LintResult): Promise<LintResult> {
  const findings = result.findings.map(async (one): Promise<LintFinding> => {
    const isMove = one.unknownNamespace && (await knowsNamespace(one.unknownNamespace));
    return isMove ? { ...one, severity: 'warning' } : one;
  });
  return { ...result, findings: await Promise.all(findings) };
}

/** Whether lint can read less of the change's servers than of the base's. */
function hidesSetting(base: Side, head: Side): boolean {
  const [old, now] = [serversOf(base.source.objects), serversOf(head.source.objects)];
  const names = new Set(
    [...old, ...now].flatMap(({ settings }) => settings.directives.map(({ name }) => name)),
  );
  const hiddenIn = (servers: readonly Server[]): number =>
    servers
      .flatMap((server) => [...names].map((name) => server.setting(name)))
      .filter((one) => one.state === 'hidden' || (one.state === 'set' && one.words.includes(null)))
      .length;
  const isOpaque = ({ settings }: Server): boolean => settings.isOpaque;
  return hiddenIn(now) > hiddenIn(old) || (now.some(isOpaque) && !old.some(isOpaque));
}

function withPlanEntries(result: LintResult, head: Side): LintResult {
  const isNamed = ({ id }: LintFinding) => entriesOfPlan(head).some((one) => one.id === id);
  return {
    ...result,
    findings: result.findings.filter((one) => !isNamed(one)),
    suppressed: [...result.suppressed, ...result.findings.filter(isNamed)],
  };
}

/**
 * The suppression of a comparing rule ends with its merge. That of a client's rule is for good, but
 * covers no error that is newer than it.
 */
function withoutExpired(
  result: LintResult,
  head: Side,
  base: Side,
  state: ChangeState,
): LintResult {
  const stale = result.suppressed.filter(isComparison).filter((finding) => {
    const holders = allObjects(head.source).filter(
      (one) => !isOfRelease(finding) || objectName(one) === finding.fix.place.object,
    );
    return !newWaivers(entriesOf(head, holders), entriesOf(base), [finding.id]).some(
      ({ id }) => id === finding.id,
    );
  });
  const renewed = newWaivers(
    entriesOf(head),
    entriesOf(base),
    stale.map(({ id }) => id),
  );
  const expired = stale.filter(
    (one) => !isOfClient(one) || (isHarm(one) && !renewed.some(({ id }) => id === one.id)),
  );
  for (const id of new Set(expired.map((one) => one.id)))
    state.warn('old waiver', `the base already has ${id}, so that entry no longer counts`);
  return {
    ...result,
    findings: [...expired, ...result.findings],
    suppressed: result.suppressed.filter((one) => !expired.includes(one)),
  };
}

/** Reviewers see each new waiver, also one that no run needs. Returns those for the runs. */
function announceWaivers(
  { suppressed }: LintResult,
  head: Side,
  base: Side | null,
  state: ChangeState,
): readonly IgnoreEntry[] {
  const compared = suppressed.filter(isComparison);
  const rules = compared.map(({ id }) => id);
  const waivers = newWaivers(entriesOf(head), entriesOf(base), rules);
  for (const { id, reason } of waivers) {
    const found = compared.filter((one) => one.id === id).map(({ message }) => message);
    const entry = reason === null ? id : `${id} (${reason})`;
    const what = found.length > 0 ? `${entry}: ${found.join('; ')}` : `a failure of ${entry}`;
    state.warn('waiver', `this change accepts ${what}`, { isWaiver: true });
  }
  const predicting = predictingRules(suppressed, head.source);
  return waivers.filter(({ id }) => !rules.includes(id) || predicting.includes(id));
}

export function gateLint(linted: LintedChange, context: GateContext): Promise<Block | null> {
  return gate(
    linted.result.findings.filter(({ blocks }) => blocks),
    linted,
    context,
  );
}

/** A run that passes refutes a new error of lint. Beside an old failure, nothing does. */
export function gateUnrefutedErrors(
  linted: LintedChange,
  context: GateContext,
): Promise<Block | null> {
  const errors = linted.result.findings.filter(isNewError);
  for (const one of errors) Object.assign(one, { blocks: true });
  return gate(errors, linted, context);
}

type GateContext = ChangeContext & { readonly change: Change };

async function gate(
  findings: readonly ChangeFinding[],
  { result }: LintedChange,
  { failOn, state, change: { head, base } }: GateContext,
): Promise<Block | null> {
  if (findings.length === 0 || 'error' in head) return null;
  state.judged('fail');
  const entries = findings.map((one) => entryOfRule(one.id, isComparison(one) ? base : null));
  const isBlamed = base !== null && findings.some((one) => isNewError(one) || isComparison(one));
  const ofErrors = findings.some(isHarm)
    ? 'lint finds that deploying this change would harm the Redis that is running or its clients'
    : `lint has ${base ? 'new ' : ''}errors`;
  return {
    reason: findings.some(isNewError) ? ofErrors : `fail-on is ${failOn}, and lint has findings`,
    isBlamed,
    waysThrough: await waiverLines(entries, head, { ...result, findings }, isBlamed),
  };
}
