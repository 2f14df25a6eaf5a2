import { traitsOf } from '../../fault/catalogue.ts';
import type { Finding } from '../../model/finding.ts';
import type { Symptom } from '../../model/symptom.ts';
import { affectedShards, type Cause, type Causes, ofKind } from './circumstances.ts';
import { killedText } from './ends.ts';
import { othersKilled } from './outage.ts';

/**
 * Recognises that after the loss of one pod all views are right again, and yet keys of several
 * shards are missing.
 */
const removed: Cause = (_, { fault, findings }) => {
  if (fault && traitsOf(fault.name).class !== 'one-pod') return null;
  const red = (id: Finding['id']) =>
    findings.find((finding) => finding.id === id && finding.verdict === 'fail');
  if (red('topology-converged') || red('one-owner')) return null;
  const owners = ofKind(red('data-kept')?.symptoms ?? [], 'key-missing').flatMap(
    ({ owner }) => owner ?? [],
  );
  return new Set(owners).size > 1
    ? 'Keys vanished from shards that the fault did not touch, so something deletes them: maxmemory with an eviction policy, an expiry time, or a FLUSHALL in a sidecar, a hook or a job'
    : null;
};

const evicted: Cause = (symptoms) =>
  ofKind(symptoms, 'evicted').length > 0
    ? 'The new master has a smaller maxmemory than the old one. A replica ignores its limit, so that shows only when it is promoted or restarted. Give every server of a shard the same maxmemory, in its configuration file'
    : null;

const incompleteCopy: Cause = (symptoms) =>
  ofKind(symptoms, 'sample-missing').length > 0
    ? 'The server that is now the master lacks keys that the old one had: its copy was incomplete (a replica that takes writes, or evicts with replica-ignore-maxmemory no)'
    : null;

const onReplicas =
  'The replicas take writes (replica-read-only no). An app that is led to one, as by a Service over all pods, counts there on its own: the master never gets those visits, and they are gone when the replica copies it anew. Set replica-read-only yes, and lead the app to the master';

/**
 * Recognises what Redis itself never does, because a running server forgets nothing. The higher
 * number may be that of a replica that takes writes, but no key vanishes by that.
 */
const forgotten: Cause = (_, { findings, writableReplica }) => {
  const all = findings.flatMap(({ symptoms = [] }) => symptoms);
  if (ofKind(all, 'decreased-without-restart').length === 0) return null;
  return writableReplica && ofKind(all, 'key-missing').length === 0
    ? onReplicas
    : 'The server that had acknowledged the higher number kept running and then gave a lower one. The fault does not explain that: something else deleted or overwrote the key (FLUSHALL, DEL or SET, an expiry time, maxmemory with an eviction policy)';
};

/** Recognises slots that were assigned to a server of another shard without their keys. */
const givenAway: Cause = (_, { findings }) =>
  findings.some(({ symptoms = [] }) => ofKind(symptoms, 'key-missing').some(({ moved }) => moved))
    ? 'The slots of the lost master were given to a master of another shard, which never had their keys, instead of waiting for the replica that did. Redis never does that by itself: something repairs the cluster (redis-cli --cluster fix, CLUSTER ADDSLOTS or SETSLOT in a sidecar, a job or an operator)'
    : null;

const unsaved =
  'nothing was saved on a volume that outlives the pod. Either there is no volume at the data folder, or appendonly is off and no snapshot was made at the end (save "", SHUTDOWN NOSAVE in a hook, a kill), or something removes the files when the pod starts';

const emptied: Cause = (_, { wiped, promoted, overlapped, killed, fault, findings }) => {
  if (!wiped) return null;
  if (findings.some(({ symptoms = [] }) => ofKind(symptoms, 'others-killed').length > 0)) {
    return `${othersKilled}. They held the data in memory only, so it went with them`;
  }
  if (killed) return killedText(killed);
  if (overlapped) {
    return 'The next server started while the old one was still ending, so what the old one saved at its end came too late. A Deployment does not wait for that end, a StatefulSet does (and without a volume nothing outlives the pod at all)';
  }
  const shards = affectedShards(fault);
  if (shards.length > 0 && shards.every(({ members }) => members.length === 1)) {
    return `The server came back empty and there is no other copy, because ${unsaved}`;
  }
  return promoted
    ? 'A replica that had never copied the data was promoted'
    : `The master came back empty before a replica took over, and its replica copied the empty data: ${unsaved}`;
};

/**
 * Recognises a failover that somebody asked for, most often a preStop hook. Redis goes on taking writes until it is
 * told that it is a replica, or ends.
 */
const handedOver: Cause = (_, circumstances) =>
  circumstances.handedOver
    ? 'A replica was promoted while the old master was still running (a preStop hook or somebody else asked for it), and clients that stayed connected went on writing to the old one. What it took after that is lost. The hook has to stop the writes first (CLIENT PAUSE … WRITE); min-replicas-to-write alone does it a moment too late'
    : null;

/** Recognises that clients were seen writing to a master that had been replaced. */
const writtenAstray: Cause = (_, { findings }) =>
  findings.some(
    ({ verdict, symptoms = [] }) =>
      verdict === 'fail' && ofKind(symptoms, 'wrote-to-old-master').length > 0,
  )
    ? 'Two masters took writes: clients were still led to one that had been replaced, or that called itself master again when it came back. What it took is lost'
    : null;

/**
 * Recognises a page whose numbers are not those of one counter. Where they also go back far, the
 * first number that two visitors got tells the cause of both.
 */
const givenTwice: Cause = (symptoms, { findings, writableReplica }) => {
  const [first] = symptoms;
  const order = findings.find(({ id }) => id === 'linearizable')?.symptoms ?? [];
  const hasLost = [...symptoms, ...order].some(({ kind }) => kind === 'lost');
  const isTwice =
    first?.kind === 'duplicate-value' ||
    (first?.kind === 'inconsistent-values' && order[0]?.kind === 'duplicate-value' && !hasLost);
  if (!isTwice) return null;
  return writableReplica
    ? onReplicas
    : 'Two visitors got the same number: the app shows one without counting (a cache, or an old number instead of an error), each copy of the app counts on its own and stores its number (SET), it begins anew after an error (SET too), or it reads from a replica that lags behind';
};

const toTheOldMaster =
  'For a while two servers said that they were the master: the old one came back as one, and the app was led there (a Service or an address that does not follow the failover). What it took until it was made a replica was thrown away';

/** Recognises writes of an app without a ledger that went to the master of before. */
const thrownAway: Cause = (symptoms, { twoMasters }) =>
  twoMasters && symptoms.some(({ kind }) => kind === 'inconsistent-values') ? toTheOldMaster : null;

/** Recognises that such an app's counter lost its end, whatever numbers were then given again. */
const setBack: Cause = (_, { twoMasters, findings }) => {
  const drops = findings.flatMap(({ symptoms = [] }) => ofKind(symptoms, 'rolled-back'));
  if (drops.length === 0) return null;
  if (twoMasters) return toTheOldMaster;
  return drops.some(({ uncounted }) => uncounted)
    ? 'The app answered with new numbers while no server could count: the master had ended and none had taken its place yet. It counts somewhere else when Redis is away (in its memory, for example) and never writes that back. It has to answer with an error then, or add those visits afterwards'
    : 'The counter lost its last visits and went on from there: the replica that took over had not copied them, or the server came back with older data';
};

const copiedAndLost: Cause = (symptoms) =>
  ofKind(symptoms, 'lost').some(({ copied }) => copied)
    ? "A replica had copied the write before its master died, so the master's death did not lose it. Either older data came back and was copied over it (appendonly is off, or its file is not on a volume), or a replica that lagged behind took over"
    : null;

const replacedWhileRunning: Cause = (_, { findings }) =>
  findings.some(({ symptoms = [] }) => ofKind(symptoms, 'lost').some(({ replaced }) => replaced))
    ? "There was a second failover that the fault does not explain: somebody asked for it (SENTINEL FAILOVER, CLUSTER FAILOVER, an operator), or the other servers took a silent master for dead. The old master's last acknowledged writes were lost with it"
    : null;

const lostTail: Cause = (symptoms, { killed }) => {
  const lost = ofKind(symptoms, 'lost');
  if (lost.length === 0) return null;
  if (lost.every(({ followed }) => followed)) {
    return 'Later writes of the same server survived, so the fault did not lose this one: the app confirmed it without writing it, or something deleted it afterwards';
  }
  return killed
    ? killedText(killed)
    : 'Redis acknowledges a write before its replica has it, and the last writes before the master went were never copied';
};

/** When a history does not fit a counter, only its first contradiction points to the cause. */
const lostFirst: Cause = (symptoms: readonly Symptom[], circumstances) =>
  lostTail(symptoms.slice(0, 1), circumstances);

/** Causes of wrong counters and missing keys. */
export const counterCauses: Causes = {
  'counter-continuity': [
    removed,
    givenAway,
    forgotten,
    emptied,
    handedOver,
    writtenAstray,
    setBack,
    givenTwice,
    copiedAndLost,
    replacedWhileRunning,
    thrownAway,
    lostTail,
  ],
  'data-kept': [evicted, removed, givenAway, forgotten, emptied, incompleteCopy],
  linearizable: [
    removed,
    givenAway,
    forgotten,
    emptied,
    handedOver,
    writtenAstray,
    setBack,
    givenTwice,
    copiedAndLost,
    replacedWhileRunning,
    lostFirst,
  ],
  'no-duplicates': [
    (symptoms) =>
      ofKind(symptoms, 'counted-repeatedly').length > 0
        ? 'With or without a fault, something counts a visit more than once: the app increments in two places, its handler runs twice, or a proxy mirrors requests'
        : null,
    (symptoms) =>
      ofKind(symptoms, 'excess-increments').some(({ unknown }) => unknown === 0)
        ? 'Every request got an answer, so nobody repeated one: something counts a visit more than once, or others request the page too (a probe, a crawler)'
        : null,
    () =>
      'Something between the client and Redis repeats requests whose answer is late, and Redis counts each of them',
  ],
};
