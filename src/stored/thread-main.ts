/** The entry of a worker thread, bundled as dist/thread.cjs. */

import { workerData } from 'node:worker_threads';
import { readChunk, sha256OfFile } from '../platform/files.ts';
import { gunzipPieces } from '../platform/ndjson/gunzip.ts';
import { post, serveJobs, type ThreadData } from '../platform/threads.ts';
import { scanChunk } from './history-lines.ts';
import type { Task } from './thread-tasks.ts';

async function serve(data: ThreadData<Task>): Promise<void> {
  const { task } = data;
  switch (task.kind) {
    case 'scan':
      return serveJobs(
        data,
        task.chunks,
        (index) => scanChunk(readChunk(task.path, index)),
        ({ rows }) => [rows.numbers.buffer],
      );
    case 'digest':
      return serveJobs(data, task.paths.length, (index) => sha256OfFile(task.paths[index] ?? ''));
    case 'gunzip': {
      let index = 0;
      for await (const piece of gunzipPieces(task.path)) {
        const moved = () => ('bytes' in piece ? [piece.bytes.buffer] : []);
        post(data, index++, () => piece, moved);
      }
    }
  }
}

void serve(workerData);
