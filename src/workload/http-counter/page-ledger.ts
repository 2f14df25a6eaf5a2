import { randomBytes } from 'node:crypto';
import { keyOfCounter } from '../../redis/counter.ts';
import { ledgerKey } from '../../redis/ledger-key.ts';
import { hashTag } from '../../redis/slot.ts';
import type { DriverContext, RunServices } from '../driver.ts';
import type { HttpAnswer } from '../http-answer.ts';
import { ledgerReads } from '../ledger-reads.ts';
import { openHttpTarget } from '../undici-target.ts';
import { pageProtocol } from './page/page-request.ts';
import type { CountingPage } from './page/try-page.ts';

const probeCount = 3;
const probeTimeoutMs = 3000;
/** How many of the newest entries are searched for the probes; other clients may add some. */
const tailLength = 100;

/** The ledger that a user's app keeps (docs/your-app.md). */
export interface PageLedger {
  /** Whether `x-node` is the id of the server that ran the write. */
  readonly namesServer: boolean;
  /** Like `ledgerReads`, without the entries from before the load except the last one. */
  length(key: string, untilUs: number): Promise<number | null>;
  record(key: string, untilUs: number): Promise<void>;
}

/** Sends a few requests with ids and looks for them in the ledger; null when one is missing. */
export async function findLedger(
  context: Pick<DriverContext, 'recorder'>,
  services: RunServices,
  page: Omit<CountingPage, 'shown' | 'master'>,
): Promise<PageLedger | null> {
  const { key } = page;
  const canHaveLedger = hashTag(key) !== null || (key !== '' && !key.includes('}'));
  if (keyOfCounter(key) !== key || !canHaveLedger) return null;
  const tail = ['LRANGE', ledgerKey(key), String(-tailLength), '-1'];
  const ask = (argv: readonly string[]) => services.askOwner(key, argv, services.readDeadlineUs());
  const ids = Array.from({ length: probeCount }, () => randomBytes(8).toString('hex'));
  const answers = await probe(page, ids);
  // One attempt: an ACL may forbid this read for good.
  const { owner, answer } = await services.askOwner(key, tail, 0);
  const entries = answer?.ok && Array.isArray(answer.reply) ? answer.reply : [];
  if (!owner || !ids.every((id) => entries.includes(id))) return null;

  const reads = ledgerReads(context, services);
  const entryAt = async (index: number) => {
    const { answer: found } = await ask(['LINDEX', ledgerKey(key), String(index)]);
    return found?.ok ? found.reply : undefined;
  };
  // Older entries may be many, and may repeat our ids. The last one shows whether the rest survived.
  let last: { readonly index: number; readonly id: unknown } | null = null;
  return {
    namesServer: answers.every(({ node }) => node?.split('@')[0] === owner.node.split('@')[0]),
    async length(_, untilUs) {
      const length = await reads.length(key, untilUs);
      if (!length) return length;
      last = { index: length - 1, id: await entryAt(length - 1) };
      return 1;
    },
    async record(_, untilUs) {
      const skipped = last && (await entryAt(last.index)) === last.id ? last.index : 0;
      await reads.record(key, untilUs, skipped);
    },
  };
}

async function probe(
  page: Omit<CountingPage, 'shown' | 'master'>,
  ids: readonly string[],
): Promise<HttpAnswer[]> {
  const protocol = pageProtocol(page);
  const target = openHttpTarget({ origin: page.origin, timeoutMs: probeTimeoutMs, protocol });
  try {
    const answers: HttpAnswer[] = [];
    for (const id of ids) answers.push(await new Promise((end) => target.hit(page.key, id, end)));
    return answers;
  } finally {
    await target.close();
  }
}
