import { expect, test } from 'vitest';
import { withShellOfBase } from '../../../../src/provider/embedded/agent/image/base-tools.ts';
import { serversOf } from '../../../../src/source/server/server.ts';
import { childOfShell } from '../../../../src/source/server/start-facts.ts';

/** The expected values are what BusyBox 1.35 did with these scripts. */
test.each([
  ['redis-server', false],
  ['true\nredis-server', false],
  ['redis-server # a comment', false],
  ['redis-server\n', true],
  ['true\nredis-server\n ', true],
  ['redis-server\n# a comment', true],
])("for lint and embedded alike, Alpine's shell stays above %j: %s", (script, stays) => {
  const command = ['sh', '-ec', script];
  expect(isChild(command)).toBe(stays);
  expect(withShellOfBase('busybox', command).at(-1)?.endsWith('exit\n')).toBe(stays);
});

test("exec replaces Alpine's shell, however the script ends", () => {
  expect(isChild(['sh', '-c', 'exec redis-server\n'])).toBe(false);
});

function isChild(command: readonly string[]): boolean {
  const containers = [{ name: 'redis', image: 'redis:8.0-alpine', command }];
  const spec = { template: { spec: { containers } } };
  const workload = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'kv' }, spec };
  const servers = serversOf([workload]);
  expect(servers).toHaveLength(1);
  return servers.some((server) => childOfShell(server) !== null);
}
