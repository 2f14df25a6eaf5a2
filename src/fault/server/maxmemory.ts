import type { FaultTarget } from '../../model/fault.ts';
import type { DisturbanceProof } from '../../provider/disturbance.ts';
import type { Fault, Hold, Injection } from '../fault.ts';
import { halfTimeoutMs } from '../node/disturb.ts';
import { aimedMaster } from '../targets.ts';

const setting = 'maxmemory';
/** Less memory than an empty server uses, bytes, so the server is full whatever it holds. */
const oneByte = '1';

/**
 * Gives the slot's master no memory for more data: it refuses writes and still serves reads. With
 * the policy `noeviction` (Redis's default) nothing is lost; with a policy that evicts keys,
 * acknowledged writes are.
 */
export const maxmemory: Fault = {
  name: 'maxmemory',
  victimWas: 'out of memory',
  summary: "Fills the master's memory: it refuses writes, and must not lose any that it accepted",
  class: 'one-pod',
  ends: 'never',
  losses: 'none',
  takeover: 'none',
  refusesWrites: true,
  fillsMemory: true,
  shownBy: 'its-hold',
  // With an eviction policy, all keys may be evicted.
  needs: () => ['own-data'],
  choose: (choice) => [aimedMaster(choice, setting)],
  async inject(injection) {
    const holds: Hold[] = [];
    for (const target of injection.targets) holds.push(await fill(injection, target));
    return holds;
  },
  lastsMs: halfTimeoutMs,
};

async function fill(injection: Injection, target: FaultTarget): Promise<Hold> {
  const limit = async () => {
    const reply = await injection.ask(target, ['CONFIG', 'GET', setting]);
    return Array.isArray(reply) ? String(reply[1]) : '';
  };
  const undo = ['CONFIG', 'SET', setting, await limit()];
  await injection.arm(target, [undo]);
  await injection.ask(target, ['CONFIG', 'SET', setting, oneByte]);
  return {
    what: `the memory of ${target.pod}`,
    proof: () => refusesWrites(injection, target),
    async release() {
      const current = await limit();
      if (current === oneByte) await injection.ask(target, undo);
      await injection.arm(target, []);
      return current === oneByte ? null : `its ${setting} was ${current} already`;
    },
  };
}

/** Tries a write that would change nothing if it were accepted (SETRANGE with an empty value). */
async function refusesWrites(injection: Injection, target: FaultTarget): Promise<DisturbanceProof> {
  const write = ['SETRANGE', injection.keyOf(target), '0', ''];
  const reply = await injection.ask(target, write).then(
    () => 'it takes writes',
    (error: Error) => error.message,
  );
  return / OOM\b/.test(reply)
    ? { hit: true, detail: 'it refuses writes with OOM' }
    : { hit: false, detail: reply };
}
