/** A replica that dials its master's old address copies whichever server has it. */
import { traitsOf } from '../../fault/catalogue.ts';
import type { RunEvent } from '../../model/event.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { NodeView } from '../../model/view.ts';
import { parseAddress } from '../../redis/address.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

interface ForeignCopy {
  readonly text: string;
  /** The replica was a master afterwards. */
  readonly wasElected: boolean;
}

/** The first replica that was in sync with a server of another shard; null if none was seen. */
export function foreignCopy(
  events: readonly RunEvent[],
  { expectation }: Pick<IndexedFault, 'expectation'>,
): ForeignCopy | null {
  const shardOf = (id: string | null | undefined) =>
    expectation.shards.find(({ members }) => members.includes(id ?? ''))?.name;
  const ipOf = ({ address }: NodeView) => parseAddress(address).host;
  const copyText = (replica: NodeView, source: NodeView): string | null => {
    if (!replica.server || !source.server) return null;
    const { masterHost, masterPort, masterLink } = replica.server.replication;
    if (masterHost !== ipOf(source) || !source.address.endsWith(`:${masterPort}`)) return null;
    // An election may follow within a poll, so the word of either end counts.
    const isListed = source.server.replication.connectedReplicas.some(
      ({ ip, state }) => ip === ipOf(replica) && state === 'online',
    );
    const own = shardOf(replica.server.myId);
    const other = shardOf(source.server.myId);
    // A replica that migrates to another shard names its new master.
    const myself = replica.server.nodes.find(({ flags }) => flags.includes('myself'));
    const isMeant = shardOf(myself?.masterId) !== own;
    return (masterLink === 'up' || isListed) && own && other && own !== other && !isMeant
      ? `${replica.pod}, a replica of slots ${own}, copied slots ${other} from ${source.pod} at ${masterHost}`
      : null;
  };
  const views = new Map<string, NodeView>();
  for (const [at, event] of events.entries()) {
    if (event.kind === 'target-gone' || event.kind === 'pod-gone') views.delete(event.uid);
    if (event.kind !== 'view' || event.view.status === 'loading') continue;
    const { view } = event;
    views.set(view.uid, view);
    for (const peer of views.values()) {
      const text = copyText(view, peer) ?? copyText(peer, view);
      if (!text) continue;
      const { uid } = copyText(view, peer) ? view : peer;
      const wasElected = ofKind(events.slice(at), 'view').some(
        (one) => one.view.uid === uid && one.view.server?.replication.role === 'master',
      );
      return { text, wasElected };
    }
  }
  return null;
}

/** Only timing decides whether such a replica is elected or repaired, so the copy itself fails. */
export function withForeignCopy(
  run: RunIndex,
  fault: IndexedFault,
  findings: readonly Finding[],
): readonly Finding[] {
  const isJudged = traitsOf(fault).reusesAddress && run.plan.assert.loss !== 'any';
  const copy = isJudged && foreignCopy(during(run.events, fault), fault);
  if (!copy) return findings;
  return findings.map((finding) => {
    const { id, expected, verdict } = finding;
    return id === 'replication-restored' && verdict !== 'fail'
      ? { id, expected, verdict: 'fail', observed: copy.text, evidence: [], faultId: fault.id }
      : finding;
  });
}
