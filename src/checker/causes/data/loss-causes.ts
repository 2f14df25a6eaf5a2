/** The cause of a loss, as a function of its events. The entries only have the words and the advice. */
import type { Symptom } from '../../../model/verdict/symptom.ts';
import { endOf, slackUs } from '../../availability/master-periods.ts';
import { hadTwoMasters, isFromFiles, type Loss } from '../../seen/loss.ts';
import { has, relatedSymptoms, symptomsOfKind } from '../cause.ts';
import { affectedShards, type CauseContext } from '../context.ts';
import type { sentinelCauses } from '../topology/sentinels.ts';
import { bootstrapBesideSurvivor, type twoPodCauses } from '../topology/two-pods.ts';
import type { dataLossCauses } from './data-loss.ts';
import type { writeLossCauses } from './write-loss.ts';

type Entries =
  typeof dataLossCauses | typeof writeLossCauses | typeof twoPodCauses | typeof sentinelCauses;
type Ids = readonly Entries[number]['id'][];

/** The causes that fit, the root first. A finding takes the first that can explain its check. */
export function causesOfLoss(symptoms: readonly Symptom[], context: CauseContext): Ids {
  const { loss, wiped } = context;
  const all = [...symptoms, ...relatedSymptoms(context)];
  const ofRoles = wiped ? ofEmptyShard(all, context) : loss ? ofWriter(loss, all, context) : [];
  return [
    ...(loss ? ofSuccessor(loss, all, context) : []),
    ...ofRoles,
    ...ofClients(symptoms, context),
    ...(ofRoles.length > 0 ? [] : ofOneMaster(symptoms, all, context)),
    ...(has(symptoms, 'sample-missing') ? (['incomplete-replica-promoted'] as const) : []),
  ];
}

/** The Sentinels' next master had never followed the writer. */
function ofSuccessor(loss: Loss, all: readonly Symptom[], context: CauseContext): Ids {
  const { writer, successor, fault } = loss;
  if (!successor || context.topologyVariant !== 'withSentinels') return [];
  if (!successor.followed) return bootstrapBesideSurvivor(context) ? ['stale-pod-bootstraps'] : [];
  if (isFromFiles(loss)) {
    // The writer could have waited for this replica only if both ran at once.
    const couldWait = successor.server.startUs < endOf(writer) || fault.traits?.joint;
    return couldWait && !hasReturned(loss) ? ['handover-to-unsynced-replica'] : [];
  }
  const { host, sinceUs } = successor.followed;
  const wasLeftBehind = host === writer.followed?.host && sinceUs < writer.fromUs;
  return wasLeftBehind && !isUnplanned(all) ? ['replica-of-former-master-promoted'] : [];
}

/** No fault aimed at the writer. */
function isUnplanned(all: readonly Symptom[]): boolean {
  return symptomsOfKind(all, 'lost').some(({ replaced }) => replaced);
}

/** The writer made itself a master during the fault, and the role was or became another server's. */
function hasReturned({ writer, successor, fault }: Loss): boolean {
  if (!successor || writer.followed || writer.fromUs < fault.beginUs) return false;
  const wasReplaced = writer.demotedUs < Infinity || successor.fromUs < endOf(writer);
  return wasReplaced && (successor.followed !== null || writer.demotedUs < Infinity);
}

/** The writer took writes although it was being replaced. */
function ofWriter(
  loss: Loss,
  all: readonly Symptom[],
  { failovers = [], killed }: CauseContext,
): Ids {
  const { writer, successor, fault } = loss;
  if (!successor) return [];
  const election = failovers.find(
    ({ promotedUs }) => Math.abs((promotedUs ?? Infinity) - successor.fromUs) < slackUs,
  );
  if (hasReturned(loss)) {
    // An election lasts until clients are sent to the new master.
    const isLate = writer.fromUs > (election?.switchedUs ?? successor.fromUs);
    return [isLate ? 'restarted-as-master' : 'returned-during-election', 'writes-to-old-master'];
  }
  const isTwo = hadTwoMasters(loss);
  // A master that was given up and then restarted in its pod handed nothing over.
  const wasGivenUp =
    (election?.suspectedUs ?? Infinity) < successor.fromUs &&
    fault.after.pods.has(writer.server.uid);
  if (isTwo && successor.followed && writer.server.stopUs <= fault.endUs && !wasGivenUp)
    return ['handover-without-write-pause', 'writes-to-old-master'];
  if (isUnplanned(all)) return ['unplanned-failover'];
  if (killed && isFromFiles(loss))
    return ['killed-after-grace-period', 'restarted-from-older-files'];
  return isTwo ? ['writes-to-old-master'] : [];
}

/** The checks of an address say what let its clients write to a replaced master. */
function ofClients(symptoms: readonly Symptom[], { unfenced }: CauseContext): Ids {
  if (!has(symptoms, 'wrote-to-old-master')) return [];
  return unfenced ? ['old-master-not-fenced', 'routed-to-old-master'] : ['routed-to-old-master'];
}

function isOnlyCopy({ fault }: CauseContext): boolean {
  const shards = affectedShards(fault);
  return shards.length > 0 && shards.every(({ members }) => members.length === 1);
}

/** The next master had no data: first what kept the data from its disk, then why no copy helped. */
function ofEmptyShard(all: readonly Symptom[], context: CauseContext): Ids {
  const { loss, killed, overlapped, persistence, isUpgrade, promoted } = context;
  const ofCopies = (): Ids => {
    if (isOnlyCopy(context)) return [isUpgrade ? 'empty-after-upgrade' : 'only-copy-not-persisted'];
    if (loss?.survivors.length === 0 && persistence?.hasClaim === false)
      return ['no-copy-persisted'];
    const wasPromoted = loss?.successor ? loss.successor.followed !== null : promoted;
    return wasPromoted
      ? ['empty-replica-promoted']
      : ['master-restarted-empty', 'restarted-from-older-files'];
  };
  if (has(all, 'others-killed')) return ['all-copies-stopped', ...ofCopies()];
  // An append-only file outlasts a kill, so then the folder was lost.
  if (killed && persistence?.appendOnly !== true)
    return ['killed-after-grace-period', ...ofCopies()];
  return overlapped ? ['replacement-started-early', ...ofCopies()] : ofCopies();
}

/** There was one master at a time, so the writes went with its end, or never reached it. */
function ofOneMaster(
  symptoms: readonly Symptom[],
  all: readonly Symptom[],
  context: CauseContext,
): Ids {
  const { loss, findings, check } = context;
  const endUs = loss?.successor ? Math.min(endOf(loss.writer), loss.successor.fromUs) : Infinity;
  const ofFiles: Ids = loss && isFromFiles(loss) ? ['restarted-from-older-files'] : [];
  const rollbacks = symptomsOfKind(all, 'rolled-back');
  if (rollbacks.some(({ uncounted }) => uncounted)) return ['app-counts-without-redis'];
  if (rollbacks.some(({ seenUs }) => endUs <= seenUs + slackUs))
    return ['counter-rolled-back', ...ofFiles];
  // Only the first contradiction in a history points to its cause.
  const symptomsOf = (id: string) => findings.find((one) => one.id === id)?.symptoms;
  const order = symptomsOf('linearizable') ?? [];
  const [first] =
    symptoms[0]?.kind === 'inconsistent-values' && !has([...symptoms, ...order], 'lost')
      ? order
      : symptoms;
  if (first?.kind === 'duplicate-value') return ['app-returns-duplicate-values'];
  if (symptomsOfKind(symptoms, 'lost').some(({ copied }) => copied))
    return ['replicated-write-lost'];
  // Only counter-continuity records whether later writes survived.
  const lost = symptomsOfKind(symptomsOf('counter-continuity') ?? symptoms, 'lost');
  if (has(symptoms, 'lost') && lost.length > 0 && lost.every(({ followed }) => followed))
    return ['write-lost-without-failover'];
  const decisive =
    check === 'linearizable' ? symptoms.slice(0, 1) : has(symptoms, 'key-missing') ? all : symptoms;
  if (endUs === Infinity || !has(decisive, 'lost')) return [];
  if (isOnlyCopy(context)) return ['unsaved-writes-lost', ...ofFiles];
  return ofFiles.length > 0 ? ofFiles : ['asynchronous-replication'];
}
