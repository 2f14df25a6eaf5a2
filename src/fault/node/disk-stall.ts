import { InfrastructureError } from '../../model/errors.ts';
import { doseOf, eitherOutcome, stallTraits, untilHealed } from '../dose.ts';
import type { Fault } from '../fault.ts';
import { missingClaim } from '../server/persistence.ts';
import { aimedMaster } from '../targets.ts';
import { halfTimeoutMs } from './disturb.ts';

/** A write to a working disk is done well before this. */
const landedAfterMs = 300;

/**
 * Freezes the master's data volume, like a network disk that has lost its connection. A server with
 * an append-only file blocks at its next write, and answers nobody until the disk does.
 */
export const diskStall: Fault = {
  name: 'disk-stall',
  victimWas: 'left waiting for its disk',
  summary: "Freezes the master's data volume for a while: every write to it waits",
  class: 'one-pod',
  ends: 'never',
  ...eitherOutcome,
  ...untilHealed,
  shownBy: 'its-proof',
  needs: () => ['node-access', 'disk-power'],
  unmetRequirement: missingClaim,
  // A Sentinel beside the server may keep its configuration on the same volume.
  dosing: { traits: (dose, timing) => ({ ...stallTraits(dose, timing), blocksSentinels: true }) },
  choose: (choice) => [aimedMaster(choice, 'disk-stall')],
  before: (run) => run.requireDiskWrites(),
  async inject(injection) {
    const { provider, targets, nodeOf, claimOf, healAfterMs, signal } = injection;
    const [target] = targets;
    if (!target || !provider.stallDisk) {
      throw new InfrastructureError(`${provider.name} cannot freeze a disk`);
    }
    const where = { node: nodeOf(target), claim: claimOf(target) };
    const disk = await provider.stallDisk({ ...where, healAfterMs }, signal);
    return [
      {
        what: `the volume of ${target.pod}`,
        proof: (until) => disk.proof(landedAfterMs, until),
        measureDose: (until) => disk.proof(0.9 * doseOf(injection).durationMs, until),
        release: (until) => disk.thaw(until).then(() => null),
      },
    ];
  },
  async whileHeld(run) {
    await run.awaitDuration();
    await run.awaitClientsOfNewMaster();
  },
  lastsMs: halfTimeoutMs,
};
