import type { TransferEvent } from '../../model/event/data.ts';
import type { NodeView } from '../../model/view.ts';
import { parseInfo } from '../../redis/info.ts';
import type { TopologyContext } from '../context.ts';

type Sample = Pick<TransferEvent, 'stage' | 'done'>;

const pollMs = 1000;
/** A server that starts over more often than this during one fault is in a loop. */
const maxAttempts = 3;

/** Decides from a server's samples when it advanced. */
export class TransferTracker {
  readonly #last = new Map<string, { done: number; atUs: number; attempts: number }>();

  /** Since when the server has advanced; null when it has not, or keeps starting over. */
  advancedSinceUs(server: string, { stage, done }: Sample, atUs: number): number | null {
    const key = `${server} ${stage}`;
    const last = this.#last.get(key);
    const isNew = last === undefined || done < last.done;
    const attempts = (last?.attempts ?? 0) + (isNew ? 1 : 0);
    this.#last.set(key, { done, atUs, attempts });
    if (attempts > maxAttempts || done === (isNew ? 0 : last.done)) return null;
    // A long gap between two samples is no proof of progress throughout.
    return isNew ? atUs - pollMs * 1000 : Math.max(last.atUs, atUs - 3 * pollMs * 1000);
  }
}

/**
 * Records the progress of servers that load their data or take part in a full sync, until it is
 * disposed. Deadlines do not count that time (rules/transfer.ts). No other server is asked.
 */
export function watchTransfers(context: TopologyContext): Disposable {
  const { recorder, observer, clock } = context;
  const stopping = new AbortController();
  const until = AbortSignal.any([context.signal, stopping.signal]);
  const tracker = new TransferTracker();
  const sample = async ({ pod, address }: NodeView) => {
    const answer = await observer.ask(address, ['INFO']);
    const now = answer.ok ? transferIn(parseInfo(String(answer.reply))) : null;
    const fromUs = now && tracker.advancedSinceUs(pod, now, recorder.nowUs());
    if (now && fromUs !== null && !until.aborted) {
      recorder.record({ kind: 'transfer', pod, ...now, fromUs });
    }
  };
  const watch = async () => {
    for (;;) {
      await clock.sleep(pollMs, until);
      await Promise.allSettled([...recorder.world.views.values()].filter(mayTransfer).map(sample));
    }
  };
  watch().catch(() => {}); // only the sleep throws, when it is aborted
  return { [Symbol.dispose]: () => stopping.abort() };
}

function mayTransfer({ status, server }: NodeView): boolean {
  const { masterLink, connectedReplicas = [] } = server?.replication ?? {};
  return (
    status === 'loading' ||
    masterLink === 'down' ||
    connectedReplicas.some(({ state }) => state === 'wait_bgsave')
  );
}

/** What a server is transferring and how far it is; null when INFO shows nothing of the kind. */
export function transferIn(info: ReturnType<typeof parseInfo>): Sample | null {
  const [persistence, replication] = [info.get('persistence'), info.get('replication')];
  const sample = (stage: Sample['stage'], done: string | undefined) =>
    done === undefined ? null : { stage, done: Number(done) };
  if (persistence?.get('loading') === '1' || persistence?.get('async_loading') === '1') {
    return sample('load', persistence.get('loading_loaded_bytes'));
  }
  if (replication?.get('master_sync_in_progress') === '1') {
    return sample('sync', replication.get('master_sync_read_bytes'));
  }
  return persistence?.get('rdb_bgsave_in_progress') === '1'
    ? sample('save', persistence.get('current_save_keys_processed'))
    : null;
}
