/** Common ways to lose writes and to stay down, each with its right causes (model-labelled). */
import { type Base, bases, heldDelete, kill, plainDelete } from './bases.ts';

const unfenced = { 'min-replicas-to-write': null };
const snapshotsOnly = { appendonly: 'no', save: '3600 1' };
const asksNoSentinel = ['restarted-as-master', 'returned-during-election'] as const;

const flaws: readonly Base[] = [
  {
    name: 'sentinel-fixed-roles',
    weight: 3,
    design: { topology: 'sentinel', hasFixedRoles: true, settings: unfenced },
    failingCheck: 'counter-continuity',
    causes: asksNoSentinel,
    consequences: ['writes-to-old-master', 'old-master-not-fenced', 'routed-to-old-master'],
    // After the election, only a proxy that trusts each server's role leads to the second master.
    // A return before the election loses nothing if the Sentinels notice it, so it has no known verdict.
    faults: [
      { ...kill, returns: 'during-election' },
      { ...kill, returns: 'after-election', proxyPort: 6379 },
      { ...heldDelete, proxyPort: 6379 },
    ],
  },
  {
    name: 'sentinel-fixed-roles-no-persistence',
    weight: 2,
    design: {
      topology: 'sentinel',
      hasFixedRoles: true,
      storage: 'unused-claim',
      settings: unfenced,
    },
    failingCheck: 'counter-continuity',
    causes: ['master-restarted-empty', ...asksNoSentinel],
    consequences: [
      'writes-to-old-master',
      'old-master-not-fenced',
      'routed-to-old-master',
      'empty-replica-promoted',
    ],
    faults: [
      plainDelete,
      { ...kill, returns: 'before-election' },
      { ...kill, returns: 'during-election' },
    ],
  },
  {
    name: 'sentinel-unpaused-handover',
    weight: 2,
    design: { topology: 'sentinel', hasUnpausedHandover: true, settings: unfenced },
    failingCheck: 'counter-continuity',
    causes: ['handover-without-write-pause'],
    consequences: ['writes-to-old-master', 'old-master-not-fenced', 'routed-to-old-master'],
    faults: [heldDelete, plainDelete],
  },
  {
    name: 'sentinel-unfenced',
    weight: 1,
    design: { topology: 'sentinel', row: 'partition', settings: unfenced, isLossStrict: true },
    failingCheck: 'counter-continuity',
    causes: ['writes-to-old-master', 'old-master-not-fenced'],
    consequences: ['asynchronous-replication'],
  },
  {
    name: 'single-snapshots-only',
    weight: 1,
    design: { ...kill, settings: snapshotsOnly, isLossStrict: true },
    failingCheck: 'counter-continuity',
    causes: ['unsaved-writes-lost', 'only-copy-not-persisted'],
  },
  {
    name: 'replicated-snapshots-only',
    weight: 1,
    design: { ...kill, topology: 'replicated', settings: snapshotsOnly, isLossStrict: true },
    failingCheck: 'counter-continuity',
    causes: ['restarted-from-older-files', 'master-restarted-empty'],
    consequences: ['replicated-write-lost'],
  },
  {
    name: 'single-without-exec',
    weight: 1,
    design: { lacksExec: true, settings: snapshotsOnly },
    failingCheck: 'counter-continuity',
    causes: ['killed-after-grace-period'],
    consequences: ['only-copy-not-persisted', 'unsaved-writes-lost', 'replacement-started-early'],
    faults: [heldDelete, plainDelete],
  },
  {
    name: 'cluster-no-persistence',
    weight: 1,
    design: { ...kill, topology: 'cluster', storage: 'unused-claim', failureTimeoutMs: 15_000 },
    failingCheck: 'data-kept',
    causes: ['master-restarted-empty'],
    faults: [plainDelete, kill],
  },
  {
    name: 'sentinel-quorum-of-all',
    weight: 1,
    design: { topology: 'sentinel', quorum: 3, hasSidecarSentinels: true },
    failingCheck: 'promotion',
    causes: ['sentinel-quorum-lost'],
    consequences: ['no-promotion'],
  },
  {
    name: 'sentinel-fence-needs-all',
    weight: 1,
    design: { topology: 'sentinel', settings: { 'min-replicas-to-write': '2' } },
    failingCheck: 'outage-within-budget',
    causes: ['new-master-needs-replica'],
  },
  {
    name: 'sentinel-priority-zero',
    weight: 1,
    design: { topology: 'sentinel', settings: { 'replica-priority': '0' } },
    failingCheck: 'promotion',
    causes: ['replica-priority-zero'],
    consequences: ['no-promotion'],
  },
  {
    name: 'replicated-without-masterauth',
    weight: 1,
    design: { topology: 'replicated', passwordIn: 'variable', settings: { masterauth: null } },
    failingCheck: 'topology-formed',
    causes: ['replica-cannot-sync'],
    consequences: ['pod-never-ready'],
  },
  {
    name: 'single-wrong-liveness-port',
    weight: 1,
    design: { hasWrongLivenessPort: true },
    failingCheck: 'topology-formed',
    causes: ['container-exits-cleanly', 'container-killed'],
    consequences: ['pod-never-ready'],
  },
];

/** The other bases' weights are their shares among healthy set-ups too. */
export const brokenBases: readonly Base[] = [
  ...bases.filter(({ failingCheck }) => failingCheck).map((base) => ({ ...base, weight: 1 })),
  ...flaws,
];
