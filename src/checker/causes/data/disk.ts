import { redisConf } from '../../../model/verdict/fix.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { atSetting, inWorkload } from '../../fixes/advice.ts';
import { type Cause, has, relatedSymptoms } from '../cause.ts';
import type { CauseContext } from '../context.ts';
import { writeChecks } from './data-loss.ts';

function lostFromFiles(symptoms: readonly Symptom[], context: CauseContext): boolean {
  return (
    !context.promoted &&
    has([...symptoms, ...relatedSymptoms(context)], 'lost', 'rolled-back', 'key-missing')
  );
}

/** Why a full disk or a power loss cost acknowledged writes. */
export const diskCauses = [
  {
    id: 'killed-on-full-disk',
    checks: [...writeChecks, 'data-kept'],
    shownBy:
      'The kubelet stopped a server with a liveness probe while its disk was full, and writes are lost',
    explanation:
      'The liveness probe had the server killed while its disk was full, so the writes that were only in memory are lost. A server that cannot save answers PING with MISCONF, and not with PONG',
    matches: (symptoms, context) =>
      context.disk?.endedBy === 'liveness-probe' && lostFromFiles(symptoms, context),
    fix: {
      summary: 'Let the liveness probe accept MISCONF, because a restart frees no space',
      remedy: remedies.livenessOnFullDisk,
      at: ['server-liveness-probe', ...inWorkload],
      inVictim: true,
    },
  },
  {
    id: 'exited-on-full-disk',
    checks: writeChecks,
    shownBy: 'A server exited by itself while its disk was full, and its last writes are lost',
    explanation:
      'The server exited while its disk was full, and it had acknowledged writes that were only in memory',
    matches: (symptoms, context) =>
      context.disk?.endedBy === 'exit' && !context.wiped && lostFromFiles(symptoms, context),
    fix: {
      summary:
        'Alert on the free space of the volume; only with appendfsync always does Redis acknowledge no write that it could not store',
      precondition: 'asks-to-look',
      snippet: redisConf('appendonly yes', 'appendfsync always'),
      at: atSetting('appendfsync'),
      inVictim: true,
    },
  },
  {
    id: 'save-failed',
    checks: [...writeChecks, 'data-kept'],
    shownBy:
      'The server reported a failed snapshot or rewrite before the power loss, and writes are lost',
    explanation:
      'The server could not save its data before the power failed, so the writes that it should have saved are lost',
    matches: (symptoms, context) =>
      context.disk?.durability?.saveFailed === true && lostFromFiles(symptoms, context),
    fix: {
      summary:
        "Read in the server's log why the save failed; it needs a writable data directory (dir), free space, and memory to fork",
      at: inWorkload,
      inVictim: true,
    },
  },
  {
    id: 'sync-suspended',
    checks: [...writeChecks, 'data-kept'],
    shownBy:
      'The power failed during a snapshot or rewrite on a server with no-appendfsync-on-rewrite yes, and writes are lost',
    explanation:
      'The power failed during a snapshot or rewrite. With no-appendfsync-on-rewrite yes the server syncs nothing meanwhile, whatever appendfsync promises',
    matches: (symptoms, context) =>
      context.disk?.durability?.syncSuspended === true && lostFromFiles(symptoms, context),
    fix: {
      summary: 'Set no-appendfsync-on-rewrite no; writes may then be slower during a rewrite',
      remedy: remedies.syncDuringRewrite,
      rest: 'Remove whatever turns no-appendfsync-on-rewrite on while the server runs',
      at: atSetting('no-appendfsync-on-rewrite'),
      inVictim: true,
    },
  },
] as const satisfies readonly Cause[];
