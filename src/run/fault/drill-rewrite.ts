/** Rewrites the append-only files during a drill's backup, as a server may at any time in production. */
import { isSaving } from '../../fault/server/persistence.ts';
import { asList } from '../../model/json-value.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import { parseInfo } from '../../redis/info.ts';
import type { TopologyContext } from '../context.ts';

const getPercentage = ['CONFIG', 'GET', 'auto-aof-rewrite-percentage'];

const replyOf = (answer: AskReply | undefined): unknown => (answer?.ok ? answer.reply : null);
const isAutomatic = (answer: AskReply | undefined) => Number(asList(replyOf(answer))[1]) > 0;

/**
 * Starts a rewrite if the server could start one by itself now. No command does both at once, so the
 * result is `late` if the backup turned rewrites off, or began a snapshot, between the two.
 */
export async function provokeRewrite(
  observer: Pick<TopologyContext['observer'], 'askAll'>,
  address: string,
): Promise<'started' | 'late' | 'none'> {
  const [state, before] = await observer.askAll(address, [['INFO', 'persistence'], getPercentage]);
  const info = parseInfo(String(replyOf(state) ?? '')).get('persistence');
  if (info?.get('aof_enabled') !== '1' || isSaving(info) || !isAutomatic(before)) return 'none';
  const [rewrite, after] = await observer.askAll(address, [['BGREWRITEAOF'], getPercentage]);
  if (!rewrite?.ok) return 'none';
  return isAutomatic(after) && !String(rewrite.reply).includes('scheduled') ? 'started' : 'late';
}
