import { runProcess } from '../../platform/process.ts';

/** The helm program, and how it is run. */
export interface Helm {
  readonly path: string;
  readonly env: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
}

export interface HelmResult {
  readonly stdout: string;
  /** Helm's message on one line; null when it succeeded. */
  readonly error: string | null;
  /** The message with the values that it quotes. It serves decisions, and is never shown. */
  readonly rawError?: string;
  /** The charts whose schemas were not checked, because Helm refuses their references. */
  readonly skippedSchemas?: readonly string[];
}

/** @throws InfrastructureError when it does not end in time */
export async function runHelm(
  { path, env, signal }: Helm,
  args: readonly string[],
  timeoutMs = 180_000,
  stdin = '',
): Promise<HelmResult> {
  const { exitCode, stdout, stderr } = await runProcess(path, args, {
    timeoutMs,
    signal,
    stdin,
    // With HELM_DEBUG, Helm prints the values and the rendered Secrets.
    env: { ...env, HELM_DEBUG: 'false' },
  });
  const error = stderr
    .toString('utf8')
    .split('\n')
    .filter((line) => !/^(WARNING|walk\.go|coalesce\.go|level=|[IW]\d{4} |\s*$)/.test(line))
    .join(' ')
    .replace(/^Error: /, '')
    .replaceAll(/Use --debug flag to render out invalid YAML/g, '')
    .trim();
  return {
    stdout: stdout.toString('utf8'),
    error: exitCode === 0 ? null : error || 'failed without a message',
  };
}

/** HELM_KUBEAPISERVER and its like would lead past the cluster that the flags name. */
export function withoutCluster(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const kept = Object.entries(env).filter(([name]) => !name.startsWith('HELM_KUBE'));
  return { ...Object.fromEntries(kept), HELM_DRIVER: 'secret' };
}

/** Messages that blame the network or a server, and not what the user gave. */
export const networkTrouble =
  /dial tcp|no such host|connection (refused|reset|timed out)|i\/o timeout|TLS handshake|deadline exceeded|cluster unreachable|(: |status code )(429|50[0234])\b/i;
