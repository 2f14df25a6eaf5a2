import { readFileSync } from 'node:fs';

/**
 * What a run could leave in this machine's own namespaces besides processes: links and mounts. As
 * names that can be compared before and after; nothing off Linux. A run on embedded starts no
 * container: what Docker has for its own comes and goes with somebody else's.
 */
export function hostTraces(provider: string): string[] {
  const links = [...read('/proc/net/dev').matchAll(/^\s*([^\s:]+):/gm)];
  const mounts = read('/proc/self/mountinfo').split('\n').filter(Boolean);
  return [
    ...links.map((match) => `link ${match[1]}`),
    ...mounts.map((line) => `mount ${line.split(' ')[4]}`),
  ].filter((name) => provider !== 'embedded' || !ofDocker.test(name));
}

const ofDocker = /^link (?:veth[0-9a-f]{7}|br-[0-9a-f]{12}|docker\d+)$|^mount \S*\/docker\//;

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
