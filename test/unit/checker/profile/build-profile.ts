import type { ContainerLimits, ServerProfileEvent } from '../../../../src/model/event/profile.ts';

export const MiB = 2 ** 20;

export const container = (change: Partial<ContainerLimits> = {}): ContainerLimits => ({
  simulated: true,
  memoryLimitBytes: null,
  graceMs: 30_000,
  startupProbe: null,
  livenessProbe: null,
  dataClaim: null,
  needsWritableClaim: false,
  ...change,
});

/** A server with 100 MiB before fault f1; kv-0 is the master. `settings` are added to the defaults. */
export function profile(pod: string, change: Partial<ServerProfileEvent> = {}): ServerProfileEvent {
  return {
    kind: 'server-profile',
    stage: 'before',
    faultId: 'f1',
    shard: 'main',
    pod,
    master: pod === 'kv-0',
    runId: pod,
    version: '7.0.15',
    users: [{ name: 'default', permissions: 'all' }],
    modules: [],
    functionLibraries: [],
    rejectedUsers: [],
    oomErrors: 0,
    memory: { dataBytes: 100 * MiB, residentBytes: 110 * MiB, copyOnWriteBytes: 0, forks: 0 },
    container: container(),
    ...change,
    settings: {
      maxmemory: '0',
      'maxmemory-policy': 'noeviction',
      'notify-keyspace-events': '',
      appendonly: 'no',
      appendfsync: 'everysec',
      save: '',
      ...change.settings,
    },
  };
}
