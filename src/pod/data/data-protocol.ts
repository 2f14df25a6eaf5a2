import { UsageError } from '../../model/errors.ts';
import { parseAddress } from '../../redis/address.ts';
import type { Block } from './data-set.ts';

const actions = ['fill', 'refill', 'churn', 'verify', 'remove'] as const;
const maxBlocksPerRequest = 64;

/** `POST /data`: one action on some blocks of the data set, at one server. */
export interface DataRequest {
  /** `refill` first removes what a failed `fill` may have left. */
  readonly action: (typeof actions)[number];
  /** `HOST:PORT`. */
  readonly address: string;
  readonly seed: number;
  readonly blocks: readonly Block[];
  /** For a fill: how many replicas to wait for afterwards. */
  readonly replicas?: number;
  /** For a fill: the observer deletes these blocks when its pod is deleted. */
  readonly removeOnStop?: boolean;
  /** For churn: the version to write. */
  readonly version?: number;
  /** For churn: the last acknowledged version of each block, in order. */
  readonly acknowledged?: readonly number[];
}

export interface DataReply {
  /** The first error; null when every command succeeded. */
  readonly error: { readonly class: string; readonly message: string } | null;
  /** After a fill: whether the replicas confirmed it within a moment. */
  readonly replicated?: boolean;
  /** After churn: the numbers of the blocks that were left alone, because they lost a rewrite. */
  readonly behind?: readonly number[];
  /** After a verification: one entry for each block, in order. */
  readonly blocks?: readonly BlockState[];
}

export interface BlockState {
  readonly missing: number;
  readonly changed: number;
  /** How many intact strings have each version. */
  readonly versions: readonly (readonly [version: number, keys: number])[];
}

/** Only the data keys of a run can be named, whatever the action. */
const blockName = /^rkc:[^:]+:data:/;

/** @throws UsageError that says what is wrong */
export function checkData(body: unknown): DataRequest {
  const given = fieldsOf(body);
  const action = actions.find((name) => name === given.action);
  if (!action) throw new UsageError(`data: expected one of ${actions.join(', ')} as action`);
  const { address, blocks } = given;
  if (typeof address !== 'string') throw new UsageError('data: expected HOST:PORT as address');
  try {
    parseAddress(address);
  } catch (cause) {
    throw new UsageError(`data: address is not HOST:PORT: '${address}'`, { cause });
  }
  if (!Array.isArray(blocks) || blocks.length > maxBlocksPerRequest) {
    throw new UsageError(`data: expected a list of at most ${maxBlocksPerRequest} blocks`);
  }
  return {
    action,
    address,
    seed: wholeNumber(given.seed, 'seed'),
    blocks: blocks.map(fieldsOf).map(({ name, number }) => {
      if (typeof name === 'string' && blockName.test(name)) {
        return { name, number: wholeNumber(number, 'number') };
      }
      throw new UsageError(
        `data: expected a block of a run (rkc:RUN:data:…), got ${JSON.stringify(name)}`,
      );
    }),
    replicas: wholeNumber(given.replicas ?? 0, 'replicas'),
    removeOnStop: given.removeOnStop === true,
    version: wholeNumber(given.version ?? 0, 'version'),
    acknowledged: [given.acknowledged ?? []].flat().map((one) => wholeNumber(one, 'acknowledged')),
  };
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value === 'object' && value !== null) return value as Record<string, unknown>;
  throw new UsageError(`data: expected an object, got ${JSON.stringify(value)}`);
}

function wholeNumber(value: unknown, name: string): number {
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value;
  throw new UsageError(`data: expected a whole number as ${name}, got ${JSON.stringify(value)}`);
}
