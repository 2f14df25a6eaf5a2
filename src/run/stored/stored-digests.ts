import { existsSync, statSync } from 'node:fs';
import { sha256OfFile } from '../../platform/files.ts';
import { resultsOf, spareThreads } from '../../platform/threads.ts';
import { minThreadedBytes, startTask } from './thread-tasks.ts';

export interface Digests extends Disposable {
  /** The SHA-256 of any file. */
  of(path: string): string;
}

/** Has a thread compute the digests of the large ones among these files while the caller judges. */
export function startDigests(files: readonly string[]): Digests {
  const paths = files.filter((path) => existsSync(path) && statSync(path).size >= minThreadedBytes);
  const count = Math.min(paths.length, spareThreads());
  const threads = startTask<string | null>({ kind: 'digest', paths }, count);
  let digests: readonly string[] | null = null;
  return {
    of(path) {
      digests ??= [...resultsOf(threads, paths.length, (at) => sha256OfFile(paths[at] ?? ''))];
      return digests[paths.indexOf(path)] ?? sha256OfFile(path);
    },
    [Symbol.dispose]: threads[Symbol.dispose],
  };
}
