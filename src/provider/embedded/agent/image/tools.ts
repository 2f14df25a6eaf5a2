import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

/** The host's programs that the node needs, with the Debian package of each. */
export const requiredTools = {
  unshare: 'util-linux',
  nsenter: 'util-linux',
  setpriv: 'util-linux',
  setsid: 'util-linux',
  mount: 'mount',
  umount: 'mount',
  // Before Ubuntu 26.04 it is in util-linux itself, and so never missing.
  pivot_root: 'util-linux-extra',
  ip: 'iproute2',
  nft: 'nftables',
  mkfifo: 'coreutils',
  env: 'coreutils',
  sh: 'dash',
} as const;

type ToolName = keyof typeof requiredTools;
export type Tools = Readonly<Record<ToolName, string>>;

/** The PATH of a plain user often lacks the sbin folders, which contain ip, nft and pivot_root. */
const alwaysSearched = ['/usr/local/sbin', '/usr/sbin', '/sbin', '/usr/bin', '/bin'];

/**
 * The first executable with that name on PATH or in the system folders; null when there is none.
 */
export function findProgram(name: string, path = process.env.PATH ?? ''): string | null {
  for (const folder of [
    ...path.split(delimiter).filter((part) => part !== ''),
    ...alwaysSearched,
  ]) {
    const file = join(folder, name);
    try {
      accessSync(file, constants.X_OK);
      return file;
    } catch {
      // Not here; look in the next folder.
    }
  }
  return null;
}

export function findTools(): { tools: Tools; missing: ToolName[] } {
  const entries = (Object.keys(requiredTools) as ToolName[]).map(
    (name) => [name, findProgram(name)] as const,
  );
  return {
    tools: Object.fromEntries(entries.map(([name, file]) => [name, file ?? ''])) as Tools,
    missing: entries.filter(([, file]) => file === null).map(([name]) => name),
  };
}
