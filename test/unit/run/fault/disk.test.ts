import { describe, expect, test, vi } from 'vitest';
import type { Asker } from '../../../../src/fault/server/persistence.ts';
import { InfrastructureError, UnsuitableFaultError } from '../../../../src/model/errors.ts';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { stopServer } from '../../../../src/run/fault/disk/full-disk.ts';
import { requireDiskWrites, save } from '../../../../src/run/fault/disk/save.ts';
import { victim } from '../../checker/script-plan.ts';

const { signal } = new AbortController();
const renamed = 'ERR unknown command';
const forbidden = 'NOPERM this user has no permissions';

describe('the save before a disk fault', () => {
  /** A server that takes a snapshot by itself, for one second from `ownUs`. */
  function server({ refusal = '', status = 'ok', rules = '5 1', ownUs = 3e6, appendOnly = false }) {
    let us = 0;
    const nowUs = () => us;
    const sleep = async (ms: number) => {
      us += ms * 1000;
    };
    const context = { signal, clock: { nowUs, sleep }, recorder: { nowUs, events: [] } };
    const ask: Asker['ask'] = async (_, [command]) => {
      if (command !== 'INFO' && refusal) throw new InfrastructureError(refusal);
      const isDone = us >= ownUs + 1e6;
      return [
        '# Persistence',
        `rdb_last_bgsave_status:${status}`,
        `rdb_bgsave_in_progress:${Number(us >= ownUs && !isDone)}`,
        `rdb_last_save_time:${Number(isDone)}`,
      ].join('\r\n');
    };
    const durability = { appendOnly, appendfsync: 'no', save: rules, syncSuspended: false };
    return [context as unknown as TopologyContext, { ask }, victim, durability] as const;
  }

  test.each(['', 'ERR', renamed])('reports a failed save after the reply "%s"', async (refusal) => {
    expect(await save(...server({ refusal, status: 'err' }))).toMatchObject({ saveFailed: true });
  });

  test('counts from the request', async () => {
    expect(await save(...server({}))).toEqual({ savedUs: 0, saveFailed: false });
  });

  test.each([renamed, forbidden])(
    "counts from before the server's own after %s",
    async (refusal) => {
      expect(await save(...server({ refusal }))).toEqual({ savedUs: 2.9e6, saveFailed: false });
      await requireDiskWrites(...server({ refusal }));
    },
  );

  test.each([{ rules: '900 1' }, { ownUs: Infinity }])('names a remedy with %o', async (rare) => {
    for (const prepare of [save, requireDiskWrites]) {
      const prepared = prepare(...server({ refusal: renamed, ...rare }));
      await expect(prepared).rejects.toThrow(UnsuitableFaultError);
      await expect(prepared).rejects.toThrow('allow BGSAVE');
    }
    await requireDiskWrites(...server({ refusal: 'ERR syntax error', ...rare }));
  });

  test('needs a rewrite only for a power loss', async () => {
    const appending = server({ refusal: renamed, appendOnly: true });
    await expect(save(...appending)).rejects.toThrow('allow BGREWRITEAOF');
    await requireDiskWrites(...appending);
  });

  test('does not take a missing answer for an unsuitable set-up', async () => {
    await expect(save(...server({ refusal: 'TIMEOUT' }))).rejects.toThrow(InfrastructureError);
  });
});

test.each([
  ['ECONNRESET', 1, 0, [], null],
  [renamed, 1, 0, ['SIGTERM'], null],
  [forbidden, 7, 0, [['sh', '-c', 'kill -TERM 7']], null],
  [renamed, 7, 127, [['sh', '-c', 'kill -TERM 7']], expect.stringContaining('kill failed')],
  [renamed, 0, 0, [], expect.stringContaining('process_id')],
  ['ERR Errors trying to SHUTDOWN', 1, 0, [], expect.stringContaining('Errors trying')],
])(
  'SHUTDOWN gets %s from process %i, and kill exits %i',
  async (message, pid, exitCode, sent, obstacle) => {
    const send = vi.fn().mockResolvedValue({ exitCode, stderr: '' });
    const ask = async (_: unknown, [command]: string[]) =>
      command === 'INFO'
        ? { ok: true, reply: `# Server\r\nprocess_id:${pid}\r\n` }
        : { ok: false, error: { class: message.split(' ')[0], message } };
    const context = { signal, observer: { ask }, provider: { exec: send, signalProcess: send } };
    expect(await stopServer(context as never, victim, { container: 'redis' } as never)).toEqual(
      obstacle,
    );
    expect(send.mock.calls.map((call) => call[2])).toEqual(sent);
  },
);
