import { describeError } from '../../model/errors.ts';
import type { Connection, Reply } from '../../redis/connection.ts';
import { classify, NotSentError } from '../../redis/outcome.ts';
import type { Login } from '../logins.ts';
import type { BlockState, DataReply, DataRequest } from './data-protocol.ts';
import { type Block, DataSet, keysOf, keysPerBlock, stringsPerBlock } from './data-set.ts';
import { connected, deleteKeys } from './key-sweep.ts';

/** Enough to keep a server busy, and little enough not to delay the observer's polls. */
const blocksInFlight = 4;
const replicaWaitMs = 500;

/** Writes, reads and removes the data set from inside the cluster. */
export class DataWorker {
  readonly #login: Login;
  readonly #toRemove = new Set<string>();
  #dataSet: DataSet | null = null;
  #stopped = false;

  constructor(login: Login) {
    this.#login = login;
  }

  async handle(request: DataRequest): Promise<DataReply> {
    if (this.#dataSet?.seed !== request.seed) this.#dataSet = new DataSet(request.seed);
    if (request.removeOnStop) for (const { name } of request.blocks) this.#toRemove.add(name);
    const dataSet = this.#dataSet;
    try {
      return await connected(request.address, this.#login, (connection) =>
        this.#act(connection, dataSet, request),
      );
    } catch (error) {
      const { errorClass } = classify(error, !(error instanceof NotSentError));
      return { error: { class: errorClass, message: describeError(error) } };
    }
  }

  /** Stops writing and removes what `removeOnStop` named. A master refuses another one's blocks. */
  async stop(masters: readonly string[]): Promise<void> {
    this.#stopped = true;
    const names = [...this.#toRemove];
    if (names.length === 0) return;
    await Promise.allSettled(
      masters.map((address) =>
        connected(address, this.#login, (connection) =>
          // The error of a block that another master owns must not end the others' deletion.
          pipelined(names, (name) => deleteKeys(connection, [keysOf({ name })]).catch(() => 0)),
        ),
      ),
    );
  }

  async #act(connection: Connection, dataSet: DataSet, request: DataRequest): Promise<DataReply> {
    const { action, blocks, replicas = 0, version = 0, acknowledged = [] } = request;
    if (action === 'verify') {
      // Lets a replica in a cluster answer; any other server refuses or ignores it.
      await connection.pipeline([['READONLY']]);
      const states = await pipelined(blocks, async (block) =>
        stateOf(dataSet, block, await connection.pipeline(dataSet.reads(block))),
      );
      return { error: null, blocks: states };
    }
    const behind: number[] = [];
    const send = {
      fill: (block: Block) =>
        connection.pipelineEncoded(dataSet.encodedWrites(block), keysPerBlock),
      refill: async (block: Block) => {
        await deleteKeys(connection, [keysOf(block)]);
        return await connection.pipeline(dataSet.writes(block));
      },
      churn: async (block: Block) => {
        const expected = acknowledged[blocks.indexOf(block)] ?? 0;
        if (!(await lostRewrite(connection, dataSet, block, expected))) {
          return await connection.pipeline(dataSet.rewrites(block, version));
        }
        behind.push(block.number);
        return [];
      },
      remove: async (block: Block) => [await deleteKeys(connection, [keysOf(block)])],
    }[action];
    let applied = false;
    await pipelined(blocks, async (block) => {
      if (this.#stopped) throw new NotSentError('the observer is stopping');
      for (const reply of await send(block)) {
        if (reply instanceof Error) throw reply;
        applied ||= reply !== null;
      }
      if (action === 'remove') this.#toRemove.delete(block.name);
    });
    if (action === 'churn') {
      // A master that returned empty answers nil to SET XX, which acknowledges no rewrite.
      return applied || behind.length === blocks.length
        ? { error: null, behind }
        : { error: { class: 'no-keys', message: 'it has none of the keys' } };
    }
    if (replicas === 0) return { error: null, replicated: true };
    const [confirmed] = await connection.pipeline([['WAIT', `${replicas}`, `${replicaWaitMs}`]]);
    return { error: null, replicated: typeof confirmed === 'number' && confirmed >= replicas };
  }
}

/**
 * Whether a string of the block is older than its last acknowledged rewrite. A server loses only the
 * end of what was written, so the string that is rewritten last decides, unless it is gone.
 */
async function lostRewrite(
  connection: Connection,
  dataSet: DataSet,
  block: Block,
  acknowledged: number,
): Promise<boolean> {
  if (acknowledged === 0) return false;
  const reads = dataSet.reads(block).slice(0, stringsPerBlock);
  const [last = null] = await connection.pipeline(reads.slice(-1));
  const version = dataSet.judge(block, stringsPerBlock - 1, last);
  if (typeof version === 'number') return version < acknowledged;
  const { versions } = stateOf(dataSet, block, await connection.pipeline(reads));
  return versions.some(([found]) => found < acknowledged);
}

/** Maps the items in order, a few at a time. */
async function pipelined<T, R>(items: readonly T[], map: (item: T) => Promise<R>): Promise<R[]> {
  const results: R[] = [];
  const queue = items.entries();
  await Promise.all(
    Array.from({ length: blocksInFlight }, async () => {
      for (const [index, item] of queue) results[index] = await map(item);
    }),
  );
  return results;
}

/** @throws the first error that says nothing about its key, such as LOADING or MOVED */
function stateOf(dataSet: DataSet, block: Block, replies: readonly Reply[]): BlockState {
  const counts = { missing: 0, changed: 0 };
  const versions = new Map<number, number>();
  for (const [index, reply] of replies.entries()) {
    if (reply instanceof Error && !reply.message.startsWith('WRONGTYPE')) throw reply;
    const state = dataSet.judge(block, index, reply);
    if (typeof state === 'string') counts[state]++;
    else if (index < stringsPerBlock) versions.set(state, (versions.get(state) ?? 0) + 1);
  }
  return { ...counts, versions: [...versions] };
}
