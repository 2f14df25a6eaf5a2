import { expect, test } from 'vitest';
import {
  barePod,
  containerOf,
  idle,
  isReady,
  shell,
  statusOf,
  type Workbench,
} from './workbench.ts';

/** A container's life inside its pod: order, probes, hooks, restarts. */
export function containerContract(bench: Workbench): void {
  test('init containers run to their end, one after the other, before the rest', async () => {
    const labels = bench.owns('init');
    const mount = { volumeMounts: [{ name: 'shared', mountPath: '/shared' }] };
    const init = (name: string) =>
      shell(`sleep 0.3; echo ${name} >> /shared/order`, { name, ...mount });
    await bench.apply(
      barePod('init', labels, {
        volumes: [{ name: 'shared', emptyDir: {} }],
        initContainers: [init('one'), init('two')],
        containers: [shell(`echo main >> /shared/order; ${idle}`, mount)],
      }),
    );
    await bench.ready('init');
    expect(await bench.sh('init', 'cat /shared/order')).toBe('one\ntwo\nmain');
  });

  test("an empty command and empty args leave the image's own", async () => {
    const readinessProbe = { tcpSocket: { port: 6379 }, periodSeconds: 1 };
    const containers = [{ ...shell(''), command: [], args: [], readinessProbe }];
    await bench.apply(barePod('empty-args', bench.owns('empty-args'), { containers }));
    await bench.ready('empty-args');
    expect(await bench.sh('empty-args', 'redis-cli ping')).toBe('PONG');
  });

  test('a shell with an open input waits for commands, and one without ends', async () => {
    const labels = bench.owns('input');
    const sh = { command: ['sh'] };
    await bench.apply(
      barePod('input', labels, {
        terminationGracePeriodSeconds: 0, // a waiting shell is deaf to SIGTERM
        containers: [{ ...shell(''), ...sh, stdin: true, tty: true }],
      }),
      barePod('no-input', labels, {
        restartPolicy: 'Never',
        containers: [{ ...shell(''), ...sh }],
      }),
    );
    await bench.pod('no-input', 'at its end', (_, { phase }) => phase === 'Succeeded');
    const { metadata } = await bench.ready('input');
    expect(metadata.name).toBe('input');
  });

  test('a crashing container backs off, and says with what it ended', async () => {
    const labels = bench.owns('crashing');
    await bench.apply(
      barePod('crashing', labels, { containers: [shell('echo last words >&2; exit 3')] }),
    );
    const pod = await bench.pod('crashing', 'in CrashLoopBackOff', (_, status) => {
      const container = containerOf(status);
      return container?.state.waiting?.reason === 'CrashLoopBackOff' && container.restartCount > 0;
    });
    expect(containerOf(statusOf(pod))?.lastState.terminated).toMatchObject({
      exitCode: 3,
      reason: 'Error',
    });
    expect(statusOf(pod).phase).toBe('Running');
    expect(isReady(statusOf(pod))).toBe(false);
    expect(await bench.logs('crashing')).toBe('last words\n');
    await bench.until('an event about it', async () => {
      const events = await bench.provider.list('Event', null, bench.signal);
      const about = events.filter(
        (event) => (event.involvedObject as { name?: string }).name === 'crashing',
      );
      return about.some((event) => event.reason === 'BackOff') || JSON.stringify(about);
    });
  });

  test('a command without the execute bit does not start: StartError, 128, permission denied', async () => {
    const labels = bench.owns('plainfile');
    const mount = { volumeMounts: [{ name: 'conf', mountPath: '/conf' }] };
    await bench.apply(
      {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: 'plainfile', labels },
        data: { 'run.sh': '#!/bin/sh\n' },
      },
      barePod('plainfile', labels, {
        containers: [shell('', { command: ['/conf/run.sh'], ...mount })],
        volumes: [{ name: 'conf', configMap: { name: 'plainfile', defaultMode: 0o444 } }],
      }),
    );
    const pod = await bench.pod(
      'plainfile',
      'refused by the runtime',
      (_, status) => containerOf(status)?.lastState.terminated !== undefined,
    );
    expect(containerOf(statusOf(pod))?.lastState.terminated).toMatchObject({
      exitCode: 128,
      reason: 'StartError',
      message: expect.stringContaining('permission denied'),
    });
    expect(await bench.logs('plainfile')).toBe('');
  });

  test('restartPolicy Never: a pod fails with its container, and one that succeeds has succeeded', async () => {
    const labels = bench.owns('once');
    const once = (name: string, code: number) =>
      barePod(name, labels, { restartPolicy: 'Never', containers: [shell(`exit ${code}`)] });
    await bench.apply(once('once-bad', 5), once('once-good', 0));
    const bad = await bench.pod('once-bad', 'failed', (_, status) => status.phase === 'Failed');
    expect(containerOf(statusOf(bad))?.state.terminated?.exitCode).toBe(5);
    await bench.pod('once-good', 'succeeded', (_, status) => status.phase === 'Succeeded');
  });

  test('a failing liveness probe restarts the container', async () => {
    const labels = bench.owns('unlively');
    const livenessProbe = {
      exec: { command: ['test', '!', '-f', '/tmp/dead'] },
      periodSeconds: 1,
      failureThreshold: 2,
    };
    await bench.apply(
      barePod('unlively', labels, { containers: [shell(idle, { livenessProbe })] }),
    );
    await bench.ready('unlively');
    await bench.sh('unlively', 'touch /tmp/dead');
    await bench.pod(
      'unlively',
      'restarted and ready',
      (_, status) => containerOf(status)?.restartCount === 1 && isReady(status),
    );
  });

  test('a startup probe holds liveness back until it has passed', async () => {
    const labels = bench.owns('slow');
    const container = shell(`sleep 4; touch /tmp/up; ${idle}`, {
      startupProbe: {
        exec: { command: ['test', '-f', '/tmp/up'] },
        periodSeconds: 1,
        failureThreshold: 30,
      },
      livenessProbe: {
        exec: { command: ['test', '-f', '/tmp/up'] },
        periodSeconds: 1,
        failureThreshold: 1,
      },
    });
    await bench.apply(barePod('slow', labels, { containers: [container] }));
    const pod = await bench.ready('slow');
    expect(containerOf(statusOf(pod))?.restartCount).toBe(0);
  });

  test("a probe's delay counts from the container's start, not from the startup probe's success", async () => {
    const labels = bench.owns('delayed');
    const noting = (name: string) => ({
      exec: { command: ['sh', '-c', `[ -f /tmp/${name} ] || date +%s > /tmp/${name}`] },
      initialDelaySeconds: 12,
      periodSeconds: 1,
      timeoutSeconds: 20,
    });
    const probes = { startupProbe: noting('startup'), livenessProbe: noting('liveness') };
    await bench.apply(barePod('delayed', labels, { containers: [shell(idle, probes)] }));
    await bench.ready('delayed');
    let seconds: number[] = [];
    await bench.until('the first liveness probe', async () => {
      const noted = await bench.sh('delayed', 'cat /tmp/startup /tmp/liveness || true');
      seconds = noted.split('\n').map(Number);
      return seconds.length === 2 || noted;
    });
    const [startup = Number.NaN, liveness = Number.NaN] = seconds;
    // The gap is about one period. A second delay would make it at least 12 s.
    expect(liveness - startup).toBeLessThan(12);
  });

  test('readiness follows its probe both ways, over HTTP and TCP too', async () => {
    const labels = bench.owns('probed');
    const server =
      "let ok=200;require('http').createServer((q,s)=>{if(q.url==='/off')ok=503;s.statusCode=ok;s.end()}).listen(8080);process.on('SIGTERM',()=>process.exit())";
    const container = (name: string, readinessProbe: object, script = server) =>
      barePod(name, labels, {
        containers: [
          {
            name: 'main',
            image: 'node:26',
            command: ['node', '-e', script],
            ports: [{ name: 'web', containerPort: 8080 }],
            readinessProbe: { periodSeconds: 1, failureThreshold: 1, ...readinessProbe },
          },
        ],
      });
    await bench.apply(
      container('probed-http', { httpGet: { path: '/', port: 'web' } }),
      container('probed-tcp', { tcpSocket: { port: 8080 } }),
      container('probed-wrong', { tcpSocket: { port: 8081 } }),
    );
    await bench.ready('probed-http');
    await bench.ready('probed-tcp');
    await bench.pod('probed-wrong', 'running', (_, status) => status.phase === 'Running');
    expect(isReady(statusOf((await bench.find('probed-wrong')) ?? ({} as never)))).toBe(false);
    const off = "require('http').get('http://127.0.0.1:8080/off',r=>r.resume())";
    await bench.provider.exec(
      'probed-http',
      'main',
      ['node', '-e', off],
      { timeoutMs: 20_000 },
      bench.signal,
    );
    await bench.pod('probed-http', 'not ready any more', (_, status) => !isReady(status));
  });

  test('postStart runs in the container, and until it is done the pod is not ready', async () => {
    const labels = bench.owns('hooks');
    const lifecycle = {
      postStart: { exec: { command: ['sh', '-c', 'sleep 1; hostname > /tmp/hook'] } },
    };
    await bench.apply(barePod('hooks', labels, { containers: [shell(idle, { lifecycle })] }));
    await bench.ready('hooks');
    expect(await bench.sh('hooks', 'cat /tmp/hook')).toBe('hooks');
  });

  test('a failing postStart hook kills the container', async () => {
    const labels = bench.owns('badhook');
    const lifecycle = { postStart: { exec: { command: ['false'] } } };
    await bench.apply(barePod('badhook', labels, { containers: [shell(idle, { lifecycle })] }));
    await bench.pod(
      'badhook',
      'restarted',
      (_, status) => (containerOf(status)?.restartCount ?? 0) > 0,
    );
  });

  test('an image that is not there leaves the container waiting, with the reason', async () => {
    const labels = bench.owns('imageless');
    const container = {
      name: 'main',
      image: 'contract.invalid/none:1',
      imagePullPolicy: 'Never',
    };
    await bench.apply(barePod('imageless', labels, { containers: [container] }));
    const pod = await bench.pod(
      'imageless',
      'waiting for its image',
      (_, status) => containerOf(status)?.state.waiting?.reason === 'ErrImageNeverPull',
    );
    expect(statusOf(pod).phase).toBe('Pending');
  });

  test('a missing ConfigMap in the environment is a CreateContainerConfigError until it is there', async () => {
    const labels = bench.owns('unconfigured');
    const env = [{ name: 'A', valueFrom: { configMapKeyRef: { name: 'unconfigured', key: 'a' } } }];
    await bench.apply(barePod('unconfigured', labels, { containers: [shell(idle, { env })] }));
    await bench.pod(
      'unconfigured',
      'waiting for its ConfigMap',
      (_, status) => containerOf(status)?.state.waiting?.reason === 'CreateContainerConfigError',
    );
    await bench.apply({
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'unconfigured', labels },
      data: { a: 'now' },
    });
    await bench.ready('unconfigured');
    expect(await bench.sh('unconfigured', 'echo $A')).toBe('now');
  });
}
