import type { PodState } from '../../model/kube/pod.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { CheckExemption } from '../../model/verdict/exemption.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { livePods, podUidOf } from '../../topology/state.ts';
import { isClaimed } from '../expectations.ts';
import { stalledDuring } from '../guards/host-stalls.ts';
import { type EventOf, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

type Scrape = EventOf<'metrics'>;

/** The run scrapes again for this long before it records a mismatch, µs. */
const retryWindowUs = 10_000_000;
/** The same answer this many times in a row is no accident. */
const confirmingScrapes = 5;

/**
 * `metrics`: after each fault, a server's exporter says that it is up and in the role that the
 * server itself reports, because alerts depend on that. Null when no exporter ever reported a Redis
 * server.
 */
export function metricsFinding(run: RunIndex): Finding | null {
  const exporters = exportersOf(run);
  const after = run.faults.flatMap((fault) => scrapesAfter(run, fault, exporters));
  if (exporters.size === 0) return null;
  const mismatches = after.filter((one) => one.mismatch !== null);
  const confirmed = mismatches.filter(({ said: scrape }) => !mayBeSlow(run, scrape));
  // A wrong answer after a fault that the plan claims to survive is not excused by another one.
  const worst =
    confirmed.find(({ claimed, isOld }) => claimed && !isOld) ??
    confirmed.find(({ isOld }) => isOld) ??
    confirmed[0];
  const first = worst ?? mismatches[0] ?? null;
  return {
    id: 'metrics',
    verdict: confirmed.length > 0 ? 'fail' : first || after.length === 0 ? 'inconclusive' : 'pass',
    expected:
      'after the fault, the exporter in each pod reports redis_up 1 and the role that its server has',
    observed:
      (first && `${first.mismatch}${first.isOld ? ', as it did before any fault' : ''}`) ??
      (after.length === 0
        ? 'no exporter was asked after a fault'
        : after.length === 1
          ? "1 answer, the same as the server's own"
          : `${after.length} answers, all the same as the servers' own`),
    evidence: shortened(
      (first ? mismatches : after).map(({ said: scrape, role }) => line(scrape, role)),
    ),
    ...(worst
      ? {
          symptoms: [
            { kind: 'exporter-wrong', up: worst.said.up, beforeFault: worst.isOld },
          ] as const,
          ...(!worst.isOld && { faultId: worst.said.faultId }),
        }
      : {}),
  };
}

/** The exporters for which embedded's stand-in gave no metrics. */
export function unjudgedExporters({ events }: RunIndex): readonly CheckExemption[] {
  return ofKind(events, 'metrics')
    .filter(({ refusal }) => refusal !== undefined)
    .map(({ container, refusal }) => ({
      type: 'stand-in-input',
      check: 'metrics',
      subject: { kind: 'data', name: `the metrics of the container ${container}` },
      reason: `embedded's exporter does not support ${refusal}; run with --provider kind`,
    }));
}

/** Pods that had a working exporter at some time, by name, with its container. */
function exportersOf(run: RunIndex): ReadonlySet<string> {
  const eventsByPod = Map.groupBy(ofKind(run.events, 'pod'), ({ pod }) => pod.name);
  // An upgrade may remove the container, or bring an image that the embedded provider leaves out.
  const isRemoved = ({ pod, container }: Scrape): boolean => {
    const states = (eventsByPod.get(pod) ?? [])
      .filter((event) => event.pod.containers.length > 0)
      .map((event) => event.pod.containers.some(({ name }) => name === container));
    return states.includes(true) && states.at(-1) === false;
  };
  const scrapes = ofKind(run.events, 'metrics');
  const refused = new Set(scrapes.filter(({ refusal }) => refusal).map(nameOf));
  return new Set(
    scrapes.flatMap((scrape) =>
      scrape.up === null || isRemoved(scrape) || refused.has(nameOf(scrape))
        ? []
        : [nameOf(scrape)],
    ),
  );
}

const nameOf = ({ pod, container }: Pick<Scrape, 'pod' | 'container'>) => `${pod}/${container}`;

interface JudgedScrape {
  readonly said: Scrape;
  /** The role that the server itself reports. */
  readonly role: string;
  readonly mismatch: string | null;
  /** Whether the plan claims that the set-up survives the fault. */
  readonly claimed: boolean;
  /** The exporter was wrong in the same way before the first fault, so no fault is to blame. */
  readonly isOld: boolean;
}

/** What the exporters of the servers that answered said after a fault. */
function scrapesAfter(
  run: RunIndex,
  fault: IndexedFault,
  exporters: ReadonlySet<string>,
): readonly JudgedScrape[] {
  return ofKind(run.events, 'metrics')
    .filter(({ faultId, stage }) => faultId === fault.id && stage === 'after')
    .filter((scrape) => exporters.has(nameOf(scrape)))
    .flatMap((scrape) => {
      const role = fault.after.views.get(scrape.uid)?.server?.replication.role;
      const claimed = isClaimed(fault, run.plan.faults.claims, 'metrics');
      return role === undefined
        ? []
        : [
            {
              said: scrape,
              role,
              mismatch: mismatchOf(scrape, role),
              claimed,
              isOld: wasWrongAtFirst(run, scrape),
            },
          ];
    });
}

function wasWrongAtFirst(run: RunIndex, later: Scrape): boolean {
  const scrape = ofKind(run.events, 'metrics').find((one) => nameOf(one) === nameOf(later));
  if (scrape?.stage !== 'before' || scrape.faultId !== run.faults[0]?.id) return false;
  if (mayBeSlow(run, scrape)) return false;
  const role = scrape.server?.role;
  return !!role && scrape.up === later.up && mismatchOf(scrape, role) !== null;
}

function mismatchOf(scrape: Scrape, role: string): string | null {
  const of = `the exporter of ${scrape.pod}`;
  if (scrape.up === null) return `${of} gives no answer (${scrape.error})`;
  if (!scrape.up) return `${of} reports redis_up 0, but the server answers as ${role}`;
  if (scrape.role !== null && scrape.role !== role) {
    return `${of} reports a ${scrape.role}, but the server says ${role}`;
  }
  return null;
}

/**
 * On a busy machine, silence or a server reported as down may be temporary, unless it is repeated.
 * A wrong role never is.
 */
function mayBeSlow(run: RunIndex, { up, atUs, error, asked }: Scrape): boolean {
  if (up === true || error === 'ECONNREFUSED') return false;
  return (
    up === null || (asked < confirmingScrapes && stalledDuring(run, atUs - retryWindowUs, atUs))
  );
}

function line({ pod, up, role, error }: Scrape, serverRole: string): string {
  if (up === null) return `${pod}: no answer (${error})`;
  return `${pod}: redis_up ${up ? 1 : 0}, role ${role ?? 'not reported'}; the server says ${serverRole}`;
}

/** Servers whose exporter was not asked after a fault. */
export function missingMetrics(run: RunIndex): readonly string[] {
  const exporters = exportersOf(run);
  const containers = new Map(
    [...exporters].map((name) => [name.split('/')[0], name.split('/')[1]]),
  );
  // The pods of a base have no exporter before the upgrade that adds one.
  const everAsked = new Set(ofKind(run.events, 'metrics').map(({ uid }) => podUidOf(uid)));
  const predatesExporter = ({ name, uid, containers: own }: PodState): boolean =>
    !everAsked.has(uid) && own.length > 0 && own.every((one) => one.name !== containers.get(name));
  return run.faults
    .filter(({ injectedUs }) => injectedUs !== null)
    .flatMap((fault) => {
      const asked = new Set(
        scrapesAfter(run, fault, exporters).map(({ said: scrape }) => scrape.uid),
      );
      return livePods(fault.after)
        .filter((pod) => containers.has(pod.name) && !predatesExporter(pod) && !asked.has(pod.uid))
        .map(({ name }) => `what the exporter of ${name} says after the fault`);
    });
}
