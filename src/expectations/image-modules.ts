/** Where the official image of Redis 8 has the modules that its entry point loads. */
export const modulesFolder = '/usr/local/lib/redis/modules/';

const officialImage = /^(?:docker\.io\/|(?:.*\/)?library\/)?redis(?::([^@/]+))?(@.+)?$/;

/** Whether this surely is the official image of Redis 8 or later. */
export function hasBundledModules(image: string): boolean {
  const [whole, tag = 'latest', digest] = officialImage.exec(image) ?? [];
  if (whole === undefined) return false;
  const isNewest = digest === undefined && /^(latest|alpine|bookworm|trixie)$/.test(tag);
  return isNewest || Number.parseInt(tag, 10) >= 8;
}
