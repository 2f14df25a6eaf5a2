import { expect, test } from 'vitest';
import { lintObjects } from '../../../src/lint/findings.ts';
import { lintText } from '../../../src/lint/text.ts';
import { withMissedSettings } from '../../../src/run/evidence/missed-settings.ts';
import { serversOf } from '../../../src/source/server/server.ts';
import { mounts, objectsWith } from './build.ts';

test.each([
  ['cp -r /conf/. /run/redis/', '/run/redis', true],
  ['tar -xf /seed.tar', '/run/redis', true],
  [': > /run/redis/redis.conf; cp /conf/* /run/redis', '/run/redis', true],
  [':', '/etc', true],
  [':', '/run/redis', false],
  ['rm -f /etc/redis.conf', '/etc', false],
  ['cp /conf/redis.conf /data/', '/data', false],
])('after `%s`, an append to a file in %s hides the settings: %s', (first, folder, isHidden) => {
  const file = `${folder}/redis.conf`;
  const script = [first, `echo "port 6379" >> ${file}`, `exec redis-server ${file}`];
  const text = lintText(lintObjects(objectsWith({ script })));
  expect(text.includes('hides its settings')).toBe(isHidden);
});

test.each([
  ['appendonly yes', [], true],
  ['appendonly yes', mounts, false],
  ['listen 80', [], false],
])(
  'lint and the run name a configuration that nothing mounts, case %#',
  (line, volumeMounts, isNamed) => {
    const objects = objectsWith({ conf: [line], container: { volumeMounts } });
    expect(lintText(lintObjects(objects)).includes('no container mounts volume conf')).toBe(
      isNamed,
    );
    const reported = {
      role: 'master',
      workload: 'redis',
      configFile: '/etc/redis.conf',
      settings: { appendonly: 'no' },
    };
    const { unloaded } = withMissedSettings(reported, { objects, servers: serversOf(objects) });
    expect(unloaded?.path).toBe(isNamed ? 'conf/redis.conf' : undefined);
  },
);

test('an empty Secret has the keys that an ExternalSecret fills, deployed or left out', () => {
  const metadata = { name: 'login' };
  const spec = { data: [{ secretKey: 'WORD' }] };
  const filler = { apiVersion: 'external-secrets.io/v1', kind: 'ExternalSecret', metadata, spec };
  const objects = objectsWith({
    container: { args: ['--requirepass', '$(WORD)'], envFrom: [{ secretRef: metadata }] },
    others: [{ apiVersion: 'v1', kind: 'Secret', metadata }],
  });
  const ofPassword = (...given) =>
    lintObjects(...given).findings.filter(({ id }) => id === 'variable-not-expanded');
  expect(ofPassword(objects)).toHaveLength(1);
  expect(ofPassword([...objects, filler])).toEqual([]);
  expect(ofPassword(objects, { rest: { leftOut: [filler] } })).toEqual([]);
});
