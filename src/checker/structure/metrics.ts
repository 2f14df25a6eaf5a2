import type { Finding } from '../../model/finding.ts';
import { livePods } from '../../topology/state.ts';
import { shortened } from '../evidence.ts';
import { isClaimed } from '../expectations.ts';
import { stalledDuring } from '../guards/host-stalls.ts';
import { type EventOf, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

type Said = EventOf<'metrics'>;

/** The run repeats its question for this long before it records a wrong answer, µs. */
const askedForUs = 10_000_000;
/** The same answer this many times in a row is no accident. */
const often = 5;

/**
 * `metrics`: after each fault, a server's exporter says that it is up and in the role that the
 * server itself reports, because alerts depend on that. Null when no exporter ever reported a Redis
 * server.
 */
export function metricsFinding(run: RunIndex): Finding | null {
  const exporters = exportersOf(run);
  const after = run.faults.flatMap((fault) => saidAfter(run, fault, exporters));
  if (exporters.size === 0) return null;
  const wrong = after.filter((one) => one.wrong !== null);
  const sure = wrong.filter(({ said }) => !mayBeSlow(run, said));
  // A wrong answer after a fault that the plan claims to survive is not excused by another one.
  const worst = sure.find(({ claimed }) => claimed) ?? sure[0];
  const first = worst ?? wrong[0] ?? null;
  return {
    id: 'metrics',
    verdict: sure.length > 0 ? 'fail' : first || after.length === 0 ? 'inconclusive' : 'pass',
    expected:
      'after the fault, the exporter in each pod reports redis_up 1 and the role that its server has',
    observed:
      first?.wrong ??
      (after.length === 0
        ? 'no exporter was asked after a fault'
        : `${after.length} answers, all the same as the servers' own`),
    evidence: shortened((first ? wrong : after).map(({ said, role }) => line(said, role))),
    ...(worst
      ? {
          symptoms: [{ kind: 'exporter-wrong', up: worst.said.up }] as const,
          faultId: worst.said.faultId,
        }
      : {}),
  };
}

/** Pods that had a working exporter at some time, by name, with its container. */
function exportersOf(run: RunIndex): ReadonlySet<string> {
  return new Set(
    ofKind(run.events, 'metrics').flatMap((said) => (said.up === null ? [] : [nameOf(said)])),
  );
}

const nameOf = ({ pod, container }: Pick<Said, 'pod' | 'container'>) => `${pod}/${container}`;

interface Judged {
  readonly said: Said;
  /** The role that the server itself reports. */
  readonly role: string;
  readonly wrong: string | null;
  /** Whether the plan claims that the set-up survives the fault. */
  readonly claimed: boolean;
}

/** What the exporters of the servers that answered said after a fault. */
function saidAfter(
  { events, plan }: RunIndex,
  fault: IndexedFault,
  exporters: ReadonlySet<string>,
): readonly Judged[] {
  return ofKind(events, 'metrics')
    .filter(({ faultId, stage }) => faultId === fault.id && stage === 'after')
    .filter((said) => exporters.has(nameOf(said)))
    .flatMap((said) => {
      const role = fault.after.views.get(said.uid)?.server?.replication.role;
      const claimed = isClaimed(fault.name, plan.faults.claims);
      return role === undefined ? [] : [{ said, role, wrong: wrongOf(said, role), claimed }];
    });
}

function wrongOf(said: Said, role: string): string | null {
  const of = `the exporter of ${said.pod}`;
  if (said.up === null) return `${of} gives no answer (${said.error})`;
  if (!said.up) return `${of} reports redis_up 0, but the server answers as ${role}`;
  if (said.role !== null && said.role !== role) {
    return `${of} reports a ${said.role}, but the server says ${role}`;
  }
  return null;
}

/**
 * On a busy machine, silence or a server reported as down may be temporary, unless it is repeated.
 * A wrong role never is.
 */
function mayBeSlow(run: RunIndex, { up, atUs, error, asked }: Said): boolean {
  if (up === true || error === 'ECONNREFUSED') return false;
  return up === null || (asked < often && stalledDuring(run, atUs - askedForUs, atUs));
}

function line({ pod, up, role, error }: Said, own: string): string {
  if (up === null) return `${pod}: no answer (${error})`;
  return `${pod}: redis_up ${up ? 1 : 0}, role ${role ?? 'not told'}; the server says ${own}`;
}

/** Servers whose exporter was not asked after a fault. */
export function missingMetrics(run: RunIndex): readonly string[] {
  const exporters = exportersOf(run);
  const containers = new Map([...exporters].map((name) => [name.split('/')[0], name]));
  return run.faults
    .filter(({ injectedUs }) => injectedUs !== null)
    .flatMap((fault) => {
      const asked = new Set(saidAfter(run, fault, exporters).map(({ said }) => said.uid));
      return livePods(fault.after)
        .filter(({ name, uid }) => containers.has(name) && !asked.has(uid))
        .map(({ name }) => `what the exporter of ${name} says after the fault`);
    });
}
