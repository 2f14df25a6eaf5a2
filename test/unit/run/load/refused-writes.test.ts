import { expect, test } from 'vitest';
import type { EventBody } from '../../../../src/model/event.ts';
import { SetupBroken, type TopologyContext } from '../../../../src/run/context.ts';
import { throwIfWritesRefused } from '../../../../src/run/load/refused-writes.ts';

/** One master that answers with these errors in turn, and then accepts. */
function probed(...errors: string[]) {
  const events: EventBody[] = [];
  const ask = async () => {
    const word = errors.shift();
    return word ? { ok: false, error: { class: word, message: `${word} no` } } : { ok: true };
  };
  const context = {
    runId: 'r',
    signal: new AbortController().signal,
    clock: { sleep: async () => {} },
    recorder: { record: (event: EventBody) => events.push(event) },
    topology: {
      shards: () => [{ name: 'main' }],
      keyFor: (prefix: string) => prefix,
      ownerOf: () => ({ pod: { name: 'kv-0' }, address: 'a:6379' }),
    },
    observer: { ask },
  } as unknown as TopologyContext;
  return { events, done: throwIfWritesRefused(context) };
}

test('a master that refuses every write is a broken set-up', async () => {
  const { events, done } = probed('OOM', 'OOM', 'OOM');
  await expect(done).rejects.toThrow(SetupBroken);
  expect(events).toEqual([
    { kind: 'writes-refused', pod: 'kv-0', error: 'OOM', message: 'OOM no' },
  ]);
});

test.each([[[]], [['OOM', 'OOM']], [['timeout', 'timeout', 'timeout']], [['NOPERM']]])(
  'the answers %j prove no refusal',
  async (errors: string[]) => {
    const { events, done } = probed(...errors);
    await done;
    expect(events).toEqual([]);
  },
);
