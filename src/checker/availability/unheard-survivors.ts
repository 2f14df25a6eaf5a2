import type { PodState } from '../../model/kube/pod.ts';
import { livePods } from '../../topology/state.ts';
import { spanAt } from '../guards/gaps.ts';
import { type IndexedFault, ofKind, type RunIndex, worldAt } from '../run-index.ts';

/** Too short for a server to be promoted and demoted again, µs. */
const slowAnswerUs = 3_000_000;

/**
 * Pods that may have taken over by this moment: nothing proves that anybody looked at them, or they
 * are ready and did not answer the observer. One whose process answers again as a replica a moment
 * later was only slow.
 */
export function unheardSurvivors(
  { events, gaps }: RunIndex,
  { targets }: IndexedFault,
  atUs: number,
): readonly string[] {
  if (gaps === null) return [];
  if (spanAt(gaps.pods, atUs) !== null) return ['the pods'];
  const world = worldAt(events, atUs);
  const staysReplica = (uid: string) => {
    const answers = ofKind(events, 'view').filter(({ view }) => view.uid === uid && view.server);
    const last = answers.findLast((one) => one.atUs <= atUs)?.view.server;
    const next = answers.find((one) => one.atUs > atUs && one.atUs <= atUs + slowAnswerUs)?.view
      .server;
    return next?.replication.role === 'slave' && next.runId === last?.runId;
  };
  const isUnheard = ({ uid, ready }: PodState) => {
    const unseen = gaps.servers.get(uid);
    const isSilent = ready && world.views.get(uid)?.status === 'unreachable' && !staysReplica(uid);
    return unseen === undefined || spanAt(unseen, atUs) !== null || isSilent;
  };
  return livePods(world)
    .filter((pod) => !targets.some(({ uid }) => uid === pod.uid) && isUnheard(pod))
    .map(({ name }) => name);
}
