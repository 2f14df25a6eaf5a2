import { join } from 'node:path';
import { describeError, InfrastructureError } from '../../model/errors.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { cacheDir } from '../../platform/state-dir.ts';
import { downloadKustomize, type KustomizeDownload } from './download.ts';

/** A program that builds kustomizations, with the arguments that come before the folder. */
interface KustomizeProgram {
  readonly path: string;
  readonly args: readonly string[];
  /** How people would call it: `kustomize build`. */
  readonly shown: string;
}

export interface ProgramSearch {
  readonly env: NodeJS.ProcessEnv;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
  /** The Kubernetes version for the charts of a kustomization; by default helm's own. */
  readonly kubeVersion?: string | null | undefined;
  /** Another place to download from, for tests. */
  readonly download?: Partial<KustomizeDownload>;
}

/**
 * kustomize or kubectl from PATH, or else a downloaded kustomize.
 * @throws InfrastructureError naming both ways to get one
 */
export async function findKustomize(search: ProgramSearch): Promise<KustomizeProgram> {
  const kustomize = await findOnPath('kustomize', search.env);
  if (kustomize !== null) return { path: kustomize, args: ['build'], shown: 'kustomize build' };
  const kubectl = await findOnPath('kubectl', search.env);
  if (kubectl !== null) return { path: kubectl, args: ['kustomize'], shown: 'kubectl kustomize' };
  try {
    const path = await downloadKustomize({
      folder: join(cacheDir(search.env), 'kustomize'),
      platform: process.platform,
      arch: process.arch,
      log: search.log,
      signal: search.signal,
      ...search.download,
    });
    return { path, args: ['build'], shown: 'kustomize build' };
  } catch (cause) {
    if (search.signal.aborted) throw search.signal.reason;
    throw new InfrastructureError(
      `a kustomization is built by kustomize or kubectl, and neither is on PATH: install one of them (https://kubectl.docs.kubernetes.io/installation/kustomize, https://kubernetes.io/docs/tasks/tools), or build it elsewhere (kustomize build DIR > all.yaml) and give --manifests all.yaml. The download failed too: ${describeError(cause)}`,
      { cause },
    );
  }
}
