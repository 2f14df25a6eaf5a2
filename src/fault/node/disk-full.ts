import type { FaultTarget } from '../../model/fault.ts';
import type { DisturbanceProof } from '../../provider/disturbance.ts';
import { untilHealed } from '../dose.ts';
import type { Fault, Injection } from '../fault.ts';
import {
  missingClaim,
  nullIfUnanswered,
  persistenceInfo,
  refusalOf,
} from '../server/persistence.ts';
import { aimedMaster } from '../targets.ts';
import { disturbAll, halfTimeoutMs } from './disturb.ts';

/**
 * Leaves no space on the master's data volume. The server may refuse writes, exit or be replaced,
 * but it must keep what it acknowledged.
 */
export const diskFull: Fault = {
  name: 'disk-full',
  victimWas: 'out of disk space',
  summary:
    "Fills the master's data volume: it may refuse writes or exit, and must not lose any that it accepted",
  class: 'one-pod',
  ends: 'never',
  losses: 'none',
  takeover: 'free',
  ...untilHealed,
  answersWith: 'MISCONF',
  shownBy: 'its-proof',
  needs: () => ['node-access', 'disk-space'],
  unmetRequirement: missingClaim,
  choose: (choice) => [aimedMaster(choice, 'disk-full')],
  before: (run) => run.requireDiskWrites(),
  async inject(injection) {
    const [target] = injection.targets;
    if (!target) return [];
    const claim = injection.claimOf(target);
    const exits = exitsOf(injection, target);
    const holds = await disturbAll(injection, () => ({ how: 'fill', claim }));
    return holds.map(({ proof, release }) => ({
      what: `the volume of ${target.pod}`,
      async proof(until) {
        const { hit, detail } =
          exitsOf(injection, target) > exits
            ? { hit: true, detail: 'the server exited' }
            : await failedWrite(injection, target);
        const volume = hit ? await proof?.(until) : undefined;
        return volume
          ? { ...volume, detail: `${volume.detail}, and ${detail}` }
          : { hit: false, detail };
      },
      async release(until) {
        const anomaly = await release(until);
        // Redis retries a snapshot only while a save rule is due, which it need not be for ours.
        const info = await persistenceInfo(injection, target).catch(() => null);
        if (info?.get('aof_enabled') === '0' && info.get('rdb_last_bgsave_status') === 'err') {
          await refusalOf(injection, target, 'BGSAVE');
        }
        return anomaly;
      },
    }));
  },
  async whileHeld(run) {
    await run.awaitDuration();
    await run.outlastLivenessProbes();
    await run.awaitClientsOfNewMaster();
  },
  afterRelease: (run) => run.awaitNextStart(),
  lastsMs: halfTimeoutMs,
};

/** How often the server's container has ended. */
function exitsOf({ servers }: Injection, { uid, container }: FaultTarget): number {
  const pod = servers().world.pods.get(uid)?.pod;
  const own = pod?.containers.find(({ name }) => name === container);
  return own ? own.restarts + (own.state === 'running' ? 0 : 1) : 0;
}

/** The load makes a server write its append-only file. One without it is asked for a snapshot. */
async function failedWrite(injection: Injection, target: FaultTarget): Promise<DisturbanceProof> {
  const info = await persistenceInfo(injection, target).catch(nullIfUnanswered);
  if (info === null) return { hit: false, detail: 'the server does not answer INFO' };
  const failed = ['aof_last_write_status', 'rdb_last_bgsave_status'].find(
    (field) => info.get(field) === 'err',
  );
  if (failed) return { hit: true, detail: `the server reports ${failed}:err` };
  const refusal =
    info.get('aof_enabled') === '0' ? await refusalOf(injection, target, 'BGSAVE') : null;
  return { hit: false, detail: refusal ?? 'no write to the disk has failed' };
}
