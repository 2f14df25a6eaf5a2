/** The families of checks, each a function from the indexed evidence to findings. */
import type { EventLines } from '../model/application/event-lines/event-lines.ts';
import type { Finding } from '../model/verdict/finding.ts';
import { assumedLoginFindings } from './applications/assumed-logins.ts';
import { judgeLines } from './applications/event-lines/judge-lines.ts';
import { withFirstStepDowntime } from './applications/first-step-downtime.ts';
import { judgeApplications } from './applications/judge-applications.ts';
import { withRestartNote } from './applications/powered-off.ts';
import { type JudgedRoutes, judgeRoutes } from './applications/routes.ts';
import { eligibleFinding } from './availability/eligible.ts';
import { type FaultAccount, faultAccounts } from './availability/fault-account.ts';
import { type JudgedClient, judgeClient } from './clients/judge-client.ts';
import { withAllowedLoss } from './data/allowed-loss.ts';
import { dataKeptFinding } from './data/data-kept.ts';
import { withDataSet } from './data/data-set.ts';
import { lossWindows, stallWindows } from './data/loss-window.ts';
import { oneOwnerFinding } from './data/one-owner.ts';
import { restartFinding, restoreFindings, restoreWindows } from './data/restore.ts';
import { withUserKeys } from './data/user-keys.ts';
import { notInjectedFindings } from './guards/landed.ts';
import { loadWithoutFault } from './guards/load.ts';
import type { Analysis, LoadResult } from './load-analysis.ts';
import { phaseUs } from './phases.ts';
import { type ClientEvidence, isExisting, ofKind, type RunIndex } from './run-index.ts';
import { assertOnlyFindings } from './structure/assert-only.ts';
import { authFinding } from './structure/auth.ts';
import { masterServiceFinding, settingsFinding } from './structure/fresh-install.ts';
import { metricsFinding } from './structure/metrics.ts';
import { formedFinding } from './structure/start/formed.ts';

/** What the checks can read while the load still runs. */
interface LiveInput {
  readonly run: RunIndex;
  readonly perFault: readonly FaultAccount[];
  /** The event lines are judged only after the run has ended. */
  readonly lines?: ReturnType<typeof judgeLines> | null;
  readonly routes?: JudgedRoutes;
}

/** Adds the results that several families, or a family and the report's figures, share. */
interface FinalInput extends LiveInput {
  readonly eventLines: EventLines | undefined;
  readonly load: LoadResult;
  readonly dataFindings: readonly Finding[];
  readonly clients: readonly JudgedClient[];
  readonly routes: JudgedRoutes;
}

type Checks<Input> = (input: Input) => readonly Finding[] | Finding | null;

/** A `live` family is also judged under load, to find the faults that are worth repeating. */
type CheckFamily = {
  /** Whether a run that has ended got as far as these checks. */
  readonly wasReached: (run: RunIndex) => boolean;
} & (
  | { readonly live: true; readonly check: Checks<LiveInput> }
  | { readonly live: false; readonly check: Checks<FinalInput> }
);

const always = (): boolean => true;

/** Every check belongs to one family. The verdict steps get the findings in this order. */
const families: Readonly<Record<string, CheckFamily>> = {
  formed: { live: false, wasReached: always, check: ({ run }) => formedFinding(run) },
  loadWithoutFault: { live: false, wasReached: always, check: ({ run }) => loadWithoutFault(run) },
  faults: {
    live: true,
    wasReached: always,
    check: ({ run, perFault }) =>
      perFault.flatMap(({ fault, recovery, findings }) =>
        findings.map((one) =>
          one.id === 'app-consumers-resume'
            ? withRestartNote(run, one)
            : withFirstStepDowntime(run, fault, recovery.parts, one),
        ),
      ),
  },
  notInjected: { live: false, wasReached: always, check: ({ run }) => notInjectedFindings(run) },
  settings: {
    live: false,
    wasReached: hasInjected,
    check: ({ run, perFault }) =>
      settingsFinding(run, perFault.at(-1)?.recovery.recoveredUs !== null),
  },
  services: { live: false, wasReached: hasFaults, check: ({ run }) => masterServiceFinding(run) },
  assertOnly: {
    live: false,
    wasReached: wasOnlyObserved,
    check: ({ run }) => assertOnlyFindings(run),
  },
  eligible: {
    live: false,
    wasReached: (run) => wasOnlyObserved(run) || ofKind(run.events, 'election-due').length > 0,
    check: ({ run }) => eligibleFinding(run),
  },
  data: { live: false, wasReached: hasInjected, check: ({ dataFindings }) => dataFindings },
  restore: {
    live: false,
    wasReached: always,
    check: ({ run, dataFindings }) => restoreFindings(run, dataFindings),
  },
  restart: { live: false, wasReached: hasInjected, check: ({ run }) => restartFinding(run) },
  auth: {
    live: false,
    wasReached: (run) => hasFaults(run) || isExisting(run),
    check: ({ run }) => authFinding(run),
  },
  logins: { live: false, wasReached: hasInjected, check: ({ run }) => assumedLoginFindings(run) },
  metrics: { live: false, wasReached: hasFaults, check: ({ run }) => metricsFinding(run) },
  clients: {
    live: false,
    wasReached: hasInjected,
    check: ({ clients }) => clients.flatMap(({ finding }) => finding ?? []),
  },
  routes: {
    live: true,
    wasReached: hasInjected,
    check: (input) => (input.routes ?? judgeRoutes(input)).findings,
  },
  applications: {
    live: true,
    wasReached: hasInjected,
    check: ({ run, perFault, lines }) => judgeApplications({ run, perFault }, lines?.findings),
  },
};

/** The findings of a run that has ended, before the verdict steps. */
export function finalFindings(input: FinalInput): readonly Finding[] {
  return Object.values(families)
    .filter(({ wasReached }) => wasReached(input.run))
    .flatMap(({ check }) => check(input) ?? [])
    .filter(({ id }) => !input.run.notApplicable.includes(id));
}

/** The findings of a run that is still under load, before the verdict steps. */
export function liveFindings(input: LiveInput): readonly Finding[] {
  return Object.values(families)
    .filter((family) => family.live)
    .flatMap(({ check }) => check(input) ?? []);
}

/** Computes the shared results once, each after those that it depends on. */
export function finalInput(
  run: RunIndex,
  analysis: Analysis,
  clients: readonly ClientEvidence[],
  eventLines: EventLines | undefined,
): FinalInput {
  const dataKept = hasInjected(run) ? dataKeptFinding(run) : null;
  const perFault = faultAccounts(run, analysis, dataKept);
  const ofFaults = perFault.flatMap((account) => [
    ...restoreWindows(run, account),
    ...lossWindows(run, account),
  ]);
  const windows = [...ofFaults, ...stallWindows(run)];
  const load = analysis.check(windows, dataKept);
  const dataFindings = dataKept
    ? [
        oneOwnerFinding(run),
        ...load.findings,
        withAllowedLoss(withDataSet(withUserKeys(dataKept, run), run, windows), run),
      ]
    : [];
  const lines = eventLines && hasInjected(run) ? judgeLines(run, perFault, eventLines) : null;
  const reference = { run, perFault, windows, dataKept, findings: dataFindings };
  return {
    run,
    perFault,
    eventLines,
    load,
    dataFindings,
    clients: clients.map((client) => judgeClient(reference, client)),
    lines,
    routes: judgeRoutes({ run, perFault }, lines?.findings),
  };
}

function hasFaults(run: RunIndex): boolean {
  return run.faults.length > 0;
}

function hasInjected(run: RunIndex): boolean {
  return run.faults.some(({ injectedUs }) => injectedUs !== null);
}

function wasOnlyObserved(run: RunIndex): boolean {
  if (hasFaults(run)) return false;
  return isExisting(run)
    ? phaseUs(run.events, 'window', 'begin') !== null
    : formedFinding(run)?.verdict === 'pass';
}
