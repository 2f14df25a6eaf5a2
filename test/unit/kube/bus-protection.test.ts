import { spawnSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { knownBadFiles } from '../../../scripts/known-bad/manifests.ts';
import { logSymptoms } from '../../../src/expectations/start-symptoms.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { readShipped } from '../../../src/kube/shipped-files.ts';
import { asMap } from '../../../src/model/json-value.ts';
import { redactor } from '../../../src/redact/redact.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';
import { folderOf } from './manifest-files.ts';

const option = '--cluster-bus-port-protected-mode';

/** Stand-ins for servers, with their answers to the option, an invalid value and an invalid port. */
const servers = {
  'Redis 8.12': `case "$*" in
    *"${option} no") ;;
    *${option}*) echo "argument must be 'yes' or 'no'" >&2; exit 1 ;;
    *) echo 'cluster-bus-port-protected-mode is enabled but tls-cluster is disabled' >&2; exit 1 ;;
  esac`,
  // It takes an unknown option for a module's, and refuses it only later.
  'Redis 8.0': `case "$*" in
    *"--port none"*) echo "argument couldn't be parsed into an integer" >&2; exit 1 ;;
    *${option}*) exit 1 ;;
  esac`,
  'Redis 7 and Valkey': `case "$*" in
    *${option}*) echo 'Bad directive or wrong number of arguments' >&2; exit 1 ;;
  esac`,
};

function startScriptOf(manifests: string): string {
  const files = parseManifests(manifests, 'manifests').map(({ data }) => asMap(data));
  const data = files.find((map) => 'redis.conf' in map) ?? files.find((map) => 'start.sh' in map);
  return String(data?.['update-node.sh'] ?? data?.['start.sh']);
}

describe.each(['cluster', 'cluster-auth', 'cluster-dns'])('the start script of %s', (name) => {
  test.each(Object.entries(servers))('starts %s', async (version, answers) => {
    const folder = await folderOf({ server: `#!/bin/sh\n${answers}\necho "started $*"\n` });
    const server = join(folder, 'server');
    chmodSync(server, 0o755);
    const script = startScriptOf((await readShipped(name)) ?? '').replaceAll('/run/redis', folder);
    const env = {
      PATH: process.env.PATH,
      POD_IP: '10.0.0.7',
      NODES_CONF: join(folder, 'nodes.conf'),
      REDIS_USER: 'default',
      REDISCLI_AUTH: 'word',
    };
    const options = { env, encoding: 'utf8', timeout: 60_000 } as const;
    expect(spawnSync('sh', ['-c', script, 'start', server, 'redis.conf'], options)).toMatchObject({
      status: 0,
      stdout: `started redis.conf${version === 'Redis 8.12' ? ` ${option} no` : ''}\n`,
      stderr: '',
    });
  });
});

test('the known-bad clusters start the server in the same way', async () => {
  const shipped = startScriptOf((await readShipped('cluster')) ?? '');
  const ending = shipped.slice(shipped.indexOf(`if "$1" ${option}`));
  const clusters = [...knownBadFiles()].filter(([, text]) => text.includes('cluster-enabled yes'));
  expect(clusters.length).toBeGreaterThan(20);
  for (const [name, text] of clusters) expect(startScriptOf(text), name).toContain(ending);
});

test('the refusal is still recognised after secrets are hidden in the log', async () => {
  // A comment in this file reads like a password: "no password: protected mode…".
  const objects = parseManifests((await readShipped('cluster')) ?? '', 'cluster');
  const line = 'cluster-bus-port-protected-mode is enabled but tls-cluster is disabled';
  expect(logSymptoms([redactor(secretsOf(objects, []))(line)])).toEqual([
    { kind: 'bus-protected' },
  ]);
});
