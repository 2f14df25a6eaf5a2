import { expect, test } from 'vitest';
import { lintWithFixes } from '../../../src/lint/with-fixes.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { unifiedDiff } from '../../../src/patch/diff.ts';
import { filterOf } from '../../../src/redact/filter.ts';
import { storedManifests } from '../../../src/redact/stored-manifests.ts';
import { placesOf } from '../../../src/source/places.ts';
import { ownSetup } from '../../support/own-setup.ts';

/** Of a line that is no valid directive, only the name and Redis's keywords show. */

function serverWith(data: Record<string, string>, ...command: string[]): KubeObject[] {
  const container = {
    name: 'redis',
    image: 'redis:7.4',
    command: command.length > 0 ? command : ['redis-server', '/conf/redis.conf'],
    volumeMounts: [{ name: 'conf', mountPath: '/conf' }],
  };
  const volumes = [{ name: 'conf', configMap: { name: 'conf' } }];
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'conf' }, data },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'kv' },
      spec: { containers: [container], volumes },
    },
  ];
}
const stored = (objects: KubeObject[]) => storedManifests(objects, filterOf(objects, []).foreign);

const invalid = [
  ['usr app on >tangerine ~* +@all', 'usr ****** on ****** ~* +@all'],
  ['user app on > tangerine allkeys', 'user ****** on > ****** allkeys'],
  ['user app on tangerine', 'user ****** on ******'],
  ['pasword 4711', 'pasword ******'],
  ['login "tangerine dream"', 'login "******"'],
  ['sentinel auth main tangerine', 'sentinel auth ****** ******'],
  ['masterauth orange tangerine', 'masterauth ****** ******'],
  ['>tangerine ~*', '****** ~*'],
];

test.each(invalid)('%s is stored and quoted as %s', (line, shown) => {
  expect(stored(serverWith({ 'redis.conf': `dir /data\n${line}\n` }))).toContain(`  ${shown}\n`);
  // The run need not know the line.
  expect(filterOf([], []).foreign(`>>> '${line}'`)).toBe(`>>> '${shown}'`);
});

test.each(invalid)('neither lint nor a patch shows the value in %s', async (line) => {
  const objects = serverWith({ 'redis.conf': `dir /data\n${line} # rotated\n` });
  expect(JSON.stringify(await lintWithFixes({ objects }, {}))).not.toMatch(/tangerine|4711/);
  const { foreign } = filterOf(serverWith({ 'redis.conf': `dir /data\n${line}\n` }), []);
  expect(unifiedDiff('a', [`${line}\nb\n`, `${line}\nc\n`], foreign)).not.toContain(line);
});

test.each([
  [
    'an ACL file',
    serverWith({ 'redis.conf': 'aclfile /conf/acl\n', acl: 'usr a on >tangerine\n' }),
  ],
  ['arguments', serverWith({}, 'redis-server', '--usr', 'app', 'on', '>tangerine')],
  [
    'a script',
    serverWith({}, 'sh', '-c', 'echo "usr a on >tangerine" >/a.conf; redis-server /a.conf'),
  ],
])("a password in %s is hidden, also in Redis's reason", (_, objects) => {
  expect(stored(objects)).not.toContain('tangerine');
  expect(filterOf(objects, []).foreign("Error in user declaration 'tangerine'")).toBe(
    "Error in user declaration '******'",
  );
});

test.each([
  'maxmemory-policy allkeys-lruu',
  'maxmemroy 100mb',
  'user worker on nopass ~jobs:* (+get ~other:*) -flushall',
  'search-timeout 900',
  'slaveof kv-0.kv 6379',
])('%s stays readable', (line) => {
  const objects = serverWith({ 'redis.conf': `dir /data\n${line}\n` });
  expect(stored(objects)).toContain(line);
  expect(filterOf(objects, []).foreign(`>>> '${line}'`)).toContain(line);
});

test.each(['requirepass=tangerine', 'masterauth:tangerine', 'masterauth\ntangerine'])(
  'the places that a run records lack the password of %j',
  (line) => {
    const objects = ownSetup('command', { conf: ['new-option 1', line] });
    const anchors = placesOf({ objects, selector: null, app: { own: true } }).map(
      ({ anchor }) => anchor,
    );
    expect(anchors).toContain('directive new-option');
    expect(anchors.join()).not.toContain('tangerine');
  },
);
