/** Where the official image of Redis 8 has the modules that its entry point loads. */
export const modulesFolder = '/usr/local/lib/redis/modules/';

/** The options, commands and ACL categories of Search, JSON, time series and the filters. */
export const ofModule =
  /^((search|ts|bf|cf)-|\w+\.|@(search|json|timeseries|bloom|cuckoo|topk|cms|tdigest)$)/;

const officialImage = /^(?:docker\.io\/|(?:.*\/)?library\/)?redis(?::([^@/]+))?(@.+)?$/;

/** Whether this surely is the official image of Redis 8 or later. */
export function hasBundledModules(image: string): boolean {
  const [whole, tag = 'latest', digest] = officialImage.exec(image) ?? [];
  if (whole === undefined) return false;
  const isNewest = digest === undefined && /^(latest|alpine|bookworm|trixie)$/.test(tag);
  return isNewest || Number.parseInt(tag, 10) >= 8;
}

/** A directive that loads one of the same modules from Bitnami's image, as its chart does by default. */
export const bitnamiModuleDirective =
  'loadmodule +/opt/bitnami/redis/lib/redis/modules/(redisearch|rejson|redisbloom|redistimeseries)[.]so';

/** Whether this is one of Bitnami's images of Redis 8 or later. */
export function hasBitnamiModules(image: string): boolean {
  const official = image.replace(/^(.*\/)?bitnami(legacy|secure)?\/redis(-\w+)?/, 'redis');
  // Bitnami publishes only its newest release, so its users pin that one by a digest.
  return official !== image && hasBundledModules(official.replace(/@.*/, ''));
}
