import type { TextEdit } from './text-edits.ts';

/** Nothing is written to the claim of manifests/standalone.yaml. */
export const nothingPersisted = (): readonly TextEdit[] => [
  { from: 'appendonly yes', to: 'appendonly no' },
];

/** The server has only snapshots, and the short times keep the run short. */
export const livenessWantsPong = (): readonly TextEdit[] => [
  { from: 'appendonly yes', to: 'appendonly no' },
  { from: 'save ""', to: 'save 60 1' },
  { from: '[redis-cli, ping]', to: `[sh, -c, '[ "$(redis-cli ping)" = PONG ]']` },
  { from: ' periodSeconds: 10', to: ' periodSeconds: 2' },
  { from: 'terminationGracePeriodSeconds: 30', to: 'terminationGracePeriodSeconds: 5' },
];

/** The load starts a rewrite, and a delay for each key makes it as slow as that of a large data set. */
export const noSyncDuringRewrite = (): readonly TextEdit[] => [
  {
    from: 'appendfsync always',
    to: [
      'appendfsync always',
      'no-appendfsync-on-rewrite yes',
      'auto-aof-rewrite-min-size 16kb',
      'rdb-key-save-delay 60000000',
    ].join('\n    '),
  },
];

export const impatientLiveness = (): readonly TextEdit[] => [
  {
    from: [' periodSeconds: 10', 'timeoutSeconds: 5', 'failureThreshold: 6'].join('\n            '),
    to: [' periodSeconds: 2', 'timeoutSeconds: 2', 'failureThreshold: 1'].join('\n            '),
  },
];
