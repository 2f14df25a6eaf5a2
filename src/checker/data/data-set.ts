import { traitsOf } from '../../fault/catalogue.ts';
import { sum } from '../../model/collections.ts';
import type { DataVerifiedEvent } from '../../model/event/data.ts';
import { masteredShards } from '../../model/fault.ts';
import { formatBytes } from '../../model/size.ts';
import { quantity } from '../../model/text/quantity.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { mostSevere, storageOf } from '../structure/storage.ts';
import { evictedByMasters, evictedUnseen } from './evictions.ts';
import { dataExemption, evictedKeys, withExemptions } from './exemptions.ts';
import { isFull, keyspaceChanges } from './keyspace-changes.ts';
import { clockErrorUs, type LossWindow } from './loss-window.ts';

type Windows = readonly Pick<LossWindow, 'fromUs' | 'toUs'>[];

/** At most this share of the data set has a TTL. */
const maxTtlShare = 0.25;

/** What one verification found wrong, without what eviction or a loss window explains. */
interface Damage {
  readonly read: DataVerifiedEvent;
  readonly missing: number;
  readonly changed: number;
  readonly stale: number;
}

/**
 * Extends `data-kept` to the data set. The canaries are written after it, so a fault that takes the
 * data by design takes them too: their failure stands as it is and only gains the counts.
 */
export function withDataSet(finding: Finding, run: RunIndex, windows: Windows): Finding {
  const [filled] = ofKind(run.events, 'data-filled');
  if (!filled || filled.keys === 0) return finding;
  const reads = ofKind(run.events, 'data-verified');
  const answered = reads.filter(({ error }) => error === null);
  const found = answered.map((read) => damageOf(run, read, windows));
  const damages = found.filter((one) => total(one) > 0 && isOwnDamage(one, answered));
  const base = {
    ...finding,
    expected: `${finding.expected}; masters and caught-up replicas have every key of the data set`,
  };

  if (finding.verdict === 'fail') {
    const [first] = damages;
    if (!first) return base;
    const evidence = shortened([...damages.slice(0, 4).map(damageText), ...finding.evidence]);
    return { ...base, observed: `${finding.observed}; ${countsText(first, damages)}`, evidence };
  }
  // Before a recovery, the server that was read may not be the master that stays.
  const proven = damages.filter(({ read }) => read.recovered);
  if (proven[0]) {
    return {
      id: finding.id,
      verdict: 'fail',
      expected: base.expected,
      observed: countsText(proven[0], proven),
      evidence: shortened(proven.map(damageText)),
      symptoms: symptomsOf(run, proven),
      ...mostSevere(proven.map((damage) => contradictionOf(run, damage))),
    };
  }
  if (finding.verdict !== 'pass') return base;

  const unread = reads.filter(({ error }) => error !== null).map(unreadText);
  const last = reads.filter(({ master, faultId }) => master && faultId === reads.at(-1)?.faultId);
  const verifiedKeys = sum(last.map(({ error, keys }) => (error === null ? keys : 0)));
  if (verifiedKeys < filled.keys || damages.length > 0) {
    const why = damages[0] ? `${damageText(damages[0])}, before any recovery` : unread.at(-1);
    const text = `the data set was not verified${why === undefined ? '' : `: ${why}`}`;
    // Nobody asked for the default set, so it does not take a verdict away.
    if (!filled.requested) {
      const exemption = dataExemption('unread-data', 'the data set', why ?? 'it was not read');
      return withExemptions(withNotes(finding, [text]), [exemption]);
    }
    const { note: _, ...rest } = base;
    return { ...rest, verdict: 'inconclusive', observed: text, evidence: shortened(unread) };
  }
  const evicted = sum(last.map(({ missing }) => missing));
  const older = sum(answered.filter(({ master }) => master).map(staleKeys));
  const set = `${count(filled.keys)} keys of the data set (${formatBytes(filled.bytes)})`;
  const summary = `of ${set}, ${count(evicted)} are missing and 0 changed`;
  const copies = answered.filter(({ master }) => !master).length;
  const where = `the data set was read ${quantity(answered.length - copies, 'time')} from a master and ${quantity(copies, 'time')} from a replica`;
  const exemptions = [
    ...(evicted > 0 ? [evictedKeys] : []),
    // A master that was read after the last fault has shown what the earlier ones left.
    ...reads.flatMap(({ master, pod, error }) =>
      master || error === null ? [] : dataExemption('unread-data', `the data set on ${pod}`, error),
    ),
  ];
  return withNotes(
    {
      ...withExemptions(base, exemptions),
      observed: `${finding.observed}; ${summary}`,
      evidence: shortened([where, ...unread, ...finding.evidence]),
    },
    [
      ...(evicted > 0 ? [`eviction explains the ${count(evicted)} missing of ${set}`] : []),
      ...(older > 0 ? [`${count(older)} churned keys lost a rewrite within a loss window`] : []),
      ...(filled.requested ? unread.slice(0, 1) : []),
    ],
  );
}

/** Masters that were evicting before a fault, in a shard that then lacked keys of the data set. */
export function evictionBeforeFault({ events }: Pick<RunIndex, 'events'>) {
  const servers = ofKind(events, 'keyspace');
  return ofKind(events, 'data-verified').flatMap(({ master, missing, keys, shard, faultId }) => {
    const before = servers.find(
      (one) =>
        one.stage === 'before' && one.master && one.shard === shard && one.faultId === faultId,
    );
    if (!master || missing === 0 || !before?.evictedKeys) return [];
    return {
      message:
        'A master was evicting keys before the fault, so missing keys say nothing about the fault. Raise maxmemory or lower --data',
      evidence: [
        `${before.pod} had evicted ${count(before.evictedKeys)} keys before fault ${faultId}; after it ${count(missing)} of ${count(keys)} keys of the data set were missing`,
      ],
    };
  });
}

function damageOf(run: RunIndex, read: DataVerifiedEvent & { atUs: number }, windows: Windows) {
  const errorUs = read.stale.length > 0 ? (clockErrorUs(run) ?? 0) : 0;
  const outside = read.stale.filter(
    ({ fromUs, toUs }) =>
      !windows.some((one) => toUs >= one.fromUs - errorUs && fromUs <= one.toUs + errorUs),
  );
  // `withUserKeys` decides whether an eviction is the set-up's fault.
  const isEvicted = read.missing > 0 && read.missing <= evictableKeys(run, read);
  return {
    read,
    missing: isEvicted ? 0 : read.missing,
    changed: read.changed,
    stale: staleKeys({ stale: outside }),
  };
}

/** How many of a shard's keys eviction may have removed by the time of a read. */
function evictableKeys(run: RunIndex, read: DataVerifiedEvent & { atUs: number }): number {
  const servers = ofKind(run.events, 'keyspace').filter(
    ({ shard, atUs, stage, faultId }) =>
      // Keys whose slots moved may have been evicted by any master on their way.
      (shard === read.shard || read.movedTo !== undefined) &&
      (atUs <= read.atUs || (stage === 'verified' && faultId === read.faultId)),
  );
  const evicting = servers.filter(({ maxmemoryPolicy }) => maxmemoryPolicy !== 'noeviction');
  const onlyWithTtl = evicting.every((one) => one.maxmemoryPolicy.startsWith('volatile-'));
  const eligible = onlyWithTtl ? read.keys * maxTtlShare : read.keys;
  const changes = keyspaceChanges(run).filter(({ before }) =>
    servers.some((one) => one === before),
  );
  // An overlapping fault may end a master that we made full before it is asked for its evictions.
  const endedFull = changes.some(
    ({ before, after }) =>
      after?.runId !== before.runId &&
      before.maxmemoryPolicy !== 'noeviction' &&
      run.faults.some(
        ({ id, name, targets }) =>
          id === before.faultId &&
          traitsOf(name).fillsMemory &&
          masteredShards(targets).includes(read.shard),
      ),
  );
  // Without a reading after the verification, a full master's last evictions are not counted.
  const last = servers.findLast(({ master }) => master);
  const goesOn =
    last !== undefined && last.stage !== 'verified' && evicting.includes(last) && isFull(last);
  if (endedFull || goesOn) return eligible;
  // A replica evicts by itself with `replica-ignore-maxmemory no`.
  const own = servers.findLast(({ pod, master }) => pod === read.pod && !master && !read.master);
  const counted = evictedByMasters(servers) + (own?.evictedKeys ?? 0);
  return Math.min(eligible, counted + sum(changes.map(evictedUnseen)));
}

/** A replica that only mirrors its master's damage adds nothing. */
function isOwnDamage({ read }: Damage, reads: readonly DataVerifiedEvent[]): boolean {
  const wrong = (one: DataVerifiedEvent) => one.missing + one.changed + staleKeys(one);
  const master = reads.find(
    (one) =>
      one.master &&
      one.shard === read.shard &&
      one.movedTo === read.movedTo &&
      one.faultId === read.faultId,
  );
  return read.master || (master !== undefined && wrong(read) > wrong(master));
}

/** Keys that only servers of other shards lack were lost when their slots moved. */
function symptomsOf({ events }: RunIndex, damages: readonly Damage[]): readonly Symptom[] {
  const lacking = damages.filter(({ missing }) => missing > 0);
  if (lacking.length === 0) return [];
  const servers = ofKind(events, 'keyspace');
  const isElsewhere = ({ read }: Damage) =>
    read.master &&
    read.movedTo !== undefined &&
    !servers.some(({ pod, shard }) => pod === read.pod && shard === read.shard);
  return lacking.every(isElsewhere)
    ? [{ kind: 'key-missing', owner: null, moved: true }]
    : [{ kind: 'sample-missing' }];
}

/** How severe a lost rewrite is, `counter-continuity` decides by the load's own writes. */
function contradictionOf(run: RunIndex, { read, missing, changed }: Damage) {
  if (changed > 0 || !read.master) return 'sure';
  if (missing === 0) return null;
  const canary = ofKind(run.events, 'canary').find(({ key }) => run.covers(read.shard, key));
  return canary ? storageOf(run).ofKey(canary.key) : 'possible';
}

/** The counts over all masters after the first fault that did damage, or those of a replica. */
function countsText(first: Damage, damages: readonly Damage[]): string {
  const { faultId, master } = first.read;
  const all = damages.filter(({ read }) => read.master && read.faultId === faultId);
  if (!master || all.length === 1) return damageText(first);
  const of = (name: 'missing' | 'changed' | 'stale') => sum(all.map((one) => one[name]));
  const counts = { missing: of('missing'), changed: of('changed'), stale: of('stale') };
  const keys = sum(all.map(({ read }) => read.keys));
  return `after fault ${faultId}, ${wrongText(counts, keys)} on ${quantity(new Set(all.map(({ read }) => read.pod)).size, 'master')}`;
}

function damageText(damage: Damage): string {
  const { faultId, keys, pod, master, shard, movedTo } = damage.read;
  const slots =
    movedTo === undefined ? shard : `${movedTo} (written to ${shard} before slots moved)`;
  const role = master ? 'the master' : 'a caught-up replica';
  return `after fault ${faultId}, ${wrongText(damage, keys)} on ${pod}, ${role} of ${slots}`;
}

function wrongText({ missing, changed, stale }: Omit<Damage, 'read'>, keys: number): string {
  const older = stale > 0 ? ` (${count(stale)} lost a rewrite outside any loss window)` : '';
  return `of ${count(keys)} keys of the data set, ${count(missing)} are missing and ${count(changed + stale)} changed${older}`;
}

function unreadText({ pod, shard, faultId, error }: DataVerifiedEvent): string {
  return `${pod ?? shard} could not be read after fault ${faultId} (${error})`;
}

function withNotes(finding: Finding, notes: readonly string[]): Finding {
  if (notes.length === 0) return finding;
  return { ...finding, note: [finding.note ?? [], ...notes].flat().join('; ') };
}

const total = ({ missing, changed, stale }: Damage) => missing + changed + stale;
const staleKeys = ({ stale }: Pick<DataVerifiedEvent, 'stale'>) =>
  sum(stale.map(({ keys }) => keys));
const count = (number: number) => number.toLocaleString('en');
