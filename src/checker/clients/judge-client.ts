import { clientLabel } from '../../model/client/label.ts';
import { formatMs } from '../../model/duration.ts';
import { acknowledgesAs } from '../../model/fault.ts';
import { notHeard } from '../../model/operation.ts';
import type { ClientFaultResult, ClientResult } from '../../model/report.ts';
import { hasJobs } from '../../model/schema/workloads.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { FaultAccount } from '../availability/fault-account.ts';
import { accountsOf } from '../counter/accounting.ts';
import { allowsAnyLoss, anyLossOf } from '../data/allowed-loss.ts';
import { acknowledgedBy, type LossWindow } from '../data/loss-window.ts';
import { withClaims } from '../expectations.ts';
import { worst } from '../expected-failure.ts';
import { applyEvidenceSteps } from '../guards/evidence-steps.ts';
import { requireCoverage } from '../guards/require-coverage.ts';
import { type OpIndex, outcomeCodes } from '../history.ts';
import { loadCheckerOf } from '../loads/catalogue.ts';
import { responsibleFault } from '../responsible-fault.ts';
import {
  type ClientEvidence,
  faultOfOperation,
  isOwnApp,
  ofKind,
  type RunIndex,
} from '../run-index.ts';
import { withDoubts } from '../verdict/doubts.ts';
import { withRepeats } from '../verdict/repeats.ts';
import { indexClient } from './client-index.ts';
import { type ClientOutage, clientOutage } from './client-outage.ts';
import {
  adviceFor,
  codeOfOptions,
  consumerSymptom,
  errorOf,
  explainedFailure,
  oneLine,
  outageSymptoms,
  retrySymptom,
  topError,
} from './client-symptoms.ts';

/** What the run's own load showed about Redis. */
export interface Reference {
  readonly run: RunIndex;
  readonly perFault: readonly FaultAccount[];
  readonly windows: readonly LossWindow[];
  readonly dataKept: Finding | null;
  /** The reference client's findings about the data. */
  readonly findings: readonly Finding[];
}

export interface JudgedClient {
  readonly result: ClientResult;
  /** `client-survives`; null for an informational client, which decides nothing. */
  readonly finding: Finding | null;
}

/** Judges one client library by the checks of the reference client, on its own history. */
export function judgeClient(reference: Reference, evidence: ClientEvidence): JudgedClient {
  const { id, name, version, preset, options, informational } = evidence.client;
  const run = indexClient(reference.run, evidence);
  const analysis = loadCheckerOf(run).analyse(run);
  const checked = analysis.check(reference.windows, reference.dataKept);
  const outages = reference.perFault
    .filter(({ fault }) => fault.injectedUs !== null)
    .map((account) => clientOutage(reference.run, run, account));
  // A fault that shows nothing about the client shows nothing about its consumers either.
  const unwatched = outages.filter(({ gap }) => gap === null).map(({ finding }) => finding.faultId);
  const data = checked.findings
    .filter(({ faultId }) => !unwatched.includes(faultId))
    .map((finding) =>
      withoutRedisLoss(reference, requireCoverage(run, applyEvidenceSteps(run, finding))),
    );
  const writes = writesOf(run, checked.lost);
  const faults = outages.map((outage): ClientFaultResult => {
    const { fault } = outage.account;
    const isOfFault = (index: OpIndex) => faultOfOperation(run, index) === fault;
    const verdicts = data.map(({ id: check, verdict, faultId }) => {
      if (faultId !== undefined) return faultId === fault.id ? verdict : 'pass';
      if (verdict !== 'fail') return verdict;
      // A duplicate also breaks the counter's model, which names no request.
      const own = checked.witnesses(check);
      const witnesses = own.length > 0 ? own : (writes?.duplicates ?? []);
      if (witnesses.length === 0) return 'inconclusive';
      return witnesses.some(isOfFault) ? 'fail' : 'pass';
    });
    const verdict = worst([outage.finding.verdict, ...verdicts]);
    const counts = countsOf(writes, isOfFault);
    const consumers = outage.gap === null ? undefined : analysis.consumers?.(fault);
    return { id: fault.id, name: fault.name, verdict, ...outage.figures, ...counts, ...consumers };
  });
  const attempted = [
    ...outages.map((outage) => ({ ...outage.finding, observed: outageText(outage) })),
    // A duplicate is the cause of what the other checks then see.
    ...data.toSorted((a, b) => Number(b.id === 'no-duplicates') - Number(a.id === 'no-duplicates')),
  ];
  const guards = reference.perFault
    .flatMap(({ findings }) => findings)
    .map((finding) => requireCoverage(reference.run, applyEvidenceSteps(reference.run, finding)));
  const hasEnded = ({ id, faultId }: Finding): boolean =>
    id === 'outage-within-budget' &&
    outages.some(({ finding, figures }) => finding.faultId === faultId && figures.recovered);
  const repeated = withRepeats(
    withDoubts(run, attempted, guards),
    { ...reference, hasEnded },
    guards,
  );
  const parts = repeated.filter(({ decidedBy }) => !decidedBy);
  const untimed = repeated
    .filter((part) => part.id === 'outage-within-budget' && !parts.includes(part))
    .map(({ faultId }) => faultId);
  const unjudged = unjudgedBecause(evidence, run, outages);
  const verdict = unjudged === null ? worst(parts.map((part) => part.verdict)) : 'inconclusive';
  const deciding = unjudged === null ? parts.filter((part) => part.verdict === verdict) : [];
  const failed = outages.filter(({ finding }) => finding.verdict === 'fail');
  const found = [
    ...failed.flatMap((outage) => outageSymptoms(run, outage, writes?.appliedLate ?? [])),
    ...retrySymptom(run, writes?.duplicates ?? []),
    ...consumerSymptom(data),
  ];
  const symptoms = found.filter((one, at) => found.findIndex(({ id }) => id === one.id) === at);
  const passed = passText(run, checked.lost.length);
  const { missedMessages } = analysis.totals();
  const advice = isOnlyRedisLoss(run, reference, deciding, writes)
    ? { fix: null, advice: redisLostThem }
    : adviceFor(run, evidence.client, symptoms);
  const result: ClientResult = {
    id,
    name,
    version,
    preset,
    options,
    ...codeOfOptions(run, evidence.client),
    informational,
    verdict,
    reason: unjudged ?? (verdict === 'pass' ? passed : (deciding[0]?.observed ?? '')),
    ...overall(faults.filter(({ id: faultId }) => !untimed.includes(faultId))),
    ...countsOf(writes, () => true),
    ...(missedMessages !== undefined && { missedMessages }),
    faults,
    topError: topError(run),
    symptoms: verdict === 'fail' ? symptoms : [],
    ...(verdict === 'fail' && advice),
  };
  const faultOf = responsibleFault(run, reference.perFault, analysis.rollbacks);
  const { name: planned, claims } = run.plan.faults;
  const claimed = parts.map((part) => {
    const fault = faultOf(part)?.fault;
    // A forced election decides only the built-in load's outage.
    const own = fault?.traits?.decidesOnly && {
      ...fault,
      traits: { ...fault.traits, decidesOnly: [] },
    };
    return withClaims(part, own ?? fault ?? planned, claims);
  });
  return {
    result,
    finding: informational ? null : findingOf(run, result, unjudged ? [] : claimed),
  };
}

const redisLostThem =
  "Redis acknowledged these writes as the shard's master and then lost them, so no option of the library is a fix";

function passText({ plan }: RunIndex, lost: number): string {
  if (!hasJobs(plan.load.workload)) {
    const writes = lost === 0 ? 'each acknowledged write once' : 'no write twice';
    return `it resumed within the budget, and applied ${writes}`;
  }
  const jobs = lost === 0 ? 'left no job behind' : 'processed every job that Redis kept';
  return `its producers and consumers resumed within the budget, and ${jobs}`;
}

/** The client's finding. Parts that the plan's claims excuse do not affect the verdict. */
function findingOf(run: RunIndex, result: ClientResult, parts: readonly Finding[]): Finding {
  const label = clientLabel(result);
  const open = parts.filter(({ verdict }) => verdict !== 'pass');
  const deciding = open.filter(({ expectedRed }) => !expectedRed);
  const verdict =
    deciding.length > 0 ? worst(deciding.map((part) => part.verdict)) : result.verdict;
  const reason = deciding.find((part) => part.verdict === verdict)?.observed ?? result.reason;
  const isSure = deciding.some((part) => part.verdict === 'fail' && part.contradiction === 'sure');
  const headline = `${label} ${failureText(result, parts)}`;
  return {
    id: 'client-survives',
    client: result.id,
    verdict,
    expected: allowsAnyLoss(run)
      ? `the client resumes within the outage budget and applies no write twice; writes may be lost (${anyLossOf(run)?.name})`
      : 'the client resumes within the outage budget, loses no acknowledged write outside a loss window, and applies none twice',
    observed: `${label}: ${reason}`,
    evidence: shortened((open.length > 0 ? open : parts).map(({ observed }) => observed)),
    ...(verdict === 'fail' && { headline, ...explainedFailure(headline, result) }),
    ...(isSure && { contradiction: 'sure' }),
    ...(verdict === 'inconclusive' && stallOf(deciding)),
    ...(open.length > 0 && deciding.length === 0 && { expectedRed: true }),
  };
}

/** The client's doubt is the stall only if that left nothing but timing open. */
function stallOf(undecided: readonly Finding[]): Pick<Finding, 'starved' | 'doubt'> {
  const stalled = undecided.filter(({ doubt }) => doubt === 'stall');
  if (stalled.length === 0) return {};
  const timing = stalled.filter(({ id }) => checkTraits[id].breaks !== 'data');
  return { starved: true, doubt: timing.length === undecided.length ? 'stall' : 'ambiguous' };
}

/** How a client failed, in a few words. */
function failureText(
  { recovered, lost, duplicates }: ClientResult,
  parts: readonly Finding[],
): string {
  const failed = (check: Finding['id']) =>
    parts.some(({ id, verdict }) => id === check && verdict === 'fail');
  const writes = (count: number) => `${count} ${count === 1 ? 'write' : 'writes'}`;
  const away = recovered ? 'stayed away beyond the budget' : 'did not recover';
  const jobs =
    parts.some(failsForLostJobs) && lost
      ? `lost ${lost} ${lost === 1 ? 'job' : 'jobs'}`
      : 'left jobs unprocessed';
  const ways = [
    ...(failed('outage-within-budget') ? [away] : []),
    ...(lost && failed('counter-continuity') ? [`lost ${writes(lost)}`] : []),
    ...(failed('consumers-resume') ? ['stopped consuming beyond the budget'] : []),
    ...(failed('subscribers-resume') ? ['stopped receiving messages beyond the budget'] : []),
    ...(failed('jobs-processed') ? [jobs] : []),
    ...(duplicates ? [`applied ${writes(duplicates)} twice`] : []),
  ];
  return ways.join(' and ') || 'failed';
}

/** `jobs-processed` fails either for jobs that Redis lost or for jobs that no consumer took. */
function failsForLostJobs({ id, verdict, symptoms = [] }: Finding): boolean {
  return (
    id === 'jobs-processed' && verdict === 'fail' && symptoms.some(({ kind }) => kind === 'lost')
  );
}

function unjudgedBecause(
  { unreadable, events }: ClientEvidence,
  run: RunIndex,
  outages: readonly ClientOutage[],
): string | null {
  if (unreadable !== undefined) return `its evidence cannot be read: ${oneLine(unreadable)}`;
  if (run.history.size === 0) {
    const [note] = ofKind(events, 'note');
    return note ? `it had no load: ${oneLine(note.text)}` : 'it had no load';
  }
  return outages.length === 0 ? 'no fault was injected' : null;
}

function outageText({ account: { fault }, finding, figures }: ClientOutage): string {
  const { outageMs, redisOutageMs, budgetMs, recovered } = figures;
  const where = `${fault.name} (${fault.id})`;
  const isPartial = finding.symptoms?.some(({ kind }) => kind === 'persistent-errors') && recovered;
  if (finding.verdict === 'inconclusive' || outageMs === null || isPartial) {
    return `${where}: ${finding.observed}`;
  }
  const took = `${recovered ? 'took' : 'had not recovered after'} ${formatMs(outageMs)}`;
  const budget = budgetMs === null ? '' : ` (budget ${formatMs(budgetMs)})`;
  return `${where}: Redis was writable after ${formatMs(redisOutageMs ?? 0)}; the client ${took}${budget}`;
}

/** What went wrong for the reference client too, or took other keys too, was done by Redis. */
function withoutRedisLoss({ run, findings }: Reference, finding: Finding): Finding {
  if (finding.verdict !== 'fail') return finding;
  // A user's app may resend too, so its duplicates say nothing about Redis.
  if (finding.id === 'no-duplicates' && !isOwnApp(run)) return finding;
  const isShared = ({ id, faultId }: Finding) =>
    (id === finding.id && faultId === finding.faultId) ||
    (id === 'data-kept' && finding.id !== 'no-duplicates');
  const shared = findings.find((other) => other.verdict === 'fail' && isShared(other));
  if (!shared) return finding;
  const { contradiction: _, ...rest } = finding;
  const observed = `${finding.observed}; but Redis itself failed ${shared.id}`;
  return { ...rest, verdict: 'inconclusive', observed, unanswered: true };
}

/**
 * Whether all that failed is a loss which the reference client happened to miss. The library has a
 * share in a loss only if it went on writing to a master that had been replaced.
 */
function isOnlyRedisLoss(
  { history }: RunIndex,
  { perFault }: Reference,
  failed: readonly Finding[],
  writes: Writes | null,
): boolean {
  const ofLoss: readonly Finding['id'][] = ['counter-continuity', 'linearizable'];
  const isLoss = (finding: Finding) => ofLoss.includes(finding.id) || failsForLostJobs(finding);
  if (!writes?.lost.length || !failed.every(isLoss)) return false;
  const victims = perFault.flatMap((account) => account.victims);
  const wasReplaced = (index: OpIndex) =>
    victims.some(
      ({ target, moments: { promotedUs } }) =>
        promotedUs !== null &&
        (history.endUs[index] ?? 0) > promotedUs &&
        [null, acknowledgesAs(target)].includes(acknowledgedBy(history, index) || null),
    );
  return !writes.lost.some(wasReplaced);
}

type Writes = Readonly<Record<'lost' | 'duplicates' | 'appliedLate', readonly OpIndex[]>>;

/** Null unless every ledger was read. */
function writesOf(run: RunIndex, lost: readonly OpIndex[]): Writes | null {
  const { history } = run;
  const accounts = accountsOf(run);
  if (accounts.length === 0 || accounts.some(({ ledger }) => ledger === null)) return null;
  // A missed message fails its request after the write was applied and acknowledged.
  const hasFailed = (entry: number) =>
    history.outcome[entry] === outcomeCodes.indeterminate && errorOf(history, entry) !== notHeard;
  return {
    lost,
    duplicates: accounts.flatMap(({ duplicate }) => duplicate),
    appliedLate: accounts.flatMap(({ ledger }) => [...new Set(ledger?.entries.filter(hasFailed))]),
  };
}

function countsOf(writes: Writes | null, counts: (index: OpIndex) => boolean) {
  const count = (kind: keyof Writes) => writes?.[kind].filter(counts).length ?? null;
  return {
    lost: count('lost'),
    duplicates: count('duplicates'),
    appliedLate: count('appliedLate'),
  };
}

/** The outage of the worst fault: one without a recovery, or else the longest. */
function overall(faults: readonly ClientFaultResult[]) {
  const [longest] = faults
    .filter(({ outageMs }) => outageMs !== null)
    .sort(
      (a, b) => Number(a.recovered) - Number(b.recovered) || (b.outageMs ?? 0) - (a.outageMs ?? 0),
    );
  const stalled = faults.flatMap(({ healthyShardsStalled }) => healthyShardsStalled ?? []);
  return {
    outageMs: longest?.outageMs ?? null,
    redisOutageMs: longest?.redisOutageMs ?? null,
    recovered: longest?.recovered ?? null,
    healthyShardsStalled: stalled.length === 0 ? null : stalled.includes(true),
  };
}
