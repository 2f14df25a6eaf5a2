import { expect, test } from 'vitest';
import { secretValues } from '../../../../src/model/event/settings.ts';
import { redactor } from '../../../../src/redact/redact.ts';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { readSettings } from '../../../../src/run/evidence/server-settings.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';

/** Any command without a reply gets an error of that class. */
function read(replies: Readonly<Record<string, unknown>>, isSentinel = false, errorClass = 'ERR') {
  const ask = async (_: string, argv: readonly string[]) => {
    const reply = replies[argv.join(' ')];
    return reply ? { ok: true, reply } : { ok: false, error: { class: errorClass, message: 'no' } };
  };
  const context = {
    observer: { ask },
    recorder: { world: emptyWorld },
    runId: 'r12345678',
    setup: { password: '1234', upgrade: { password: 'next' } },
    redact: redactor({ anywhere: ['from-a-secret'], asWords: [] }),
  };
  return readSettings(
    context as unknown as TopologyContext,
    { pod: 'kv-0', address: '' },
    isSentinel,
  );
}

test("stores a server's settings without secrets and without the run's id", async () => {
  const config = {
    requirepass: 'next',
    masterauth: '1234',
    'tls-key-file-pass': 'unknown',
    masteruser: 'from-a-secret',
    dir: '/data/r12345678',
    'tls-auth-clients': 'yes',
  };
  const server = await read({
    INFO: 'config_file:/data/redis.conf\r\nrole:master\r\n',
    'CONFIG GET *': Object.entries(config).flat(),
  });
  expect(server).toMatchObject({ role: 'master', configFile: '/data/redis.conf' });
  expect(server.settings).toEqual({
    requirepass: secretValues.current,
    masterauth: secretValues.replaced,
    'tls-key-file-pass': secretValues.other,
    masteruser: secretValues.other,
    dir: '/data/RUN',
    'tls-auth-clients': 'yes',
  });
});

test("stores a Sentinel's settings, whatever its master is called, but not its state", async () => {
  const { settings } = await read(
    {
      'SENTINEL MASTERS': [['name', 'passes', 'quorum', '2', 'config-epoch', '7']],
      'SENTINEL CONFIG GET *': ['sentinel-pass', 'unknown'],
    },
    true,
  );
  expect(Object.entries(settings).filter(([, value]) => value !== '')).toEqual([
    ['sentinel monitor', 'passes'],
    ['sentinel quorum passes', '2'],
    ['sentinel sentinel-pass', secretValues.other],
  ]);
});

test.each([
  ['NOPERM', true],
  ['observer', false],
])('tells a refusal from silence: %s', async (errorClass, isRefused) => {
  expect((await read({}, false, errorClass)).unread).toEqual({ answer: 'no', isRefused });
});
