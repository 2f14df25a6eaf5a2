import { expect, test } from 'vitest';
import {
  barePod,
  dataClaim,
  dataMount,
  idle,
  shell,
  statefulSet,
  type Workbench,
} from './workbench.ts';

/** Fixed examples of the differences that test/differential has found. */
export function generatedContract(bench: Workbench): void {
  const asRoot = process.getuid?.() === 0;

  test('a volume in memory is sticky, and a subPath takes the mode of its volume', async () => {
    const labels = bench.owns('modes');
    const metadata = { name: 'modes', labels };
    const names = ['disk', 'memory', 'config', 'secret'];
    await bench.apply(
      { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { key: 'x' } },
      { apiVersion: 'v1', kind: 'Secret', metadata, data: { key: 'eA==' } },
      barePod('modes', labels, {
        volumes: [
          { name: 'disk', emptyDir: {} },
          { name: 'memory', emptyDir: { medium: 'Memory' } },
          { name: 'config', configMap: { name: 'modes' } },
          { name: 'secret', secret: { secretName: 'modes' } },
        ],
        containers: [
          shell(idle, {
            volumeMounts: [
              ...names.map((name) => ({ name, mountPath: `/${name}` })),
              { name: 'memory', mountPath: '/part', subPath: 'part' },
            ],
          }),
        ],
      }),
    );
    await bench.ready('modes');
    expect(
      await bench.sh('modes', 'cd /; echo $(stat -c %n=%a disk memory config secret part)'),
    ).toBe('disk=777 memory=1777 config=777 secret=1777 part=1777');
  });

  test("fsGroup owns a Secret's folder, and may read its files but not run them", async (context) => {
    if (!asRoot && bench.provider.name === 'embedded') context.skip();
    const labels = bench.owns('grouped');
    await bench.apply(
      {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name: 'grouped', labels },
        data: { key: 'eA==' },
      },
      barePod('grouped', labels, {
        securityContext: { fsGroup: 2000 },
        volumes: [{ name: 'data', secret: { secretName: 'grouped', defaultMode: 0o500 } }],
        containers: [shell(idle, { volumeMounts: [dataMount] })],
      }),
    );
    await bench.ready('grouped');
    expect(await bench.sh('grouped', 'stat -L -c %a,%g /data /data/key')).toBe(
      '3777,2000\n540,2000',
    );
  });

  test("with OnRootMismatch, a claim's files keep their modes for the next pod", async (context) => {
    if (!asRoot && bench.provider.name === 'embedded') context.skip();
    const labels = bench.owns('mismatch');
    // By default kind provisions a hostPath, to which the kubelet applies no fsGroup.
    const metadata = { name: 'data', labels, annotations: { volumeType: 'local' } };
    await bench.apply(
      statefulSet('mismatch', labels, {
        volumeClaimTemplates: [{ ...dataClaim(labels), metadata }],
        pod: {
          securityContext: { fsGroup: 2000, fsGroupChangePolicy: 'OnRootMismatch' },
          containers: [shell(idle, { volumeMounts: [dataMount] })],
        },
      }),
    );
    const first = await bench.ready('mismatch-0');
    await bench.sh('mismatch-0', 'touch /data/file; chmod 400 /data/file');
    await bench.deletePod(first, null);
    await bench.ready('mismatch-0', first);
    expect(await bench.sh('mismatch-0', 'stat -c %a,%g /data/file')).toBe('400,2000');
  });

  test("a sidecar's preStop hook runs while the main container still stops", async () => {
    const labels = bench.owns('sidehook');
    const preStop = { exec: { command: ['touch', '/data/hooked'] } };
    const volumeMounts = [dataMount];
    await bench.apply(
      barePod('sidehook', labels, {
        terminationGracePeriodSeconds: 600,
        volumes: [{ name: 'data', emptyDir: {} }],
        initContainers: [
          shell(idle, {
            name: 'sidecar',
            restartPolicy: 'Always',
            lifecycle: { preStop },
            volumeMounts,
          }),
        ],
        containers: [shell('until [ -e /data/hooked ]; do sleep 0.2; done', { volumeMounts })],
      }),
    );
    await bench.deletePod(await bench.ready('sidehook'), null);
    await bench.until('the pod to be gone', async () => !(await bench.find('sidehook')) || 'there');
  });

  test('a sidecar is stopped when a later init container fails the pod', async () => {
    const initContainers = [
      shell(idle, { name: 'sidecar', restartPolicy: 'Always' }),
      shell('sleep 1; exit 3', { name: 'init' }),
    ];
    const spec = { restartPolicy: 'Never', initContainers, containers: [shell(idle)] };
    await bench.apply(barePod('unborn', bench.owns('unborn'), spec));
    await bench.pod(
      'unborn',
      'failed, with a stopped sidecar',
      (_, status) =>
        status.phase === 'Failed' &&
        Reflect.get(status, 'initContainerStatuses')?.[0]?.state.terminated !== undefined,
    );
  });

  test('a sidecar can be killed from its node', async (context) => {
    if (!bench.provider.capabilities.has('process-signal')) context.skip();
    const initContainers = [shell(idle, { name: 'sidecar', restartPolicy: 'Always' })];
    await bench.apply(
      barePod('sidekill', bench.owns('sidekill'), { initContainers, containers: [shell(idle)] }),
    );
    const { name, uid = '' } = (await bench.ready('sidekill')).metadata;
    await bench.provider.signalProcess?.({ name, uid }, 'sidecar', 'SIGKILL', bench.signal);
    await bench.pod(
      name,
      'with a restarted sidecar',
      (_, status) => Reflect.get(status, 'initContainerStatuses')?.[0]?.restartCount === 1,
    );
  });

  test('a container that its liveness probe kills twice has failed, but meets no back-off', async () => {
    const isThird = '[ "$(cat /data/runs | wc -l)" -ge 3 ]';
    await bench.apply(
      barePod('twice', bench.owns('twice'), {
        restartPolicy: 'OnFailure',
        volumes: [{ name: 'data', emptyDir: {} }],
        containers: [
          shell(`trap "exit 0" TERM; echo >> /data/runs; touch /tmp/up; ${idle}`, {
            volumeMounts: [dataMount],
            livenessProbe: {
              exec: { command: ['sh', '-c', `[ ! -e /tmp/up ] || ${isThird}`] },
              periodSeconds: 1,
              timeoutSeconds: 30,
              failureThreshold: 1,
            },
          }),
        ],
      }),
    );
    await bench.pod(
      'twice',
      'in its third run',
      (_, { containerStatuses: [main] = [] }) => main?.restartCount === 2 && main.ready,
    );
    const events = await bench.provider.list('Event', null, bench.signal);
    const reasons = events
      .filter((event) => (event.involvedObject as { name?: string }).name === 'twice')
      .map(({ reason }) => reason);
    expect(reasons).toContain('Killing');
    expect(reasons).not.toContain('BackOff');
  });

  test('a liveness probe that has failed for good is not tried while its container stops', async () => {
    const labels = bench.owns('doomed');
    const probe = '[ -e /data/second ] || { echo failed >> /data/probes; exit 1; }';
    await bench.apply(
      barePod('doomed', labels, {
        terminationGracePeriodSeconds: 5,
        volumes: [{ name: 'data', emptyDir: {} }],
        containers: [
          shell(
            `if [ -e /data/first ]; then touch /data/second; ${idle}; fi; touch /data/first; exec sleep 3600`,
            {
              volumeMounts: [dataMount],
              livenessProbe: {
                exec: {
                  command: [
                    'sh',
                    '-c',
                    `until [ -e /data/first ]; do sleep 0.1; done; sleep 1; ${probe}`,
                  ],
                },
                periodSeconds: 1,
                timeoutSeconds: 30,
                failureThreshold: 1,
              },
            },
          ),
        ],
      }),
    );
    await bench.pod(
      'doomed',
      'running again',
      (_, { containerStatuses: [main] = [] }) => main?.restartCount === 1 && main.ready,
    );
    expect(await bench.sh('doomed', 'cat /data/probes')).toBe('failed');
  });
}
