import { expect, test } from 'vitest';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { dialAnnounced } from '../../../../src/run/watch/announced.ts';

/** What is recorded of one announced address that gives these replies in turn. */
async function recorded(...replies: readonly object[]): Promise<readonly object[]> {
  const left = [...replies];
  const events: object[] = [];
  const done = Promise.withResolvers<void>();
  const context = {
    recorder: {
      world: {
        pods: new Map([['u1', { pod: { name: 'redis-0' } }]]),
        views: new Map([['u1', {}]]),
      },
      record: (event: object) => events.push(event),
      subscribe: () => () => {},
    },
    observer: { ask: async () => left.shift() },
    clock: {
      async sleep() {
        if (left.length > 0) return;
        done.resolve();
        throw new Error('no replies are left');
      },
    },
    signal: new AbortController().signal,
    topology: {
      announced: { ask: ['INFO'], addresses: () => ['10.96.0.7:6379'], identity: String },
    },
  };
  using _dialling = dialAnnounced(context as unknown as TopologyContext);
  await done.promise;
  return events;
}

const answers = { ok: true, reply: 'id-0' };
const fails = (name: string) => ({ ok: false, error: { class: name, message: name } });

test('records an announced address that stops answering', async () => {
  expect(await recorded(answers, fails('ECONNREFUSED'))).toMatchObject([
    { answeredId: 'id-0', error: null },
    { answeredId: null, error: 'ECONNREFUSED' },
  ]);
});

test('keeps the last result while the observer itself does not answer', async () => {
  expect(await recorded(answers, fails('observer'), answers)).toMatchObject([
    { answeredId: 'id-0', error: null },
  ]);
});
