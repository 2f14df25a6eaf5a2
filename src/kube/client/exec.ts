import WebSocket from 'ws';
import { DeadlineError, InfrastructureError } from '../../model/errors.ts';
import { outputTail } from '../../platform/output-tail.ts';
import type { ProcessResult } from '../../platform/process.ts';
import { beforeAbort, type KubeConnection } from './connection.ts';
import { apiError, KubeNetworkError } from './errors.ts';

interface ExecRequest {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly argv: readonly string[];
  readonly stdin?: Buffer;
  /** The command ends without the end of its input, which protocol v4 cannot signal. */
  readonly stdinMayStayOpen?: boolean | undefined;
  readonly timeoutMs: number;
  /** Keeps only so much of the end of each output. */
  readonly tailBytes?: number | undefined;
}

/** What became of a command that had to be killed, in the words of the error. */
const fates = {
  killed: 'it was killed',
  gone: 'it was not found any more',
  unknown: 'it could not be killed and may still run',
  noTools: 'it could not be killed without sh and tr, and may still run',
} as const;

type Fate = keyof typeof fates;

/** A command did not end in time. */
export class ExecDeadlineError extends DeadlineError {
  /** False when the time went by on the way to the container. */
  readonly hasStarted: boolean;
  /** No command can be killed in this container. */
  readonly lacksTools: boolean;

  constructor(request: ExecRequest, wasAccepted: boolean, fate: Fate, cause?: unknown) {
    super(what(request), request.timeoutMs, `still running; ${fates[fate]}`, cause);
    this.hasStarted = wasAccepted;
    this.lacksTools = fate === 'noTools';
  }
}

/**
 * The channels of the remote command protocol, given in the first byte of each frame. v5 added
 * `close`.
 */
const channel = { stdin: 0, stdout: 1, stderr: 2, status: 3, close: 255 } as const;
const protocols = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];
/** Larger frames are split, because proxies and kubelets limit their size. */
const stdinFrameBytes = 32 * 1024;
const killTimeoutMs = 5000;

/**
 * Runs a command in a container over a WebSocket and waits for its status frame. It always ends. At
 * the deadline the remote process is killed, if the container has a shell. If the socket closes
 * before the status frame, the error says that the outcome is unknown.
 * @throws DeadlineError after `timeoutMs`; InfrastructureError; or the signal's reason
 */
export async function execInPod(
  connection: KubeConnection,
  request: ExecRequest,
  signal: AbortSignal,
): Promise<ProcessResult> {
  await connection.logIn(signal);
  const timeout = AbortSignal.timeout(request.timeoutMs);
  let wasAccepted = false;
  try {
    return await attempt(connection, request, AbortSignal.any([signal, timeout]), () => {
      wasAccepted = true;
    });
  } catch (error) {
    const ranOut = timeout.aborted && error === timeout.reason;
    if (!ranOut && !(signal.aborted && error === signal.reason)) throw error;
    const fate = await killRemote(connection, request); // also when interrupted: nothing stays behind
    if (!ranOut) throw error;
    throw new ExecDeadlineError(request, wasAccepted, fate, error);
  }
}

async function attempt(
  connection: KubeConnection,
  request: ExecRequest,
  signal: AbortSignal,
  onAccepted: () => void = () => {},
): Promise<ProcessResult> {
  signal.throwIfAborted();
  const options: WebSocket.ClientOptions = {};
  await beforeAbort(connection.config.applyToHTTPSOptions(options), signal);
  signal.throwIfAborted();
  const socket = new WebSocket(execUrl(connection.server, request), protocols, {
    ...options,
    perMessageDeflate: false,
  });
  const output = { stdout: outputTail(request.tailBytes), stderr: outputTail(request.tailBytes) };
  const onAbort = () => socket.terminate();
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    const status = await new Promise<string>((resolve, reject) => {
      socket.on('unexpected-response', (_, answer) => {
        const chunks: Buffer[] = [];
        answer.on('data', (chunk: Buffer) => chunks.push(chunk));
        answer.on('close', () => {
          const body = Buffer.concat(chunks).toString('utf8');
          reject(apiError(what(request), answer.statusCode ?? 0, body));
          socket.terminate();
        });
      });
      socket.on('open', () => {
        try {
          sendStdin(socket, request);
        } catch (error) {
          reject(error);
        }
      });
      socket.on('message', (data) => {
        const frame = data as Buffer;
        if (frame[0] === channel.stdout) output.stdout.push(frame.subarray(1));
        else if (frame[0] === channel.stderr) output.stderr.push(frame.subarray(1));
        else if (frame[0] === channel.status) resolve(frame.subarray(1).toString('utf8'));
      });
      let opened = false;
      socket.on('open', () => {
        opened = true;
        onAccepted();
      });
      socket.on('error', (error) => {
        if (signal.aborted) reject(signal.reason);
        else if (opened) reject(indeterminate(request, error));
        else reject(new KubeNetworkError(what(request), connection.server, error));
      });
      socket.on('close', (code) => {
        if (signal.aborted) reject(signal.reason);
        else reject(indeterminate(request, new Error(`the connection closed with code ${code}`)));
      });
    });
    return {
      exitCode: exitCodeOf(status, request),
      stdout: output.stdout.bytes(),
      stderr: output.stderr.bytes(),
    };
  } finally {
    signal.removeEventListener('abort', onAbort);
    socket.terminate();
  }
}

function execUrl(server: string, request: ExecRequest): URL {
  const url = new URL(
    `${server}/api/v1/namespaces/${encodeURIComponent(request.namespace)}/pods/${encodeURIComponent(request.pod)}/exec`,
  );
  url.protocol = url.protocol === 'http:' ? 'ws:' : 'wss:';
  url.searchParams.set('container', request.container);
  url.searchParams.set('stdout', 'true');
  url.searchParams.set('stderr', 'true');
  if (request.stdin) url.searchParams.set('stdin', 'true');
  for (const word of request.argv) url.searchParams.append('command', word);
  return url;
}

function sendStdin(socket: WebSocket, request: ExecRequest): void {
  if (!request.stdin) return;
  const canClose = socket.protocol === 'v5.channel.k8s.io';
  if (!canClose && !request.stdinMayStayOpen) {
    throw new InfrastructureError(
      `${what(request)}: this API server cannot end a command's standard input (it speaks ${socket.protocol}; v5.channel.k8s.io came with Kubernetes 1.30)`,
    );
  }
  for (let at = 0; at < request.stdin.length; at += stdinFrameBytes) {
    const part = request.stdin.subarray(at, at + stdinFrameBytes);
    socket.send(Buffer.concat([Buffer.of(channel.stdin), part]));
  }
  if (canClose) socket.send(Buffer.of(channel.close, channel.stdin));
}

/** Reads the status frame: `Success`, or `NonZeroExitCode` with the code among its causes. */
function exitCodeOf(text: string, request: ExecRequest): number {
  const status = JSON.parse(text) as {
    status?: string;
    reason?: string;
    message?: string;
    details?: { causes?: { reason?: string; message?: string }[] };
  };
  if (status.status === 'Success') return 0;
  const cause = status.details?.causes?.find(({ reason }) => reason === 'ExitCode');
  const exitCode = Number(cause?.message);
  if (cause && Number.isInteger(exitCode)) return exitCode;
  throw new InfrastructureError(
    `${what(request)}: ${status.message ?? status.reason ?? 'failed without a reason'}`,
  );
}

function indeterminate(request: ExecRequest, cause: Error): InfrastructureError {
  return new InfrastructureError(
    `${what(request)}: ${cause.message} before its exit status came: outcome indeterminate, it may or may not have run`,
    { cause },
  );
}

/**
 * Closing the socket does not end the remote process (kubernetes-client/javascript#2532). It is
 * found by its arguments among the processes without a parent in the container, except PID 1. A
 * process started by exec leads its own session, so its children are in its group.
 */
async function killRemote(connection: KubeConnection, request: ExecRequest): Promise<Fate> {
  const script = `command -v tr >/dev/null || exit 2
want=$1; killed=1
for d in /proc/[0-9]*; do
  p=\${d#/proc/}; [ "$p" = 1 ] && continue
  read -r s 2>/dev/null <$d/stat || continue
  set -- \${s##*) }; [ "$2" = 0 ] || continue
  [ "$(tr '\\0' '\\n' <$d/cmdline 2>/dev/null)" = "$want" ] || continue
  kill -s KILL -- -$p 2>/dev/null || kill -s KILL $p 2>/dev/null && killed=0
done
exit $killed`;
  const argv = ['sh', '-c', script, 'sh', request.argv.join('\n').replace(/\n+$/, '')];
  try {
    const { stdin: _, ...rest } = request;
    const kill = { ...rest, argv, timeoutMs: killTimeoutMs };
    const { exitCode } = await attempt(connection, kill, AbortSignal.timeout(killTimeoutMs));
    if (exitCode === 0) return 'killed';
    return exitCode === 1 ? 'gone' : 'noTools';
  } catch {
    return 'unknown';
  }
}

function what(request: ExecRequest): string {
  return `run [${request.argv.join(' ')}] in ${request.pod}/${request.container}`;
}
