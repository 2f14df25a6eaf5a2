import { type CauseId, causes, withCause } from '../../../../src/checker/causes/catalogue.ts';
import type { CauseContext } from '../../../../src/checker/causes/context.ts';
import type { Advice } from '../../../../src/checker/fixes/advice.ts';
import type { Diagnosis } from '../../../../src/model/verdict/diagnosis.ts';
import type { CheckId, Finding } from '../../../../src/model/verdict/finding.ts';
import type { Symptom } from '../../../../src/model/verdict/symptom.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import { indexedFault } from '../small-index.ts';

import { lossIn, scripts } from './role-script.ts';

type Change = Partial<CauseContext> & { readonly roles?: string };

export const noDiagnosis: Diagnosis = {
  exits: [],
  blocked: [],
  syncs: [],
  errors: [],
  addresses: [],
};

export function failed(id: CheckId, ...symptoms: readonly Symptom[]): Finding {
  return { id, verdict: 'fail', expected: '', observed: '', evidence: [], symptoms };
}

/** The finding with its cause, after a fault whose master stopped at 10 s and with no other evidence. */
export function explained(finding: Finding, change: Change = {}): Finding {
  return withCause(finding, contextOf(finding, change));
}

export function contextOf(finding: Finding, change: Change = {}): CauseContext {
  const { roles = change.wiped && !change.promoted ? scripts.restart : scripts.failover } = change;
  const symptoms = [finding, ...(change.findings ?? [])].flatMap((one) => one.symptoms ?? []);
  return {
    check: finding.id,
    fault: finding.id === 'topology-formed' ? null : indexedFault(),
    violations: [],
    findings: [],
    world: emptyWorld,
    loss: lossIn(roles, symptoms, change.wiped),
    detectionMs: null,
    outageBudgetMs: null,
    wiped: false,
    promoted: false,
    overlapped: false,
    allowsAnyLoss: false,
    killed: null,
    killedLoading: null,
    app: null,
    atMaxClients: false,
    clusterDown: false,
    writableReplica: false,
    unfenced: false,
    hasPassword: false,
    topologyVariant: null,
    places: [],
    victimWorkloads: [],
    promotedDifferences: [],
    blocking: null,
    accepted: [],
    diagnosis: noDiagnosis,
    frequentErrors: [],
    hasJobs: false,
    persistence: null,
    isUpgrade: false,
    removedPods: [],
    startsInOrder: false,
    ...change,
  };
}

export function adviceOf(id: CauseId): Advice {
  const cause = causes.find((one) => one.id === id);
  if (!cause) throw new Error(`there is no cause ${id}`);
  return cause.fix;
}

export function causeOf(finding: Finding, change: Change = {}): string | null {
  return explained(finding, change).cause?.id ?? null;
}
