import { shell } from '../../../model/verdict/fix.ts';
import { inScript } from '../../fixes/advice.ts';
import { anySymptom, type Cause, has, hasFailed, relatedSymptoms } from '../cause.ts';
import type { CauseContext } from '../context.ts';
import type { RestoreFacts } from './restore-facts.ts';

const checks = ['counter-continuity', 'linearizable', 'jobs-processed', 'data-kept'] as const;

/** The facts, if even the keys from before the load are gone. */
function lostKeys(context: CauseContext): RestoreFacts | null {
  return hasFailed(context, 'data-kept') ? (context.restore ?? null) : null;
}

/** Why a backup did not bring the data back. */
export const restoreCauses = [
  {
    id: 'backup-never-ends',
    checks: ['backup-restored'],
    shownBy: "The backup's Job had not ended by its deadline",
    explanation: 'The backup did not end, so the run destroyed no data',
    matches: anySymptom('backup-unfinished'),
    fix: {
      summary:
        'Look in its log for what it waits for, such as a change of LASTSAVE that it read too late, or raise assert.greenWithin if it only needs longer',
      at: [],
    },
  },
  {
    id: 'backup-job-failed',
    checks: ['backup-restored'],
    shownBy: "The backup's Job failed",
    explanation: 'The backup failed, so the run destroyed no data',
    matches: anySymptom('backup-failed'),
    fix: {
      summary:
        'Correct the error in its log, and deploy its store with the set-up, because the Job reaches nothing outside the test cluster',
      at: [],
    },
  },
  {
    id: 'restore-replaces-newer-data',
    checks: ['backup-restored'],
    shownBy: "A server had saved a newer write to its claim, and restarted with the backup's data",
    explanation:
      'The restore runs at every start and replaces newer data, so a restart loses every write since the last backup',
    matches: anySymptom('reverted-to-backup'),
    fix: {
      summary:
        'Restore only if the data directory has neither a snapshot nor an append-only file, and delete neither at the start',
      at: inScript,
    },
  },
  {
    id: 'restart-not-survived',
    checks: ['backup-restored'],
    shownBy: 'The restart at the end of a drill lost data, or the set-up did not recover from it',
    explanation: 'The restored servers did not survive a restart, which the plan claims',
    matches: anySymptom('restart-not-survived'),
    fix: {
      summary:
        'Make sure that the restore also works on a volume that has data; the fault all-delete finds other causes',
      at: [],
    },
  },
  {
    id: 'restore-job-failed',
    checks: ['backup-restored', ...checks],
    shownBy: "The restore's Job failed, or had not ended by its deadline",
    explanation: 'The Job that restores the backup did not complete',
    matches: (symptoms, context) =>
      has([...symptoms, ...relatedSymptoms(context)], 'restore-failed'),
    fix: {
      summary:
        'Correct the error in its log, and let the Job wait for the new servers, which start at the same time',
      at: [],
    },
  },
  {
    id: 'backup-too-rare',
    checks: ['backup-restored'],
    shownBy: "The age of the restored data and the schedule's longest gap exceed the allowed loss",
    explanation: 'A loss right before the next backup would cost more than the plan allows',
    matches: anySymptom('backup-too-rare'),
    fix: { summary: 'Run the CronJob more often, or raise assert.restoreLoss', at: [] },
  },
  {
    id: 'restored-snapshot-ignored',
    checks,
    shownBy: 'Every copy was destroyed, and a new server with appendonly did not load its snapshot',
    explanation:
      'A snapshot was restored, but a server with appendonly yes loads only its append-only file',
    matches: (_, context) => Boolean(lostKeys(context)?.ignoredSnapshot),
    fix: {
      summary: 'Restore the snapshot as the base of the append-only file',
      snippet: shell(
        'mkdir /data/appendonlydir',
        'mv /data/dump.rdb /data/appendonlydir/appendonly.aof.1.base.rdb',
        "echo 'file appendonly.aof.1.base.rdb seq 1 type b' > /data/appendonlydir/appendonly.aof.manifest",
      ),
      at: inScript,
    },
  },
  {
    id: 'restored-to-wrong-slots',
    checks,
    shownBy: 'Every copy was destroyed, and a new master has many keys but none of its own slots',
    explanation: "A shard's backup was restored on a master that serves other slots",
    matches: (_, context) => {
      const pod = lostKeys(context)?.wrongShardPod;
      return pod ? `${pod} has keys, but none of the test data of its slots` : false;
    },
    fix: {
      summary:
        "Name each shard's backup after its slots, and restore it on the master that gets those slots",
      at: inScript,
    },
  },
  {
    id: 'backup-not-restored',
    checks,
    shownBy: 'The backup completed, every copy was destroyed, and older keys are missing',
    explanation: 'The backup completed, but its data did not come back',
    // A full sync overwrites an ignored snapshot, so a replicated set-up may not show one.
    matches: (_, context) =>
      lostKeys(context)?.hasBackup === true &&
      (!context.persistence?.appendOnly ||
        'The servers have appendonly yes, so they would ignore a restored dump.rdb'),
    fix: {
      summary:
        'Check that the backup holds a fresh snapshot of every shard, and that the restore puts it where the server loads it',
      at: inScript,
    },
  },
  {
    id: 'no-backup-seen',
    checks,
    shownBy: 'Every copy was destroyed, older keys are missing, and the run started no backup',
    explanation:
      'The fault destroyed every copy of the data, and the run saw no backup before it. So this result does not show whether a restore works',
    matches: (_, context) => lostKeys(context) !== null,
    fix: {
      summary:
        "Name the backup's CronJob in faults.backup, or give the fault a pause that outlasts a sidecar's period",
      at: [],
    },
  },
  {
    id: 'writes-newer-than-backup',
    checks,
    shownBy: 'Every copy was destroyed, and the older keys came back without the latest writes',
    explanation: 'The restored backup lacks writes that the plan does not allow to be lost',
    matches: (symptoms, { restore }) => Boolean(restore) && has(symptoms, 'lost'),
    fix: {
      summary:
        'State the loss that you accept in assert.restoreLoss, and let each backup take a new snapshot often enough for it',
      at: [],
    },
  },
  {
    id: 'restore-overlaps-writes',
    checks,
    shownBy: 'A Job restored, and the values of keys that are written together disagree',
    explanation: 'The servers took writes while the Job restored one key after another',
    matches: (symptoms, { restore }) =>
      restore?.hasRestoreJob === true && has(symptoms, 'inconsistent-values'),
    fix: {
      summary: 'Restore a whole snapshot at once, or keep the clients away until the restore ends',
      at: [],
    },
  },
] as const satisfies readonly Cause[];
