import { expect, test } from 'vitest';
import { tellStory } from '../../../../src/checker/tell-story.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { sentinelView } from '../../topology/replication-world.ts';
import { plan } from '../script-plan.ts';
import { at } from '../small-story.ts';
import { stage } from './small-plan.ts';

const told = (...events: RunEvent[]) =>
  tellStory({ plan, topology: 'sentinel', events, operations: [] });

test('the settings are those from before the first fault', () => {
  const says = (ms: number, index: number, downAfterMs: number) =>
    at(ms, { kind: 'view', view: sentinelView(index, 0, { downAfterMs }) });
  expect(told(says(1, 0, 2000), stage(2, 'inject'), says(3, 1, 9000)).timing.silenceMs).toBe(2000);
});

test.each([
  ['the key of a page belongs only to the master that has it', { master: 'a' }, 'visits', ['a']],
  ['another key than that of the page may belong to any', { master: 'a' }, 'other', ['a', 'b']],
  ['the key of a page without a known master may belong to any', {}, 'visits', ['a', 'b']],
])('%s', (_, home, key, masters) => {
  const page = { port: null, path: '/', pattern: '', key: 'visits', ...home };
  const story = told(at(0, { kind: 'app', own: false, service: 'shop', page }));
  expect(['a', 'b'].filter((shard) => story.covers(shard, key))).toEqual(masters);
});

test('pods have the time to start that was recorded, or else none', () => {
  const allowance = { podMs: 10, allMs: 30, ordered: true };
  expect(told(at(0, { kind: 'allowance', ...allowance })).allowance).toMatchObject(allowance);
  expect(told().allowance).toEqual({ podMs: 0, allMs: 0, ordered: false });
});

test('a run without a report looked until its last event, one that begins with it never did', () => {
  const note = (ms: number) => at(ms, { kind: 'note', text: '' });
  expect(told(note(5), note(9)).endUs).toBe(9000);
  expect(told(at(5, { kind: 'phase', name: 'report', edge: 'begin' }), note(9)).endUs).toBe(0);
});
