import { describe, expect, test } from 'vitest';
import { transferMs } from '../../../../src/expectations/transfer.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { size } from '../../../../src/plan/codec/codec.ts';
import { DataSet } from '../../../../src/pod/data/data-set.ts';
import { parseInfo } from '../../../../src/redis/info.ts';
import { encodeCommands } from '../../../../src/redis/resp.ts';
import { RewriteLog } from '../../../../src/run/data/churn.ts';
import { TransferTracker, transferIn } from '../../../../src/run/data/transfers.ts';

const mib = 2 ** 20;

describe('a size', () => {
  test.each([
    ['0', 0],
    ['64Mi', 64 * mib],
    ['1.5Gi', 1536 * mib],
    ['100', undefined],
    ['-1Mi', undefined],
    ['2Ti', undefined],
  ])('%s is %s bytes', (text, bytes) => {
    expect(size().fromText(text)).toBe(bytes);
  });

  test('is written as it is read, and a wrong unit gets a hint', () => {
    expect([0, 1536 * mib].map(size().toYaml)).toEqual(['0', '1536Mi']);
    expect(size().hint('4GB')).toBe('; did you mean 4Gi?');
  });
});

test.each(['rkc:r:data:7:0', 'rkc:r:data:7:@größe'])('the fast encoding of %s is exact', (name) => {
  const [dataSet, block] = [new DataSet(3), { name, number: 7 }];
  expect(dataSet.encodedWrites(block).toString()).toBe(encodeCommands(dataSet.writes(block)));
});

describe('the log of rewrites', () => {
  const block = { name: 'b', number: 0 };
  const at = (version: number) => ({ missing: 0, changed: 0, versions: [[version, 112] as const] });
  const logged = () => {
    const log = new RewriteLog();
    log.acknowledge([block], { version: 1, fromUs: 10, toUs: 11 });
    log.acknowledge([block], { version: 3, fromUs: 30, toUs: 31 });
    return log;
  };

  test('dates a stale key by the first rewrite that it lacks', () => {
    expect(logged().staleIn(block, at(3))).toEqual([]);
    expect(logged().staleIn(block, at(0))).toEqual([{ keys: 112, fromUs: 10, toUs: 11 }]);
  });

  test('reports a loss once, and a further one again', () => {
    const log = logged();
    log.settle(block, at(1));
    expect(log.staleIn(block, at(1))).toEqual([]);
    expect(log.staleIn(block, at(0))).toHaveLength(1);
  });

  test('accepts the value of a rewrite that got no answer', () => {
    const log = logged();
    log.fail(2);
    expect(log.staleIn(block, at(2))).toEqual([]);
  });
});

describe('progress of a sync or load', () => {
  const advances = (...samples: number[]) => {
    const tracker = new TransferTracker();
    return samples.map(
      (done, index) => tracker.advancedSinceUs('a', { stage: 'load', done }, index * 1e6) !== null,
    );
  };

  test('does not count a transfer that stands still', () => {
    expect(advances(0, 5, 5, 9)).toEqual([false, true, false, true]);
  });

  test('stops counting for a server that keeps starting over', () => {
    expect(advances(1, 9, 1, 9, 1, 9, 1, 9).slice(5)).toEqual([true, false, false]);
  });

  test('is read from INFO', () => {
    const of = (text: string) => transferIn(parseInfo(text));
    expect(of('# Persistence\nloading:1\nloading_loaded_bytes:7')).toEqual({
      stage: 'load',
      done: 7,
    });
    expect(of('# Persistence\nloading:0')).toBeNull();
  });

  test('counts overlapping transfers once, within the period', () => {
    const transfer = (fromMs: number, toMs: number): RunEvent => ({
      kind: 'transfer',
      pod: 'a',
      stage: 'sync',
      done: 1,
      fromUs: fromMs * 1000,
      atUs: toMs * 1000,
    });
    const events = [transfer(0, 20), transfer(15, 30), transfer(50, 70)];
    expect(transferMs(events, 10_000, 60_000)).toBe(30);
  });
});
