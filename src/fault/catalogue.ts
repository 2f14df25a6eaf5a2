import type { DoseTraits } from '../model/dose.ts';
import type {
  FaultClass,
  FaultName,
  FaultRecord,
  FaultTarget,
  Prediction,
} from '../model/fault.ts';
import { stepsOf } from '../model/fault-step.ts';
import type { Plan } from '../model/plan.ts';
import { type BatteryEntry, battery } from '../model/suite.ts';
import type { Timing } from '../topology/topology.ts';
import type { Fault, FaultTraits } from './fault.ts';
import { allReboot } from './node/all-reboot.ts';
import { blackhole } from './node/blackhole.ts';
import { busPartition } from './node/bus-partition.ts';
import { containerRestart } from './node/container-restart.ts';
import { delay } from './node/delay.ts';
import { diskFull } from './node/disk-full.ts';
import { diskStall } from './node/disk-stall.ts';
import { dns } from './node/dns.ts';
import { longOutage } from './node/long-outage.ts';
import { loss } from './node/loss.ts';
import { nodeDrain } from './node/node-drain.ts';
import { nodeStop } from './node/node-stop.ts';
import { partition } from './node/partition.ts';
import { partitionReset } from './node/partition-reset.ts';
import { powerLoss } from './node/power-loss.ts';
import { processKill } from './node/process-kill.ts';
import { processPause, stall } from './node/process-pause.ts';
import { zoneOutage } from './node/zone-outage.ts';
import { noop } from './noop.ts';
import { allDelete } from './pods/all-delete.ts';
import { allDeleteWithClaims } from './pods/all-delete-with-claims.ts';
import { deleteWithClaim } from './pods/delete-with-claim.ts';
import { imageUpgrade } from './pods/image-upgrade.ts';
import { lateMaster } from './pods/late-master.ts';
import { masterDelete } from './pods/master-delete.ts';
import { operatorAway } from './pods/operator-away.ts';
import { podZero } from './pods/pod-zero.ts';
import { proxyDelete } from './pods/proxy-delete.ts';
import { replicaDelete } from './pods/replica-delete.ts';
import { reusedAddress } from './pods/reused-address.ts';
import { rollingRestart } from './pods/rolling-restart.ts';
import { scale } from './pods/scale.ts';
import { allSentinelsDelete, sentinelDelete } from './pods/sentinel-delete.ts';
import { shardDelete } from './pods/shard-delete.ts';
import { startWithoutDns } from './pods/start-without-dns.ts';
import { twoMasters } from './pods/two-masters.ts';
import { upgrade } from './pods/upgrade.ts';
import { busyScript } from './server/busy-script.ts';
import { failover } from './server/failover.ts';
import { maxmemory } from './server/maxmemory.ts';
import { reshard } from './server/reshard.ts';

/** A name without an entry does not compile. The help lists the faults in this order. */
const catalogue: Readonly<Record<FaultName, Fault>> = {
  'master-delete': masterDelete,
  'replica-delete': replicaDelete,
  'proxy-delete': proxyDelete,
  'sentinel-delete': sentinelDelete,
  'all-sentinels-delete': allSentinelsDelete,
  'shard-delete': shardDelete,
  'all-delete': allDelete,
  'late-master': lateMaster,
  'reused-address': reusedAddress,
  'pod-zero': podZero,
  'start-without-dns': startWithoutDns,
  'two-masters': twoMasters,
  'delete-with-claim': deleteWithClaim,
  'all-delete-with-claims': allDeleteWithClaims,
  'rolling-restart': rollingRestart,
  'image-upgrade': imageUpgrade,
  upgrade,
  'process-kill': processKill,
  'container-restart': containerRestart,
  'process-pause': processPause,
  stall,
  blackhole,
  partition,
  'partition-reset': partitionReset,
  'bus-partition': busPartition,
  'long-outage': longOutage,
  'node-stop': nodeStop,
  'node-drain': nodeDrain,
  'zone-outage': zoneOutage,
  'all-reboot': allReboot,
  loss,
  dns,
  delay,
  maxmemory,
  'busy-script': busyScript,
  'disk-full': diskFull,
  'disk-stall': diskStall,
  'power-loss': powerLoss,
  reshard,
  failover,
  scale,
  'operator-away': operatorAway,
  noop,
  none: { ...noop, name: 'none', aims: 'any' },
};

const faults: readonly Fault[] = Object.values(catalogue).filter(({ name }) => name !== 'none');

export function findFault(name: FaultName): Fault {
  return catalogue[name];
}

/** A fault as its event names it. */
export interface RecordedFault {
  readonly name: FaultName;
  readonly traits?: DoseTraits | undefined;
}

/** What the checker may know of a fault. A name alone does not tell what depends on the dose. */
export function traitsOf(fault: RecordedFault): FaultTraits;
export function traitsOf(fault: RecordedFault | FaultName): Omit<FaultTraits, keyof DoseTraits>;
export function traitsOf(fault: RecordedFault | FaultName): FaultTraits {
  if (typeof fault === 'string') return findFault(fault);
  const { name, traits } = fault;
  if (!traits) return findFault(name);
  return { ...findFault(name), ...traits, ...(traits.joint && { class: 'majority' }) };
}

/**
 * When a replica is expected to take over, counted from the victim's exit. Null when none can,
 * because no master goes away or no replica or voting majority remains, and when no failure has to
 * be detected first.
 */
export function promotionAfter(
  fault: RecordedFault,
  targets: readonly FaultTarget[],
  { promotion }: Pick<Timing, 'promotion'>,
): Prediction | null {
  const { class: faultClass, takeover } = traitsOf(fault);
  const isMaster = targets.some(({ role }) => role === 'master');
  const isDetected = takeover !== 'none' && takeover !== 'commanded';
  return isMaster && faultClass === 'one-pod' && isDetected ? promotion : null;
}

/** Whether the pods' nodes decide which servers the fault takes. */
export function dependsOnPlacement(name: FaultName): boolean {
  const fault = findFault(name);
  return fault.takesNode === true && fault.class !== 'all';
}

/** Every Kubernetes delete begins with SIGTERM. */
export function isGraceful({ name }: Pick<FaultRecord, 'name'>): boolean {
  const { ends, losses, harmless } = traitsOf({ name });
  return ends === 'exit' && losses === 'none' && !harmless;
}

export function isAbrupt(name: FaultRecord['name']): boolean {
  const { losses } = traitsOf({ name });
  return losses === 'sudden-death' || losses === 'power' || losses === 'unsynced';
}

export const faultTable: readonly [FaultName, string][] = faults.map(({ name, summary }) => [
  name,
  summary,
]);

export const builtFaults: readonly FaultName[] = faults.map((fault) => fault.name);

/** The class that `--claims` must name for a row of the suite to count. */
export function classOfRow({ id, fault }: Pick<BatteryEntry, 'id' | 'fault'>): FaultClass {
  return battery.some((row) => row.id === id && row.group) ? 'majority' : findFault(fault).class;
}

/** Whether a plan's faults or assertions are those of a restore drill. For its guards, see `setup.drill`. */
export function isDrill({ faults, assert }: Plan): boolean {
  return (
    (faults.backup ?? faults.restore ?? assert.restoreLossMs) !== undefined ||
    stepsOf(faults).some(({ fault }) => findFault(fault).isDrill)
  );
}
