import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { LossWindow } from '../../../../src/checker/data/loss-window.ts';
import { loadCheckerOf } from '../../../../src/checker/loads/catalogue.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import type { Finding } from '../../../../src/model/verdict/finding.ts';
import type { DriverContext, RunServices } from '../../../../src/workload/driver.ts';
import { findLedger } from '../../../../src/workload/http-counter/page-ledger.ts';
import { at, request, runIndexOf } from '../../checker/small-index.ts';

test('the script in the docs is the one that the client apps run', () => {
  const read = (path: string) =>
    readFileSync(new URL(`../../../../${path}`, import.meta.url), 'utf8');
  expect(/```lua\n(.*?)```/s.exec(read('docs/your-app.md'))?.[1]).toBe(read('clients/ledger.lua'));
});

describe("finding the ledger of a user's app", () => {
  async function find(app: { logsEvery?: number; node?: string; key?: string }) {
    const { logsEvery = 1, node = 'n', key = 'hits' } = app;
    const list = ['old-1', 'old-2'];
    let hits = 0;
    const server = createServer(({ headers }, response) => {
      if (++hits % logsEvery === 0) list.push(String(headers['x-op-id']));
      response.setHeader('x-node', node).end(`${hits}`);
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void server.close());
    const replyTo = ([command, name, from, to]: readonly string[]) => {
      expect(name).toBe('{hits}:ledger');
      if (command === 'LLEN') return list.length;
      if (command === 'LINDEX') return list[Number(from)] ?? null;
      return list.slice(Number(from), Number(to) + 1 || undefined);
    };
    const services = {
      readDeadlineUs: () => 0,
      askOwner: async (_: string, argv: readonly string[]) => ({
        owner: { node: 'n@10.0.0.1:6379' },
        answer: { ok: true, reply: replyTo(argv) },
      }),
    } as unknown as RunServices;
    const recorded: EventBody[] = [];
    const recorder = { record: (body: EventBody) => recorded.push(body) };
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const page = { origin, path: '/', headers: {}, pattern: /(\d+)/, key };
    const ledger = await findLedger({ recorder } as unknown as DriverContext, services, page);
    return { ledger, list, recorded };
  }

  test('reads only what the load added, after the last older entry', async () => {
    const { ledger, list, recorded } = await find({});
    expect(ledger?.namesServer).toBe(true);
    expect(await ledger?.length('hits', 0)).toBe(1);
    list.push('a', 'b');
    await ledger?.record('hits', 0);
    expect(recorded).toMatchObject([{ offset: 0, entries: [list[4], 'a', 'b'], last: true }]);
  });
  test('reads all of a ledger that was started again', async () => {
    const { ledger, list, recorded } = await find({});
    await ledger?.length('hits', 0);
    list.splice(0, list.length, ...'abcdefg');
    await ledger?.record('hits', 0);
    expect(recorded).toMatchObject([{ entries: [...'abcdefg'] }]);
  });
  test('does not trust an x-node that is not the id of the server', async () => {
    expect((await find({ node: 'web-1' })).ledger?.namesServer).toBe(false);
  });
  test.each([{ logsEvery: 2 }, { key: 'HGET stats home' }, { key: 'a}b' }])(
    'finds none for %o',
    async (app) => expect((await find(app)).ledger).toBeNull(),
  );
});

describe("judging a user's app that keeps a ledger", () => {
  const acked = (id: string, second: number, value: number, node: string | null = 'n') =>
    request({ id, startUs: second * 1e6, endUs: second * 1e6 + 1000, value, node });
  function judge(
    operations: readonly Operation[],
    entries: readonly string[],
    { final = 10 + entries.length, grown = 0, windows = [] as LossWindow[] } = {},
  ) {
    const page = { port: 80, path: '/', pattern: '(\\d+)', key: 'hits' };
    const rest = { grown, overMs: 2000 };
    const read = { key: 'hits', owner: 'n@x' };
    const bodies: EventBody[] = [
      { kind: 'app', own: false, service: 'web', page, visitors: [], rest },
      { kind: 'clock', offsetUs: 0, errorUs: 1 },
      { kind: 'initial', key: 'hits', slot: 0, value: 10, ledger: 1 },
      { kind: 'counter-read', ...read, stage: 'after', value: final, error: null },
      { kind: 'ledger', ...read, offset: 0, entries: ['old', ...entries], last: true },
    ];
    const run = runIndexOf(
      bodies.map((body, index) => at(index < 3 ? 0 : 9000, body)),
      operations,
    );
    const analysis = loadCheckerOf(run).analyse(run);
    const { findings } = analysis.check(windows, { verdict: 'pass' } as Finding);
    const failed = findings.filter(({ verdict }) => verdict === 'fail').map(({ id }) => id);
    return { totals: analysis.totals(), findings, failed };
  }
  const three = [acked('a', 1, 11), acked('b', 2, 12), acked('c', 3, 13)];

  test('passes with exact figures', () => {
    const { totals, findings } = judge(three, ['a', 'b', 'c']);
    expect(findings.map(({ verdict }) => verdict)).toEqual(['pass', 'pass', 'pass']);
    expect(totals).toMatchObject({ lost: 0, lostExact: true, duplicateExact: true });
  });
  test('fails for a write that was applied twice', () => {
    const { totals, failed } = judge([acked('a', 1, 11), acked('b', 2, 13)], ['a', 'b', 'b']);
    expect(failed).toContain('no-duplicates');
    expect(totals).toMatchObject({ duplicate: 1, duplicateExact: true });
  });
  test.each([
    ['the lost master', 'n', 'pass'],
    ['another server', 'm', 'fail'],
    ['an unnamed server', null, 'inconclusive'],
  ])('a lost write in a window, acknowledged by %s', (_, node, verdict) => {
    const operations = [acked('a', 1, 11), acked('b', 2, 12, node), acked('c', 5, 12, 'r')];
    const copiedAt = () => ({ copied: 'no' }) as const;
    const windows = [{ faultId: 'f1', fromUs: 1.5e6, toUs: 3e6, node: 'n', text: 'w', copiedAt }];
    const { totals, findings } = judge(operations, ['a', 'c'], { windows });
    expect(findings[0]).toMatchObject({ id: 'counter-continuity', verdict });
    expect(totals).toMatchObject({ lost: 1, lostExact: true });
  });
  test.each([
    ['the counter grew by 3 and the ledger by 2', ['a', 'c'], { final: 13 }],
    ['its order is not that of the numbers', ['b', 'a', 'c'], {}],
    ['1 of its ids belong to no request of this run', ['a', 'b', 'c', 'x'], {}],
    ['other clients increment the counter too', ['a', 'b', 'c'], { grown: 1 }],
  ])('uses bounds, and fails nothing, when %s', (why, entries, given) => {
    const { findings, failed, totals } = judge(three, entries, given);
    expect(failed).toEqual([]);
    expect(totals.lost).toBe(0);
    expect(findings[0]?.evidence.at(-1)).toContain(why);
  });
});
