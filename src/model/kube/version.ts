/** Whether a version such as `v1.34.0` is Kubernetes 1.`minor` or later. An unknown one counts as new. */
export function isAtLeast(kubernetes: string, minor: number): boolean {
  const own = /^v?1\.(\d+)/.exec(kubernetes)?.[1];
  return own === undefined || Number(own) >= minor;
}
