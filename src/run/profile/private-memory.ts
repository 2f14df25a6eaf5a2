import { parseInfo } from '../../redis/info.ts';
import type { TopologyContext } from '../context.ts';
import type { RedisServer } from '../watch/world.ts';

const timeoutMs = 5000;

/**
 * The server's resident memory without the pages of files, which the kernel can share or drop. INFO
 * does not tell them apart. Null when the kernel's account cannot be read.
 */
export async function privateBytesOf(
  { observer, provider, signal }: Pick<TopologyContext, 'observer' | 'provider' | 'signal'>,
  { pod, container, address }: RedisServer,
): Promise<number | null> {
  const [info] = await observer.askAll(address, [['INFO', 'server']]);
  const pid = info?.ok && parseInfo(String(info.reply)).get('server')?.get('process_id');
  if (!pid) return null;
  const command = ['cat', `/proc/${Number(pid)}/status`];
  const { stdout } = await provider.exec(pod, container, command, { timeoutMs }, signal);
  const kib = /^RssAnon:\s*(\d+) kB$/m.exec(String(stdout))?.[1];
  return kib === undefined ? null : Number(kib) * 1024;
}
