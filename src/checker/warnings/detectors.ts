import { reportedPersistence } from '../../model/directives.ts';
import type { CheckId, Finding } from '../../model/verdict/finding.ts';
import { appDisruption } from '../availability/terminations.ts';
import { replacedOnlyCopy } from '../data/allowed-loss.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import type { Occurrence } from './warning.ts';

/** Servers that are set up to keep their data, in a run that would not fail if they lost it. */
export function persistenceWithAnyLoss(run: RunIndex): readonly Occurrence[] {
  if (run.plan.assert.loss !== 'any') return [];
  return ofKind(run.events, 'server-profile').flatMap(({ pod, settings, container }) => {
    const { appendOnly, acrossCrash } = reportedPersistence(settings);
    if (!container?.dataClaim || !acrossCrash) return [];
    return {
      message:
        'The servers persist their data to a claim, but with --loss any no check fails if they lose it',
      evidence: [
        `${pod} writes ${appendOnly ? 'an append-only file' : 'snapshots'} to claim ${container.dataClaim}`,
      ],
    };
  });
}

/** A loss in a pull request's upgrade that any new pod of the base would bring too. */
export function lossOfBase(run: RunIndex, findings: readonly Finding[]): readonly Occurrence[] {
  const pod = run.plan.assert.loss === 'any' ? null : replacedOnlyCopy(run);
  const losses = findings.filter(({ dataLoss }) => dataLoss === 'allowed');
  if (pod === null || losses.length === 0) return [];
  return [
    {
      message: `Rolling this change out loses the data in Redis. The base's only server, ${pod}, saves nothing to a volume that outlives its pod, so any new pod starts empty`,
      evidence: losses.map(({ observed }) => observed),
    },
  ];
}

/** Restarts of the app during an outage that stayed within its budget. */
export function appRestarts(run: RunIndex, findings: readonly Finding[]) {
  return faultsThatPassed('outage-within-budget', run, findings).flatMap((fault) => {
    const trouble = appDisruption(run, fault);
    if (trouble?.kind !== 'restarted') return [];
    return {
      message:
        "The app's own container restarted during a fault. The kubelet waits longer before each restart, so the next outage may last minutes",
      evidence: [
        `during fault ${fault.id}, ${trouble.pod} exited with code ${trouble.exitCode ?? 'unknown'}`,
      ],
    };
  });
}

/** Replicas that the Sentinels list at an old address, which `no-ghosts` tolerates. */
export function staleSentinelReplicas(run: RunIndex, findings: readonly Finding[]) {
  const check = run.topology.checks.find(({ id }) => id === 'no-ghosts');
  return faultsThatPassed('no-ghosts', run, findings).flatMap((fault) => {
    const risk = check?.risk?.(fault);
    return risk
      ? { message: risk.message, evidence: [`SENTINEL REPLICAS after fault ${fault.id}`] }
      : [];
  });
}

export function faultsThatPassed(
  check: CheckId,
  run: RunIndex,
  findings: readonly Finding[],
): readonly IndexedFault[] {
  const passed = findings.filter(({ id, verdict }) => id === check && verdict === 'pass');
  return run.faults.filter(({ id }) => passed.some(({ faultId }) => faultId === id));
}
