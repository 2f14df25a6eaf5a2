const masterWord = /(^|-)(master|primary|leader)(-|$)/;

/**
 * Whether a Service's name tells its clients that a master answers there, as `redis-master` or
 * `primary` does.
 */
export function isMasterServiceName(service: string): boolean {
  return masterWord.test(service);
}
