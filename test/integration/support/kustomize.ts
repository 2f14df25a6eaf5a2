import { spawnSync } from 'node:child_process';

/** Whether overlays can be built on this machine; says so when they cannot. */
export function hasKustomize(): boolean {
  const has = spawnSync('kustomize', ['version'], { stdio: 'ignore' }).status === 0;
  if (!has) console.log('skipped: kustomize is not on PATH');
  return has;
}
