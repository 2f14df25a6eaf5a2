import { flag, list, number, object, orNull, text } from './nodes.ts';

const duration = (title: string) =>
  orNull(
    object(`${title}; null: not measured`, {
      pod: text('Pod that was measured'),
      measuredBytes: number('Its data at the time, bytes'),
      measuredMs: number('Measured time without fixed delays, ms'),
      fixedMs: number('Configured delay that does not grow with the data, ms'),
      projectedMs: number('Projected time for the largest shard, with the fixed delay, ms'),
    }),
  );

/** The result of `--project-to`. */
export const projection = object('Linear projection of measured rates to a larger data set', {
  targetBytes: number('Data of all shards to project to, bytes'),
  measuredBytes: number('Data of all shards in this run, bytes'),
  shardBytes: number('The largest shard’s share of the target, bytes'),
  save: duration('Saving an RDB file'),
  load: duration('Loading from disk at a restart'),
  syncLoad: duration('The part of a full sync in which the replica loads'),
  fullSync: duration('A full sync of a replica'),
  residentBytes: orNull(number('Projected resident size of a server, bytes; null: not measured')),
  copyOnWriteBytes: orNull(number('Projected copy-on-write of a fork, bytes; null: not measured')),
  replicationBytesPerSecond: orNull(
    number('Replication stream of the busiest master in this run, not scaled, bytes/s'),
  ),
  busyHost: flag('Whether processes waited for a CPU most of the time, which inflates the times'),
  unmeasured: list(text('One sentence'), 'What the run did not measure, and how to measure it'),
});
