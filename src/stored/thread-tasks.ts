import { join } from 'node:path';
import { startThreads, type Threads } from '../platform/threads.ts';

/** What the threads that read a report folder can do; thread-main.ts does it. */
export type Task =
  /** Job i scans chunk i of a history. */
  | { readonly kind: 'scan'; readonly path: string; readonly chunks: number }
  /** Job i gives the SHA-256 of file i. */
  | { readonly kind: 'digest'; readonly paths: readonly string[] }
  /** One thread posts the content of a gzip file, piece by piece. */
  | { readonly kind: 'gunzip'; readonly path: string };

/** A smaller file is read in less time than a thread needs to start and warm up. */
export const minThreadedBytes = 32 * 2 ** 20;

export function startTask<Result>(task: Task, threads: number): Threads<Result> {
  const entry = import.meta.url.endsWith('.ts') ? 'thread-main.ts' : 'thread.cjs';
  return startThreads(join(import.meta.dirname, entry), task, threads);
}
