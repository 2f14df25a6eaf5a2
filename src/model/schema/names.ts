// The names that plans and reports contain. They are apart from the schemas so that using them does
// not load zod.

export const providerNames = ['embedded', 'kind', 'kubeconfig'] as const;

export const topologyNames = [
  'cluster',
  'cluster-auth',
  'cluster-dns',
  'cluster-handover',
  'cluster-hardened',
  'cluster-tls',
  'standalone',
  'sentinel',
  'sentinel-claims',
  'sentinel-handover',
  'sentinel-hardened',
  'sentinel-proxy',
] as const;

/** `app` is the user's internal app, and `redis` the Services of a shipped topology. */
export const exposables = ['app', 'redis', 'hosts'] as const;

export const faultNames = [
  'master-delete',
  'replica-delete',
  'proxy-delete',
  'sentinel-delete',
  'all-sentinels-delete',
  'long-outage',
  'shard-delete',
  'all-delete',
  'late-master',
  'reused-address',
  'all-delete-with-claims',
  'pod-zero',
  'start-without-dns',
  'two-masters',
  'delete-with-claim',
  'rolling-restart',
  'image-upgrade',
  'upgrade',
  'process-kill',
  'container-restart',
  'process-pause',
  'stall',
  'blackhole',
  'partition',
  'partition-reset',
  'bus-partition',
  'node-stop',
  'node-drain',
  'zone-outage',
  'all-reboot',
  'loss',
  'dns',
  'delay',
  'maxmemory',
  'busy-script',
  'disk-full',
  'disk-stall',
  'power-loss',
  'reshard',
  'failover',
  'scale',
  'operator-away',
  'noop',
  'none',
] as const;

export const faultClasses = ['one-pod', 'majority', 'shard', 'all'] as const;

/** The steps that may change what a check returned, in the order in which they apply. */
export const verdictStepIds = [
  'host-stall',
  'missing-evidence',
  'claims',
  'earlier-damage',
  'snapshot-changes',
  'refused-connection',
  'repeat',
  'expected-failure',
] as const;

/** The states for which a step of a group can wait. */
export const triggers = ['gone', 'promoted', 'returned'] as const;

/** When a killed or deleted master returns, the earliest first. */
export const returnTimes = ['before-election', 'during-election', 'after-election'] as const;

/** How a deleted master's return met the election at which the run aimed it. */
export const aimResults = ['hit', 'waited', 'missed', 'handover', 'too-slow'] as const;
