import { describeError } from '../../model/errors.ts';
import { parseAddress } from '../../redis/address.ts';
import type { Connection, Reply } from '../../redis/connection.ts';
import { openConnection } from '../../redis/open-connection.ts';
import { classify, NotSentError } from '../../redis/outcome.ts';
import type { Login } from '../logins.ts';
import type { BlockState, DataReply, DataRequest } from './data-protocol.ts';
import { type Block, DataSet, keysOf, keysPerBlock, stringsPerBlock } from './data-set.ts';

/** Enough to keep a server busy, and little enough not to delay the observer's polls. */
const blocksInFlight = 4;
const connectTimeoutMs = 2000;
const commandTimeoutMs = 10_000;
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
      return await this.#connected(request.address, (connection) =>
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
        this.#connected(address, (connection) =>
          pipelined(names, async (name) => {
            await connection.pipeline([removal({ name })]);
          }),
        ),
      ),
    );
  }

  async #act(connection: Connection, dataSet: DataSet, request: DataRequest): Promise<DataReply> {
    const { action, blocks, replicas = 0, version = 0 } = request;
    if (action === 'verify') {
      // Lets a replica in a cluster answer; any other server refuses or ignores it.
      await connection.pipeline([['READONLY']]);
      const states = await pipelined(blocks, async (block) =>
        stateOf(dataSet, block, await connection.pipeline(dataSet.reads(block))),
      );
      return { error: null, blocks: states };
    }
    const send = {
      fill: (block: Block) =>
        connection.pipelineEncoded(dataSet.encodedWrites(block), keysPerBlock),
      refill: (block: Block) => connection.pipeline([removal(block), ...dataSet.writes(block)]),
      churn: (block: Block) => connection.pipeline(dataSet.rewrites(block, version)),
      remove: (block: Block) => connection.pipeline([removal(block)]),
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
    // A master that returned empty answers nil to SET XX, which acknowledges no rewrite.
    if (action === 'churn' && !applied) {
      return { error: { class: 'no-keys', message: 'it has none of the keys' } };
    }
    if (replicas === 0) return { error: null, replicated: true };
    const [confirmed] = await connection.pipeline([['WAIT', `${replicas}`, `${replicaWaitMs}`]]);
    return { error: null, replicated: typeof confirmed === 'number' && confirmed >= replicas };
  }

  async #connected<T>(address: string, use: (connection: Connection) => Promise<T>): Promise<T> {
    const connection = await openConnection({
      ...this.#login,
      address: parseAddress(address),
      connectTimeoutMs,
      commandTimeoutMs,
    });
    try {
      return await use(connection);
    } finally {
      connection.close();
    }
  }
}

function removal(block: Pick<Block, 'name'>): readonly string[] {
  return ['UNLINK', ...keysOf(block)];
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
