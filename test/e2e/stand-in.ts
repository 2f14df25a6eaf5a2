import { execFileSync } from 'node:child_process';

const docker = (...args: string[]) => execFileSync('docker', args).toString().trim();

/** A Redis container on kind's network, which stands for production. */
export function startStandIn() {
  const id = docker('run', '--detach', '--network', 'kind', 'redis:8.0');
  return {
    ip: docker('inspect', '--format', '{{.NetworkSettings.Networks.kind.IPAddress}}', id),
    ask: (...argv: string[]) => docker('exec', id, 'redis-cli', ...argv),
    close: () => void docker('rm', '--force', '--volumes', id),
  };
}
