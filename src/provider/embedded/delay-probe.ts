import { runProcess } from '../../platform/process.ts';
import { delayArguments, endDelayScript } from '../delay.ts';
import { findProgram, findTools } from './agent/image/tools.ts';
import { inNewNode } from './namespaces.ts';

const script = `set -e
mount -t tmpfs tmpfs /run
"$1" link set lo up mtu 1500
shift
"$@"
${endDelayScript('probe')}`;

/**
 * Why the embedded provider cannot delay packets on this machine; null when it can. It tries, in
 * namespaces that take everything with them.
 */
export async function probeDelay(signal: AbortSignal): Promise<string | null> {
  const perl = findProgram('perl');
  if (perl === null) return 'perl is not on PATH (Debian, Ubuntu: package perl-base)';
  const { tools } = findTools();
  const delay = { how: 'slow', ip: '127.0.0.1', delayMs: 0, jitterMs: 0 } as const;
  const relay = [perl, ...delayArguments('probe', tools.ip, delay)];
  const [command, args] = inNewNode(tools, script, [tools.ip, ...relay]);
  const env = { PATH: process.env.PATH ?? '' };
  const result = await runProcess(command, args, { timeoutMs: 30_000, signal, env });
  if (result.exitCode === 0) return null;
  const said = result.stderr.toString().trim().split('\n')[0] || `exit code ${result.exitCode}`;
  return `a trial with a tun device failed (${said})`;
}
