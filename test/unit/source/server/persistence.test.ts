import { expect, test } from 'vitest';
import { persistenceOf } from '../../../../src/source/server/persistence.ts';
import { serversOf, settingValue } from '../../../../src/source/server/server.ts';
import { objectsWith, type Parts, shell } from '../../lint/build.ts';

const serverWith = (parts: Parts) => serversOf(objectsWith(parts))[0];
const off = ['save ""'];
const hook = (script: string) => ({
  conf: off,
  container: { lifecycle: { preStop: shell(script) } },
});

test.each([
  ['the default snapshots', {}, true, true],
  ['no snapshots', { conf: off }, false, false],
  ['an append-only file', { conf: [...off, 'appendonly Yes'] }, true, true],
  ['a hook that saves', hook('redis-cli save'), true, false],
  ['a hook that copies a snapshot', hook('redis-cli --rdb /data/dump.rdb'), true, false],
  ['a hook that only waits', hook('sleep 5'), false, false],
  ['a file on Redis 6.0', { container: { image: 'redis:6.0' } }, false, false],
  ['a file that the manifests lack', { conf: [...off, 'include /etc/more.conf'] }, null, null],
])('what a server with %s keeps', (_, parts, acrossStop, acrossCrash) => {
  expect(persistenceOf(serverWith(parts))).toMatchObject({ acrossStop, acrossCrash });
});

test.each([
  [[], 'appendonly', false],
  [['appendonly YES'], 'appendonly', true],
  [['appendonly true'], 'appendonly', null],
  [['appendfsync Always'], 'appendfsync', 'always'],
  [['dbfilename Dump.rdb'], 'dbfilename', 'Dump.rdb'],
  [['maxmemory 1GB'], 'maxmemory', 2 ** 30],
  [[], 'port', 6379],
  [['include /etc/more.conf'], 'port', null],
])('%j gives %s the value %j', (conf, name, value) => {
  expect(settingValue(serverWith({ conf }), name)).toBe(value);
});

test("a Sentinel's default port is its own", () => {
  const [, sentinel] = serversOf(objectsWith({ sentinel: ['sentinel monitor main a 6379 2'] }));
  expect(settingValue(sentinel, 'port')).toBe(26_379);
});
