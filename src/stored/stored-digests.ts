import { existsSync, statSync } from 'node:fs';
import { sha256OfFile } from '../platform/files.ts';
import { resultsOf, spareThreads, type Threads } from '../platform/threads.ts';
import { minThreadedBytes, startTask } from './thread-tasks.ts';

export interface Digests extends Disposable {
  /** Lets threads begin with the large files. */
  start(): void;
  /** The SHA-256 of any file. */
  of(path: string): string;
}

/** The digests of files, which threads compute while the caller judges. */
export function openDigests(files: readonly string[]): Digests {
  const paths = files.filter((path) => existsSync(path) && statSync(path).size >= minThreadedBytes);
  const count = Math.min(paths.length, spareThreads());
  let threads: Threads<string | null> | null = null;
  const start = () => {
    threads ??= startTask({ kind: 'digest', paths }, count);
    return threads;
  };
  let digests: readonly string[] | null = null;
  return {
    start,
    of(path) {
      digests ??= [...resultsOf(start(), paths.length, (at) => sha256OfFile(paths[at] ?? ''))];
      return digests[paths.indexOf(path)] ?? sha256OfFile(path);
    },
    [Symbol.dispose]: () => threads?.[Symbol.dispose](),
  };
}
