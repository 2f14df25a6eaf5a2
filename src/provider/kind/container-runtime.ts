import { formatMs } from '../../model/duration.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { runOrThrow, runProcess } from '../../platform/process.ts';

/** The program that runs kind's node containers. */
export interface ContainerRuntime {
  readonly program: 'docker' | 'podman';
  readonly version: string;
  /**
   * Whether this host can probably reach addresses of the container network. It cannot on macOS or
   * Windows, in Docker Desktop, when rootless, or when the daemon is on another host.
   */
  readonly direct: boolean;
  /** Set when its containers run under cgroup v1. */
  readonly cgroupV1?: true;
}

const infoFormat =
  '{{.ServerVersion}}\n{{.OperatingSystem}}\n{{json .SecurityOptions}}\n{{.CgroupVersion}}';
/** The first call can take long, for example while Docker Desktop wakes its virtual machine. */
const probeTimeoutMs = 60_000;

/** Neither Docker nor Podman answers. */
export class NoContainerRuntimeError extends InfrastructureError {
  /** The message without the advice to use the embedded provider. */
  readonly aboutKind: string;
  constructor(aboutKind: string) {
    super(`${aboutKind}, or use --provider embedded`);
    this.aboutKind = aboutKind;
  }
}

interface Probe {
  readonly signal: AbortSignal;
  readonly env: NodeJS.ProcessEnv;
  readonly timeoutMs: number;
}

/**
 * Finds Docker or else Podman, and checks that it answers. `KIND_EXPERIMENTAL_PROVIDER` (kind's own
 * variable) decides when it is set. A Docker that hangs is an error, and no reason to use Podman.
 * @throws InfrastructureError with the next step
 */
export async function findContainerRuntime(
  signal: AbortSignal,
  env: NodeJS.ProcessEnv = process.env,
  timeoutMs = probeTimeoutMs,
): Promise<ContainerRuntime> {
  const wanted = env.KIND_EXPERIMENTAL_PROVIDER;
  const programs = wanted === 'podman' ? ['podman'] : wanted === 'docker' ? ['docker'] : null;
  const failures: string[] = [];
  for (const program of programs ?? ['docker', 'podman']) {
    const probe = { signal, env, timeoutMs };
    const found = program === 'docker' ? await askDocker(probe) : await askPodman(probe);
    if (typeof found !== 'string') return found;
    failures.push(found);
  }
  throw new NoContainerRuntimeError(
    `kind needs Docker or Podman: ${failures.join('; ')}. ${remedy(failures)}`,
  );
}

async function askDocker(probe: Probe): Promise<ContainerRuntime | string> {
  const answer = await ask('docker', ['info', '--format', infoFormat], probe);
  if (typeof answer === 'string') return answer;
  const [version = '', system = '', security = '', cgroup] = answer.stdout.split('\n');
  if (answer.exitCode !== 0 || version === '') return `docker does not answer: ${answer.stderr}`;
  const remote = /^(tcp|ssh|http)/.test(probe.env.DOCKER_HOST ?? '');
  const desktop = /Docker Desktop/i.test(system) || process.platform !== 'linux';
  const direct = !remote && !desktop && !security.includes('rootless');
  return { program: 'docker', version, direct, ...(cgroup === '1' && { cgroupV1: true }) };
}

async function askPodman(probe: Probe): Promise<ContainerRuntime | string> {
  const answer = await ask('podman', ['info', '--format', 'json'], probe);
  if (typeof answer === 'string') return answer;
  if (answer.exitCode !== 0) return `podman does not answer: ${answer.stderr}`;
  const info = JSON.parse(answer.stdout) as {
    host?: { security?: { rootless?: boolean }; serviceIsRemote?: boolean; cgroupVersion?: string };
    version?: { Version?: string };
  };
  const rootless = info.host?.security?.rootless ?? true;
  const direct = process.platform === 'linux' && !rootless && info.host?.serviceIsRemote !== true;
  return {
    program: 'podman',
    version: info.version?.Version ?? 'unknown',
    direct,
    ...(info.host?.cgroupVersion === 'v1' && { cgroupV1: true }),
  };
}

async function ask(
  program: string,
  args: readonly string[],
  probe: Probe,
): Promise<{ exitCode: number; stdout: string; stderr: string } | string> {
  try {
    const done = await runProcess(program, args, probe);
    const stderr = done.stderr.toString('utf8').trim().slice(0, 400);
    return { exitCode: done.exitCode, stdout: done.stdout.toString('utf8'), stderr };
  } catch (error) {
    if (!(error instanceof InfrastructureError)) throw error;
    // It started, since only a failed start has a cause.
    if (error.cause === undefined) {
      throw new InfrastructureError(
        `\`${program} info\` did not answer within ${formatMs(probe.timeoutMs)}: restart ${program}, choose the other runtime with KIND_EXPERIMENTAL_PROVIDER, or use --provider embedded`,
      );
    }
    const { code } = error.cause as { code?: string };
    return code === 'ENOENT' ? `${program} is not installed` : error.message;
  }
}

function remedy(failures: readonly string[]): string {
  if (failures.some((one) => /permission denied/i.test(one))) {
    return 'Add this user to the docker group (then log in again), or run as root';
  }
  const start = failures.some((one) => one.startsWith('docker does not answer'));
  return start
    ? 'Start it (`systemctl start docker`, or DOCKER_HOST may point elsewhere)'
    : 'Install one (Debian, Ubuntu: `apt-get install docker.io`) and start it';
}

export interface NodeContainer {
  readonly id: string;
  readonly name: string;
  readonly running: boolean;
}

/**
 * The node containers of a kind cluster, including stopped ones; empty when there is no such
 * cluster.
 */
export async function nodeContainers(
  program: string,
  clusterName: string,
  signal: AbortSignal,
): Promise<NodeContainer[]> {
  const filter = `label=io.x-k8s.kind.cluster=${clusterName}`;
  const { stdout } = await runOrThrow(
    program,
    ['ps', '--all', '--no-trunc', '--filter', filter, '--format', '{{.ID}} {{.Names}} {{.State}}'],
    { timeoutMs: 20_000, signal },
  );
  const lines = stdout.toString('utf8').split('\n').filter(Boolean);
  return lines.map((line) => {
    const [id = '', name = '', state = ''] = line.split(' ');
    return { id, name, running: /^(running|Up)$/.test(state) }; // older Podman says `Up`
  });
}

/** kind's node image contains kubectl, and the control plane has the credentials. */
export const kubectl = 'kubectl --kubeconfig /etc/kubernetes/admin.conf';
