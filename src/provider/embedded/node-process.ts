import { type ChildProcess, spawn } from 'node:child_process';
import type { Server } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { DeadlineError, InfrastructureError, UsageError } from '../../model/errors.ts';
import { identify, type ProcessIdentity } from '../../platform/process-identity.ts';
import type { Undo } from '../provider.ts';
import { findTools } from './agent/image/tools.ts';
import { agentCommand } from './agent-command.ts';
import { inNewNode, isRootless } from './namespaces.ts';
import { childrenOf, killNode } from './node-end.ts';
import type {
  AgentCalls,
  AgentOptions,
  CallName,
  FromAgent,
  RemoteError,
  ToAgent,
} from './protocol.ts';

/** A node that has not started within this time never will. */
const bootTimeoutMs = 60_000;
const callTimeoutMs = 60_000;
const goodbyeMs = 2000;

export interface NodeProcessOptions extends AgentOptions {
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
}

interface PendingCall {
  readonly resolve: (reply: unknown) => void;
  readonly reject: (error: Error) => void;
}

/** The process of the embedded node: starts it, sends it calls, and ends it. */
export class NodeProcess {
  /** The parts of the set-up without which the node went on, a line each. */
  readonly notTested = new Set<string>();
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, PendingCall>();
  readonly #log: (line: string) => void;
  readonly #ended: Promise<void>;
  /** The `unshare` that was spawned, and the node's PID 1 once the node has started. */
  #identity: ProcessIdentity;
  #stderr = '';
  #nextId = 1;
  #failure: Error | null = null;
  #ready: PendingCall | null = null;

  private constructor(child: ChildProcess, log: (line: string) => void) {
    this.#child = child;
    this.#log = log;
    this.#identity = identify(child.pid ?? 0);
    this.#ended = new Promise((resolve) => {
      child.once('exit', (code, signal) => {
        this.#fail(`the embedded node ended (${code ?? signal})`);
        resolve();
      });
      child.once('error', (error) => {
        this.#fail(`the embedded node could not be started: ${error.message}`);
        resolve();
      });
    });
    child.on('message', (message: FromAgent) => this.#receive(message));
    child.stderr?.on('data', (chunk: Buffer) => {
      this.#stderr = (this.#stderr + chunk.toString()).slice(-4000);
    });
  }

  /**
   * @throws InfrastructureError when the namespaces cannot be created or the node does not start
   */
  static async start(options: NodeProcessOptions): Promise<NodeProcess> {
    const { tools, missing } = findTools();
    if (missing.length > 0) {
      throw new InfrastructureError(
        `the embedded provider needs ${missing.join(', ')}, not found on PATH; \`redis-k8s-chaos doctor\` says how to get them`,
      );
    }
    // A tmpfs on the node's own /run, so that everything it writes disappears with it.
    const script = '"$0" -t tmpfs -o mode=755 tmpfs /run || exit 70; "$@"; exit $?';
    const [command, args] = inNewNode(tools, script, []);
    args[args.length - 1] = tools.mount; // $0 of the script
    args.push(process.execPath, '--no-warnings', ...agentCommand());
    const compileCache = process.env.NODE_COMPILE_CACHE;
    const child = spawn(command, args, {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      serialization: 'advanced',
      // In a session of its own, so that Ctrl-C reaches only the tool, which heals first and then
      // ends the node.
      detached: true,
      cwd: '/',
      env: {
        PATH: process.env.PATH ?? '',
        // The agent is compiled from the same files as the tool, so it may use the same cache.
        ...(compileCache === undefined ? {} : { NODE_COMPILE_CACHE: compileCache }),
        ...(isRootless() ? { EMBEDDED_ROOTLESS: '1' } : {}),
      },
    });
    const agent = new NodeProcess(child, options.log);
    try {
      await agent.#boot(options);
      agent.#identity = childrenOf(agent.#identity.pid)[0] ?? agent.#identity;
    } catch (error) {
      await agent.stop();
      throw error;
    }
    return agent;
  }

  /** For the journal: the process to kill if both the tool and its pdeathsig fail. */
  get identity(): ProcessIdentity {
    return this.#identity;
  }

  /**
   * Calls the agent. Fails with an InfrastructureError after `timeoutMs` or when the node dies, and
   * at once when the signal aborts, which the agent is told.
   */
  async call<Name extends CallName>(
    name: Name,
    request: AgentCalls[Name]['request'],
    signal: AbortSignal,
    options: { readonly timeoutMs?: number; readonly handle?: Server } = {},
  ): Promise<AgentCalls[Name]['reply']> {
    signal.throwIfAborted();
    if (this.#failure) throw this.#failure;
    const id = this.#nextId++;
    const timeoutMs = options.timeoutMs ?? callTimeoutMs;
    let timer: NodeJS.Timeout | undefined;
    let onAbort = () => {};
    const reply = new Promise<unknown>((resolve, reject) => {
      this.#pending.set(id, { resolve, reject });
      timer = setTimeout(() => {
        this.#send({ kind: 'cancel', id });
        reject(
          new InfrastructureError(`the embedded node did not answer ${name} in ${timeoutMs} ms`),
        );
      }, timeoutMs);
      onAbort = () => {
        this.#send({ kind: 'cancel', id });
        reject(signal.reason);
      };
      signal.addEventListener('abort', onAbort, { once: true });
      this.#send({ kind: 'call', id, name, request }, options.handle);
    });
    try {
      return (await reply) as AgentCalls[Name]['reply'];
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
      this.#pending.delete(id);
    }
  }

  /** Ends the node with everything in it. Idempotent. */
  async stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    if (this.#child.pid === undefined) return; // it could not be spawned
    await Promise.race([this.#ended, sleep(goodbyeMs, undefined, { ref: false })]);
    await killNode(this.#identity, new AbortController().signal);
    this.#child.kill('SIGKILL');
    await this.#ended;
  }

  #boot(options: NodeProcessOptions): Promise<unknown> {
    const { namespace, nodes, zones, nodeLoss, signal } = options;
    return new Promise((resolve, reject) => {
      const settle = <T>(then: (value: T) => void) => {
        return (value: T) => {
          clearTimeout(timer);
          signal.removeEventListener('abort', onAbort);
          then(value);
        };
      };
      const onAbort = () => this.#ready?.reject(signal.reason);
      const timer = setTimeout(
        () => this.#fail(`the embedded node did not come up in ${bootTimeoutMs} ms`),
        bootTimeoutMs,
      );
      this.#ready = { resolve: settle(resolve), reject: settle(reject) };
      if (this.#failure) return this.#ready.reject(this.#failure);
      signal.addEventListener('abort', onAbort, { once: true });
      if (signal.aborted) return onAbort();
      this.#child.once('message', () => {
        this.#send({ kind: 'start', options: { namespace, nodes, zones, nodeLoss } });
      });
    });
  }

  #receive(message: FromAgent): void {
    if (message.kind === 'log') this.#log(message.line);
    else if (message.kind === 'not-tested') this.notTested.add(message.line);
    else if (message.kind === 'fatal') this.#fail(message.reason);
    else if (message.kind === 'ready') this.#ready?.resolve(undefined);
    else if (message.kind === 'reply') this.#pending.get(message.id)?.resolve(message.reply);
    else if (message.kind === 'failure') {
      const waiting = message.id === null ? this.#ready : this.#pending.get(message.id);
      waiting?.reject(localError(message.error));
    }
  }

  #send(message: ToAgent, handle?: Server): void {
    if (!this.#child.connected) return;
    this.#child.send(message, handle, (error) => {
      if (error) this.#fail(`the embedded node does not listen: ${error.message}`);
    });
  }

  #fail(what: string): void {
    const said = this.#stderr.trim();
    this.#failure ??= new InfrastructureError(
      `${what}${said === '' ? '' : `; it said: ${said.slice(-1500)}`}`,
    );
    this.#ready?.reject(this.#failure);
    for (const { reject } of this.#pending.values()) reject(this.#failure);
  }
}

function localError(error: RemoteError): Error {
  if (error.deadline) {
    const { what, waitedMs, lastSeen } = error.deadline;
    return new DeadlineError(what, waitedMs, lastSeen);
  }
  return error.type === 'usage'
    ? new UsageError(error.message)
    : new InfrastructureError(error.message);
}

/**
 * Ends a node that outlived its tool. This should never happen, because the agent exits when its
 * channel closes. A newer process with the same pid is left alone.
 */
export async function undoEmbeddedNode(undo: Undo, signal: AbortSignal): Promise<void> {
  const { pid, startTicks } = undo as { pid?: unknown; startTicks?: unknown };
  if (typeof pid !== 'number' || pid <= 1 || typeof startTicks !== 'number') return;
  await killNode({ pid, startTicks }, signal);
}
