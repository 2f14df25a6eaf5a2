import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { lintObjects } from '../../../src/lint/findings.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { ownSetup } from '../../support/own-setup.ts';
import { pasted } from '../../support/paste.ts';
import { lintFix } from '../../support/remedied.ts';
import { explained, failed } from '../checker/causes/build-context.ts';
import { objectsWith } from './build.ts';
import { copiedTo, failover, hook, renewed, sentinelWith } from './operating-cases.ts';

/** Goal: a fix fits the set-up, and removes its finding when it is pasted. */

const idsIn = (objects: KubeObject[]) => lintObjects(objects).findings.map(({ id }) => id);

function snippetOf(objects: KubeObject[], id: string) {
  const snippet = lintFix(objects, id)?.snippet;
  if (!snippet) throw new Error(`no snippet for ${id}`);
  return snippet;
}

test('the advised claim is large enough', () => {
  const parts = { conf: ['maxmemory 2gb', 'appendonly yes'] };
  const before = objectsWith(parts);
  expect(idsIn(pasted(before, snippetOf(before, 'claim-too-small')))).not.toContain(
    'claim-too-small',
  );
});

test('a higher CPU limit leaves the request as it was', () => {
  const before = objectsWith(sentinelWith('5m'));
  const snippet = snippetOf(before, 'sentinel-cpu-throttled');
  expect(parse(snippet.text).resources.requests).toEqual({ cpu: '5m' });
  expect(idsIn(pasted(before, snippet))).not.toContain('sentinel-cpu-throttled');
});

test("the hook waits on the server's own port", () => {
  const id = 'handover-without-wait';
  const { text } = snippetOf(objectsWith({ ...hook(failover), conf: ['port 7000'] }), id);
  expect(text).toContain('redis-cli -p 7000 info replication');
  expect(idsIn(objectsWith(hook(`${failover}\n${text}`)))).not.toContain(id);
});

test('the annotation asks Reloader to watch the Secret', () => {
  const id = 'certificate-not-reloaded';
  const annotations = parse(snippetOf(objectsWith(renewed), id).text);
  expect(idsIn(objectsWith({ ...renewed, annotations }))).not.toContain(id);
});

test('a Certificate counts although --only-redis left it out', () => {
  const objects = objectsWith(renewed);
  const leftOut = objects.splice(-1);
  const { findings } = lintObjects(objects, { rest: { leftOut } });
  expect(findings.map(({ id }) => id)).toContain('certificate-not-reloaded');
});

test("only the image's modules leave the file, and the entry point still runs", () => {
  const before = objectsWith(copiedTo('/data/redis.conf'));
  const snippet = snippetOf(before, 'modules-loaded-twice');
  expect(idsIn(pasted(before, snippet))).not.toContain('modules-loaded-twice');
  const { command } = parse(snippet.text);
  expect(command.at(-1)).toBe('docker-entrypoint.sh');
  const own = 'port 6379\nloadmodule /opt/own.so\n';
  const input = `${own}loadmodule /usr/local/lib/redis/modules//rejson.so\n`;
  const filter = command[2].replace(/ -i| \/data\/redis.conf/g, '');
  expect(execFileSync('sh', ['-c', filter], { input, encoding: 'utf8' })).toBe(own);
});

const sentinel = ['sentinel monitor main cache-0.cache-pods 6379 2'];
const overBoth = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'sentinels' },
  spec: { selector: { shard: '1' }, ports: [{ port: 26379 }] },
};
const bothHosts = 'cache-0.cache-pods copy-0.copy-pods';

test.each([
  ['of its replicas', { conf: ['replicaof cache-0.cache-pods 6379'] }, bothHosts],
  ['behind the same Service', { others: [overBoth] }, bothHosts],
  ['of no other set-up', {}, 'cache-0.cache-pods'],
])('a starting server asks the Sentinels %s', (_, parts, hosts) => {
  const objects = [
    ...ownSetup('command', { sentinel }),
    ...ownSetup('command', { name: 'copy', sentinel, ...parts }),
  ];
  expect(snippetOf(objects, 'start-ignores-sentinels').text).toContain(`for host in ${hosts}; do`);
});

test.each(['inCluster', 'withSentinels', null] as const)(
  'only a cluster hears of nodes.conf after a split brain: %s',
  (topologyVariant) => {
    const finding = explained(failed('one-owner', { kind: 'split-brain' }), { topologyVariant });
    expect(finding.cause?.id).toBe('split-brain');
    expect(/nodes\.conf|cluster nodes/.test(JSON.stringify(finding))).toBe(
      topologyVariant === 'inCluster',
    );
  },
);
