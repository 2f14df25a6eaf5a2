import { InfrastructureError } from '../../model/errors.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { systemClock } from '../../platform/clock.ts';
import type { DisturbanceProof } from '../../provider/disturbance.ts';
import type { Fault, Injection } from '../fault.ts';
import { halfTimeoutMs } from '../node/disturb.ts';
import { aimedMaster, masterTargets } from '../targets.ts';

/** How long one MIGRATE may take, ms; both servers are blocked meanwhile. */
const migrateTimeoutMs = 5000;
/** How long clients are redirected key by key (ASK) before the slot gets its new owner, ms. */
const askPhaseMs = 500;

/**
 * Moves a slot that is under load to another master and back, as `redis-cli --cluster reshard`
 * does. The keys move one by one, so clients get ASK, then TRYAGAIN for a transaction whose keys
 * are on both servers, and MOVED at the end.
 */
export const reshard: Fault = {
  name: 'reshard',
  victimWas: 'resharded',
  summary:
    'Moves a slot under load to another master, key by key, and back: clients get ASK, TRYAGAIN and MOVED',
  class: 'one-pod',
  ends: 'never',
  losses: 'none',
  takeover: 'none',
  refusesWrites: false,
  movesSlots: true,
  shownBy: 'its-hold',
  // If the run is killed half-way, the slot stays split between two servers.
  needs: () => ['own-data'],
  only: 'cluster',
  choose(choice) {
    const from = aimedMaster(choice, 'reshard');
    const to = masterTargets(choice).find(({ uid }) => uid !== from.uid);
    if (from.nodeId !== null && to) return [from, to];
    throw new InfrastructureError(
      from.nodeId === null
        ? `reshard: ${from.pod} is not part of a Redis Cluster, so there are no slots to move`
        : `reshard: ${from.pod} is the only master, so there is no other master to move its slots to`,
    );
  },
  async inject(injection) {
    const [from, to] = injection.targets;
    if (!from || !to) return [];
    const { key, slot } = injection.busyKeyOf(from);
    await move(injection, slot, from, to);
    const proof = () => provesRedirect(injection, from, to, key);
    const release = async () => {
      await move(injection, slot, to, from);
      return null;
    };
    const what = `slot ${slot} of ${from.pod}`;
    return [
      { what, proof, release },
      { what: `slot ${slot} at ${to.pod}`, proof, release: async () => null },
    ];
  },
  lastsMs: halfTimeoutMs,
};

/**
 * In the order of the documentation (CLUSTER SETSLOT), so that no client is sent to a server that
 * does not have the key yet.
 */
async function move(injection: Injection, slot: number, from: FaultTarget, to: FaultTarget) {
  const set = (target: FaultTarget, ...state: string[]) =>
    injection.ask(target, ['CLUSTER', 'SETSLOT', String(slot), ...state]);
  await set(to, 'IMPORTING', from.nodeId ?? '');
  await set(from, 'MIGRATING', to.nodeId ?? '');
  const migrate = (key: string) => [
    ...['MIGRATE', to.ip, String(injection.portOf(to)), key, '0', String(migrateTimeoutMs)],
    ...injection.migrateAuth,
  ];
  for (;;) {
    const keys = await injection.ask(from, ['CLUSTER', 'GETKEYSINSLOT', String(slot), '1']);
    const [key] = Array.isArray(keys) ? keys.map(String) : [];
    if (key === undefined) break;
    await injection.ask(from, migrate(key), 2 * migrateTimeoutMs);
  }
  await systemClock.sleep(askPhaseMs, injection.signal);
  await set(to, 'NODE', to.nodeId ?? '');
  await set(from, 'NODE', to.nodeId ?? '');
}

/** Checks that a client that asks the old owner for the key is redirected to the new one. */
async function provesRedirect(
  injection: Injection,
  from: FaultTarget,
  to: FaultTarget,
  key: string,
): Promise<DisturbanceProof> {
  const reply = await injection.ask(from, ['EXISTS', key]).then(
    () => `${from.pod} has ${key}`,
    (error: Error) => error.message,
  );
  return / MOVED \d+ /.test(reply)
    ? { hit: true, detail: `${from.pod} sends clients of ${key} on to ${to.pod}` }
    : { hit: false, detail: reply };
}
