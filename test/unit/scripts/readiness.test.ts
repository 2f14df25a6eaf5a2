import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { readyWithoutMaster } from '../../../src/remedy/probes.ts';
import { serversOf } from '../../../src/source/server/server.ts';

/** Goal: no probe that we ship or write lets a rollout delete a synced replica, or pass an empty one. */
const down = (seconds) => `master_link_status:down master_link_down_since_seconds:${seconds}`;
const states = [
  ['in sync', 'master_link_status:up', 0],
  ['that has just lost its master', down(0), 0],
  ['whose master is away for several elections', down(999), 0],
  ['that is stale', down(1000), 1],
  ['that has not synced since its start', down(-1), 1],
  ['of Redis 6.0 that has not synced since its start', down(1_799_000_000), 1],
];
const others = 'role:slave loading:0 cluster_slots_assigned:16384 cluster_state:ok';

function scriptOf(file) {
  const [server] = serversOf(parseManifests(readFileSync(file, 'utf8'), file));
  const command = server?.container.spec.readinessProbe?.exec?.command ?? [];
  return server?.container.files.get(command[0])?.text ?? command.at(-1) ?? '';
}

const probes = globSync(['manifests/*.yaml', 'examples/**/{sentinel*,deploy/redis}.yaml'])
  .map((file) => [file, scriptOf(file)])
  .filter(([, script]) => script.includes('master_link'));
const ofRemedy = parse(readyWithoutMaster.example.text).readinessProbe.exec.command.at(-1);

test('the probes are found', () => {
  expect(probes.map(([file]) => file)).toEqual(
    expect.arrayContaining(['manifests/sentinel.yaml', 'manifests/cluster-hardened.yaml']),
  );
});

describe.each([...probes, ['the remedy', ofRemedy]])('the probe of %s', (_, script) => {
  test.each(states)('on a replica %s', (_name, state, status) => {
    const standIn = `timeout() { shift; "$@"; }
      cli() { printf '%s\\r\\n' ${others} ${state} slave_priority:100; }
      ping() { echo PONG; }`;
    const text = script.replaceAll('redis-cli ping', 'ping').replaceAll('redis-cli', 'cli');
    expect(spawnSync('sh', ['-c', `${standIn}\n${text}`]).status).toBe(status);
  });
});
