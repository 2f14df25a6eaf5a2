import { InfrastructureError, UnsuitableFaultError } from '../../model/errors.ts';
import { canaryProof } from '../disk.ts';
import { startStall } from '../disk-stall.ts';
import type { DisturbanceProof } from '../disturbance.ts';
import type { DiskOptions, Provider, Undo, UndoLog } from '../provider.ts';
import { type ContainerRuntime, nodeContainers } from './container-runtime.ts';
import {
  canaryScript,
  provideScript,
  removeScript,
  shutDownScript,
  stallScript,
  syncScript,
  thawScript,
  unsuitableExitCode,
} from './disk-scripts.ts';
import { isNodeGone, onNode, saidBy } from './node-disturbance.ts';

interface NodeDisksUndo extends Undo {
  readonly kind: 'node-disks';
  readonly provider: ContainerRuntime['program'];
  readonly node: string;
}

/** A script may wait for the node to boot, or for all test data to be written. */
const scriptTimeoutMs = 60_000;

/** The disks of a cluster's claims: ext4 on loop devices, mounted inside the nodes. */
export interface NodeDisks {
  provide(options: DiskOptions, signal: AbortSignal): Promise<void>;
  sync(signal: AbortSignal): Promise<void>;
  /** Its undo is that of the node's disks, which thaws them first. */
  readonly stall: NonNullable<Provider['stallDisk']>;
  /** Stops the node's pods, and makes its disks drop what was not synced. The node must end next. */
  shutDown(node: string, signal: AbortSignal): Promise<void>;
  powerLossProof(claim: string, signal: AbortSignal): Promise<DisturbanceProof>;
  /** What cannot be removed stays in the journal, so that the cluster is not used again. */
  remove(signal: AbortSignal): Promise<void>;
}

export function createNodeDisks(
  { program }: ContainerRuntime,
  clusterName: string,
  undo: UndoLog,
): NodeDisks {
  const recorded: { readonly record: NodeDisksUndo; readonly undoId: string }[] = [];
  let lastCut: { readonly node: string; readonly disks: readonly string[] } | null = null;
  const run = async (what: string, node: string, script: string, signal: AbortSignal) => {
    const done = await onNode(program, node, script, signal, scriptTimeoutMs);
    if (done.exitCode === 0) return done.stdout.toString('utf8');
    const message = `cannot ${what} on node ${node}: ${saidBy(done)}`;
    if (done.exitCode === unsuitableExitCode) throw new UnsuitableFaultError(message);
    throw new InfrastructureError(message);
  };
  return {
    async provide({ sizeBytes }, signal) {
      for (const { name: node } of await nodeContainers(program, clusterName, signal)) {
        const record: NodeDisksUndo = { kind: 'node-disks', provider: program, node };
        recorded.push({ record, undoId: await undo.record(record) });
        await run('make disks', node, provideScript(sizeBytes), signal);
      }
    },
    async sync(signal) {
      for (const { record } of recorded)
        await run('sync the disks', record.node, syncScript, signal);
    },
    stall({ node, claim, healAfterMs }, signal) {
      const script = stallScript(claim, Math.ceil(healAfterMs / 1000));
      const ensureThawed = async (during: AbortSignal) => {
        await run('thaw the disks', node, thawScript, during);
      };
      return startStall(
        [program, 'exec', '-i', node, 'bash', '-c', script],
        process.env,
        ensureThawed,
        signal,
      );
    },
    async shutDown(node, signal) {
      lastCut = null;
      const inUse = await run('shut down the disks', node, shutDownScript, signal);
      lastCut = { node, disks: inUse.split('\n') };
    },
    async powerLossProof(claim, signal) {
      const disk = lastCut?.disks.find((name) => name.endsWith(`_${claim}`));
      if (lastCut === null || disk === undefined) {
        return { hit: false, detail: `claim ${claim} was not on a disk that lost power` };
      }
      return canaryProof(await run('read a disk', lastCut.node, canaryScript(disk), signal));
    },
    async remove(signal) {
      await Promise.allSettled(
        recorded.splice(0).map(async ({ record, undoId }) => {
          await undoNodeDisks(record, signal);
          await undo.done(undoId);
        }),
      );
    },
  };
}

/** Removes a node's disks. Idempotent: a node that does not run has no mounts or devices. */
export async function undoNodeDisks(undo: Undo, signal: AbortSignal): Promise<void> {
  const { kind, provider, node } = undo as NodeDisksUndo;
  const ours = kind === 'node-disks' && /^rkc-[a-z0-9.-]+$/.test(node);
  if (!ours || (provider !== 'docker' && provider !== 'podman')) {
    throw new InfrastructureError(`not a node of ours: ${JSON.stringify(undo)}`);
  }
  const done = await onNode(provider, node, removeScript, signal, scriptTimeoutMs);
  if (done.exitCode === 0 || isNodeGone(done)) return;
  throw new InfrastructureError(`cannot remove the disks of node ${node}: ${saidBy(done)}`);
}
