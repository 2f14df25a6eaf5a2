import { spawn } from 'node:child_process';
import { InfrastructureError } from '../../model/errors.ts';
import { runOrThrow, runProcess } from '../../platform/process.ts';
import { identify, isAlive, type ProcessIdentity } from '../../platform/process-identity.ts';
import { waitFor } from '../../platform/wait.ts';
import type { Undo, UndoLog } from '../provider.ts';
import type { ContainerRuntime } from './container-runtime.ts';
import { podSubnet } from './pod-firewall.ts';

interface NodePowerUndo extends Undo {
  readonly kind: 'node-power';
  readonly provider: ContainerRuntime['program'];
  readonly node: string;
  /** The timer process that restarts the node if the run fails to. */
  readonly timer: ProcessIdentity;
}

const commandTimeoutMs = 30_000;
/**
 * The time from power-on until the node's own pods run, which includes systemd, containerd and the
 * kubelet on a busy machine, ms.
 */
const bootTimeoutMs = 120_000;

/**
 * kind's nodes are containers that keep their disk, so killing one is like a power failure:
 * everything on it is gone at once, without closing any connection. Nothing on the node can start
 * it again, so the timer for that is a separate process, which outlives us.
 */
export function createNodePower({ program }: ContainerRuntime, undo: UndoLog, nodeCount: number) {
  const off = new Map<string, { readonly undoId: string; readonly timer: ProcessIdentity }>();
  return {
    /** @param lastAct runs once the undo is recorded; the node stops even if it fails */
    async off(
      node: string,
      healAfterMs: number,
      signal: AbortSignal,
      lastAct?: () => Promise<void>,
    ): Promise<void> {
      const timer = startOnceStopped(program, node, healAfterMs);
      const record: NodePowerUndo = { kind: 'node-power', provider: program, node, timer };
      off.set(node, { undoId: await undo.record(record), timer });
      try {
        await lastAct?.();
      } finally {
        await runOrThrow(program, ['kill', node], { timeoutMs: commandTimeoutMs, signal });
      }
    },
    /**
     * Resolves when the node's kubelet runs pods again and the node has a route to the pods of each
     * other node, because until then a delay is the machine's.
     */
    async on(node: string, signal: AbortSignal): Promise<void> {
      const stopped = off.get(node);
      if (stopped === undefined) return;
      await runOrThrow(program, ['start', node], { timeoutMs: commandTimeoutMs, signal });
      off.delete(node);
      callOff(stopped.timer);
      await undo.done(stopped.undoId);
      const exec = (...argv: string[]) =>
        runProcess(program, ['exec', node, ...argv], { timeoutMs: commandTimeoutMs, signal });
      const wait = { what: `node ${node} to run pods again`, timeoutMs: bootTimeoutMs };
      await waitFor({ ...wait, everyMs: 250, signal }, async () => {
        const pods = await exec('bash', '-c', 'grep -qs kubepods /proc/[0-9]*/cgroup');
        if (pods.exitCode !== 0) return { done: false, seen: 'it boots' };
        // kindnet restores the routes up to 10 s after its own start.
        const { stdout } = await exec('ip', '-4', 'route', 'show', 'root', podSubnet);
        const routes = stdout.toString('utf8').match(/ via /g)?.length ?? 0;
        if (routes >= nodeCount - 1) return { done: true, value: null };
        return { done: false, seen: `it has ${routes} of ${nodeCount - 1} routes to other nodes` };
      });
    },
  };
}

/**
 * Starts a process that starts the node again this long after it stops, whatever happens to us. It
 * does no harm if the node already runs again or is gone with its cluster.
 */
export function startOnceStopped(program: string, node: string, afterMs: number): ProcessIdentity {
  const script = '"$0" wait "$1" && sleep "$2" && exec "$0" start "$1"';
  const args = ['-c', script, program, node, String(Math.ceil(afterMs / 1000))];
  const timer = spawn('sh', args, { detached: true, stdio: 'ignore' });
  timer.on('error', () => {}); // without a shell there is no timer; told by the missing pid
  timer.unref();
  if (timer.pid === undefined) {
    throw new InfrastructureError(`cannot arm the start of node ${node}: no shell \`sh\` on PATH`);
  }
  return identify(timer.pid);
}

/** Ends an armed start. Idempotent. */
export function callOff(timer: ProcessIdentity): void {
  if (isAlive(timer)) process.kill(-timer.pid, 'SIGKILL');
}

/**
 * Starts a node from the journal again. Idempotent: a node that runs, or is gone with its cluster,
 * is left alone.
 */
export async function undoNodePower(undo: Undo, signal: AbortSignal): Promise<void> {
  const { kind, provider, node, timer } = undo as NodePowerUndo;
  const ours = kind === 'node-power' && /^rkc-[a-z0-9.-]+$/.test(node);
  if (!ours || (provider !== 'docker' && provider !== 'podman')) {
    throw new InfrastructureError(`not a node of ours: ${JSON.stringify(undo)}`);
  }
  callOff(timer);
  const started = await runProcess(provider, ['start', node], {
    timeoutMs: commandTimeoutMs,
    signal,
  });
  const said = started.stderr.toString('utf8').trim();
  if (started.exitCode === 0 || /no such container/i.test(said)) return;
  throw new InfrastructureError(`cannot start node ${node} again: ${said}`);
}
