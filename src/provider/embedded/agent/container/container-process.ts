import { type ChildProcess, spawn } from 'node:child_process';
import {
  closeSync,
  constants,
  fchownSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { Socket } from 'node:net';
import { constants as osConstants } from 'node:os';
import { join } from 'node:path';
import { InfrastructureError } from '../../../../model/errors.ts';
import { trySignal } from '../../../../platform/process-identity.ts';
import type { FifoPool } from '../fifo-pool.ts';
import type { RootFilesystem } from '../image/root-filesystem.ts';
import type { Sandbox } from '../image/sandbox.ts';
import type { Tools } from '../image/tools.ts';
import type { Credentials } from '../kubelet/credentials.ts';
import { nodeFolder } from '../kubelet/node-files.ts';
import type { ContainerLog } from './container-log.ts';
import {
  type HeldMountNamespace,
  holdMountNamespace,
  namespaceOf,
  processesIn,
} from './mount-namespace.ts';
import { probeShellName, quoted } from './probe-shells.ts';

interface ContainerRequest {
  readonly tools: Tools;
  readonly sandbox: Sandbox;
  readonly root: RootFilesystem;
  readonly credentials: Credentials;
  readonly environment: Readonly<Record<string, string>>;
  readonly argv: readonly string[];
  readonly log: ContainerLog;
  readonly fifos: FifoPool;
  /** Its input stays open and silent, so that a shell waits for commands and does not end. */
  readonly keepsInput: boolean;
}

export interface RunningContainer {
  /** The container's PID 1 as the node sees it; 0 when it had already ended. */
  readonly pid: number;
  /** The exit code as a container runtime reports it: 128 + signal for a killed process. */
  readonly exited: Promise<number>;
  signal(name: NodeJS.Signals): void;
}

/** No container runtime could start the container: reason StartError, exit code 128. */
export class StartError extends Error {
  override readonly name = 'StartError';
}

/**
 * Runs as PID 1 of the new PID namespace in its own mount namespace, and then becomes the command.
 * Descriptor 1 tells the agent about progress, 2 reports set-up errors, and 3 is the container's
 * log. Container runtimes allow 1048576 open files, and start scripts ask for many; where this machine
 * does not allow so many, its own limit stays. The last argument is a file that sets the command.
 */
const initScript = `set -e
ulimit -n 1048576 2>/dev/null || :
fstab=$1; root=$2; workdir=$3; mount=$4; pivot_root=$5; umount=$6; options=$7
. "$8"
"$mount" --all --fstab "$fstab"
cd "$root"
"$pivot_root" . .
"$umount" -l .
cd "$workdir"
if ! command -v -- "$1" >/dev/null; then
  echo "exec: \\"$1\\": executable file not found in \\$PATH" >&2
  exit 128
fi
case "$1" in
  */*) [ -x "$1" ] || { echo "exec: \\"$1\\": permission denied" >&2; exit 128; } ;;
esac
echo started
IFS='
'
exec /usr/bin/setpriv $options -- "$@" >&3 2>&3 3>&-
`;
const initFile = join(nodeFolder, 'container-init.sh');

/** If the command came last, the shell would become it instead of waiting for it. */
const waiting = '"$0" "$@"; exit $?';

/** Writes the script with which every container starts; once for each node. */
export function writeInitScript(): void {
  writeFileSync(initFile, initScript);
}

let serial = 0;

/**
 * Starts a container in its pod's sandbox. `unshare --pid` without `--fork` keeps a shell outside
 * the new PID namespace; its first child is PID 1 there, and the shell passes on its exit status
 * (the `--fork` of util-linux 2.38 loses the status of a killed child). If the pod's containers
 * share one PID namespace, `nsenter --pid` forks and passes on the status itself.
 * @throws StartError when the command cannot be run; InfrastructureError when a step before it fails
 */
export async function startContainer(request: ContainerRequest): Promise<RunningContainer> {
  const { tools, sandbox, root, credentials } = request;
  const id = serial++;
  const fstab = join(nodeFolder, `fstab.container.${id}`);
  // The process that waits for the container would show a password among its arguments in `ps`.
  const command = join(nodeFolder, `command.container.${id}`);
  writeFileSync(command, `set -- ${request.argv.map(quoted).join(' ')}\n`, { mode: 0o600 });
  writeFileSync(fstab, `${root.mounts.join('\n')}\n`);
  const fifo = await request.fifos.take();
  const reading = openSync(fifo, constants.O_RDONLY | constants.O_NONBLOCK);
  const writing = openSync(fifo, constants.O_WRONLY);
  rmSync(fifo);
  if (credentials.uid !== 0) fchownSync(writing, credentials.uid, credentials.gid);
  const output = new Socket({ fd: reading, readable: true, writable: false });
  output.on('data', (chunk: Buffer) => request.log.append(chunk));
  output.on('error', () => {}); // the log ends here; the exit code tells the rest
  const outputClosed = new Promise<void>((resolve) => output.on('close', () => resolve()));

  const args = [
    `--net=${sandbox.netFile}`,
    `--uts=${sandbox.utsFile}`,
    `--ipc=${sandbox.ipcFile}`,
    ...(sandbox.pidFile
      ? [`--pid=${sandbox.pidFile}`, tools.unshare, '--mount']
      : [tools.unshare, '--mount', '--pid', tools.sh, '-c', waiting]),
    tools.setsid,
    tools.sh,
    initFile,
    fstab,
    root.folder,
    root.workingDir,
    tools.mount,
    tools.pivot_root,
    tools.umount,
    credentials.setpriv.join('\n'),
    command,
  ];
  const child = spawn(tools.nsenter, args, {
    env: request.environment,
    cwd: '/',
    stdio: [request.keepsInput ? 'pipe' : 'ignore', 'pipe', 'pipe', writing],
    detached: true,
  });
  closeSync(writing);
  const exitCode = exitCodeOf(child);
  let mountNamespace: HeldMountNamespace | null = null;
  let isOver = false;
  const exited = exitCode.then(async (code) => {
    isOver = true;
    mountNamespace?.end();
    // What a killed container left in the pipe still belongs to its log.
    await Promise.race([outputClosed, new Promise((resolve) => setTimeout(resolve, 200).unref())]);
    output.destroy();
    request.log.end();
    return code;
  });
  await started(child, exited).finally(() => {
    for (const file of [fstab, command]) rmSync(file, { force: true });
  });
  const pid = firstChild(child.pid ?? 0);
  // Only in a PID namespace of its own does the kernel kill what else the container has started.
  if (sandbox.pidFile && !isOver) mountNamespace = holdMountNamespace(pid);
  return {
    pid,
    exited,
    signal: (name) => {
      // Its number may be another process's by now.
      if (isOver || pid <= 0) return;
      trySignal(pid, name);
    },
  };
}

/**
 * All processes in the same container as this one, including those started there from outside, but
 * without the shell that waits for its end outside the PID namespace, and those that wait for the next
 * probe.
 */
export function processesBeside(pid: number): readonly number[] {
  const inside = namespaceOf(pid, 'pid');
  return processesIn(namespaceOf(pid)).filter(
    (one) => namespaceOf(one, 'pid') === inside && !isProbeShell(one),
  );
}

function isProbeShell(pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').endsWith(`\0-s\0${probeShellName}\0`);
  } catch {
    return false; // it has ended
  }
}

function exitCodeOf(child: ChildProcess): Promise<number> {
  return new Promise((resolve) => {
    child.on('error', () => resolve(128));
    child.on('exit', (code, signal) =>
      resolve(code ?? 128 + (signal ? osConstants.signals[signal] : 0)),
    );
  });
}

/** Resolves when the start script is about to become the command. */
function started(child: ChildProcess, exited: Promise<number>): Promise<void> {
  let errors = '';
  child.stderr?.on('data', (chunk: Buffer) => {
    errors += chunk.toString();
  });
  return new Promise((resolve, reject) => {
    child.stdout?.once('data', () => resolve());
    child.once('error', reject);
    // On a busy host, a short command's exit may be noticed before its output.
    const closed = new Promise((done) => child.once('close', done));
    void Promise.all([exited, closed]).then(([code]) => {
      const said = errors.trim();
      // The script exits with 128 for the user's command, and a signal gives a higher code.
      if (code < 128 && said !== '') reject(new InfrastructureError(said));
      else reject(new StartError(said || `the container's set-up ended with ${code}`));
    });
  });
}

/** 0 when it has already ended, which is no error, because a command may be short. */
function firstChild(pid: number): number {
  try {
    return Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ')[0]);
  } catch {
    return 0;
  }
}
