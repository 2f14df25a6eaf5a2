import { expect, test } from 'vitest';
import { shippedManifests } from '../../../../src/kube/shipped.ts';
import { failoverHooks, preStopHooks } from '../../../../src/run/setup/pre-stop-hooks.ts';

test('containers with a preStop hook, by name', async () => {
  const objects = await shippedManifests('cluster', { nodeTimeoutMs: 2000 });
  expect(preStopHooks(objects)).toEqual([]);
  const hooked = objects.map((object) =>
    object.kind === 'StatefulSet'
      ? JSON.parse(
          JSON.stringify(object).replace(
            '"name":"redis",',
            '"name":"redis","lifecycle":{"preStop":{"exec":{"command":["sleep","3"]}}},',
          ),
        )
      : object,
  );
  expect(preStopHooks(hooked)).toEqual(['redis']);
});

test.each([
  ['[ "$A" ] || exit 0\nredis-cli -p 26379 sentinel failover main', true],
  ['. /of/image.sh\nask() { redis-cli sentinel "$@"; }\nask failover main', true],
  ['reply=$(\n  redis-cli \\\n  SENTINEL failover main\n)', true],
  ['$CLI -h replica CLUSTER FAILOVER', true],
  ['echo waiting for sentinel failover\nlog "no sentinel failover yet"\nawait_failover', false],
  ['# redis-cli sentinel failover main\nsleep 5', false],
])('the mounted hook %j has a failover command: %s', (script, has) => {
  const container = {
    name: 'redis',
    lifecycle: { preStop: { exec: { command: ['bash', '/hooks/stop.sh'] } } },
    volumeMounts: [{ name: 'hooks', mountPath: '/hooks' }],
  };
  const spec = { containers: [container], volumes: [{ name: 'hooks', configMap: { name: 'kv' } }] };
  const head = { apiVersion: 'v1', metadata: { name: 'kv' } };
  const scripts = { ...head, kind: 'ConfigMap', data: { 'stop.sh': script } };
  expect(failoverHooks({ ...head, kind: 'Pod', spec }, [scripts])).toEqual(has ? ['redis'] : []);
});
