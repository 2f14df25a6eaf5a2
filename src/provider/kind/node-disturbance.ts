import { InfrastructureError } from '../../model/errors.ts';
import { type ProcessResult, runProcess } from '../../platform/process.ts';
import { delayCountsScript, delayProof } from '../delay.ts';
import { fillProof } from '../disk.ts';
import {
  cutProof,
  type Disturbance,
  type DisturbanceProof,
  type Disturbed,
  droppedPackets,
  lossProof,
} from '../disturbance.ts';
import type { Undo, UndoLog } from '../provider.ts';
import type { ContainerRuntime } from './container-runtime.ts';
import { spaceScript } from './disk-scripts.ts';
import {
  beginScript,
  cordonedScript,
  countScript,
  dialScript,
  healScript,
  pausedScript,
  targetOf,
} from './node-scripts.ts';
import type { PodOnNode } from './pod-on-node.ts';

interface NodeDisturbanceUndo extends Undo {
  readonly kind: 'node-disturbance';
  readonly provider: ContainerRuntime['program'];
  readonly node: string;
  readonly name: string;
}

const scriptTimeoutMs = 20_000;

/** Disturbances on a kind node, done with `docker exec` in the node's namespaces. */
export function createNodeDisturbances(
  runtime: ContainerRuntime,
  undo: UndoLog,
  controlPlane: string,
) {
  const { program } = runtime;
  return async (
    pod: PodOnNode,
    witness: PodOnNode | null,
    disturbance: Disturbance,
    { name, healAfterMs }: { readonly name: string; readonly healAfterMs: number },
    signal: AbortSignal,
  ): Promise<Disturbed> => {
    const on = (node: string, script: string, during: AbortSignal) =>
      onNode(program, node, script, during);
    const dial = async (during: AbortSignal) =>
      disturbance.how === 'cut' && witness !== null
        ? dialled(await on(witness.node, dialScript(witness.uid, disturbance), during))
        : 'silent';
    if (disturbance.how === 'cut') {
      const before = await dial(signal);
      const { ip, port } = disturbance.witness;
      if (before !== 'connected') {
        throw new InfrastructureError(
          `cannot tell a cut: ${witness?.name} is ${before} at ${ip}:${port} before it; expected a connection`,
        );
      }
    }
    // What the API server knows about a node is changed from the control plane, which has the
    // credentials.
    const node = disturbance.how === 'cordon' ? controlPlane : pod.node;
    const record: NodeDisturbanceUndo = { kind: 'node-disturbance', provider: program, node, name };
    const undoId = await undo.record(record);
    const heal = async (during: AbortSignal) => {
      const inForce = await healOn(record, during);
      await undo.done(undoId);
      return inForce;
    };
    const target = targetOf(pod, disturbance);
    const begun = await on(node, beginScript(name, target, disturbance, healAfterMs), signal).catch(
      (error: unknown) => error,
    );
    if (begun instanceof Error || (begun as ProcessResult).exitCode !== 0) {
      await heal(AbortSignal.timeout(scriptTimeoutMs)).catch(() => {}); // else it stays in the journal
      const said = begun instanceof Error ? begun.message : saidBy(begun as ProcessResult);
      throw new InfrastructureError(
        `cannot ${disturbance.how} pod ${pod.name} from its node ${pod.node}: ${said}`,
      );
    }
    const proof = async (during: AbortSignal): Promise<DisturbanceProof> => {
      if (disturbance.how === 'fill')
        return fillProof(saidBy(await on(node, spaceScript(name), during)));
      if (disturbance.how === 'slow')
        return delayProof(saidBy(await on(node, delayCountsScript(name), during)), disturbance);
      if (disturbance.how !== 'cut') {
        const script = disturbance.how === 'pause' ? pausedScript(name) : cordonedScript(pod.node);
        const shown = await on(node, script, during);
        return shown.exitCode === 0
          ? { hit: true, detail: saidBy(shown) }
          : { hit: false, detail: saidBy(shown) };
      }
      const peer = disturbance.percent === undefined ? await dial(during) : 'silent';
      const listed = await on(pod.node, countScript(pod.uid, name), during);
      const listing = listed.stdout.toString('utf8');
      return disturbance.percent === undefined
        ? cutProof(droppedPackets(listing), peer, disturbance.answer, disturbance.witnessName)
        : lossProof(listing, disturbance.percent);
    };
    return { proof, heal };
  };
}

/**
 * Heals a disturbance from the journal. Idempotent: the timer may have healed it, or the node may
 * be gone with its cluster.
 */
export async function undoNodeDisturbance(undo: Undo, signal: AbortSignal): Promise<void> {
  const { kind, provider, name } = undo as NodeDisturbanceUndo;
  const ours = kind === 'node-disturbance' && /^rkc-[a-z0-9-]+$/.test(name);
  if (!ours || (provider !== 'docker' && provider !== 'podman')) {
    throw new InfrastructureError(`not a disturbance of ours: ${JSON.stringify(undo)}`);
  }
  await healOn(undo as NodeDisturbanceUndo, signal);
}

async function healOn(
  { provider, node, name }: NodeDisturbanceUndo,
  signal: AbortSignal,
): Promise<boolean> {
  const done = await onNode(provider, node, healScript(name), signal);
  if (done.exitCode === 0) return done.stdout.toString('utf8').includes('healed');
  // A node that does not run has neither processes nor namespaces.
  if (isNodeGone(done)) return false;
  throw new InfrastructureError(`cannot heal ${name} on node ${node}: ${saidBy(done)}`);
}

export function isNodeGone({ stderr }: ProcessResult): boolean {
  return /No such container|no such container|is not running/.test(stderr.toString('utf8'));
}

export async function onNode(
  program: ContainerRuntime['program'],
  node: string,
  script: string,
  signal: AbortSignal,
  timeoutMs = scriptTimeoutMs,
): Promise<ProcessResult> {
  return runProcess(program, ['exec', '-i', node, 'bash', '-s'], {
    timeoutMs,
    signal,
    stdin: script,
  });
}

/** timeout(1) exits with 124 when the time is up, and bash with 1 when the port is closed. */
function dialled({ exitCode, stderr }: ProcessResult): 'connected' | 'refused' | 'silent' {
  if (exitCode === 0) return 'connected';
  if (exitCode === 124) return 'silent';
  if (exitCode === 1) return 'refused';
  throw new InfrastructureError(`a peer's connection cannot be tried: ${stderr.toString('utf8')}`);
}

export function saidBy({ stdout, stderr, exitCode }: ProcessResult): string {
  const said = `${stdout.toString('utf8')}${stderr.toString('utf8')}`.trim();
  return said === '' ? `exit code ${exitCode}` : said.slice(-400);
}
