import { expect, test } from 'vitest';
import type { LogPosition } from '../../src/model/kube/log-read.ts';
import {
  barePod,
  containerOf,
  idle,
  isReady,
  shell,
  statusOf,
  type Workbench,
} from './workbench.ts';

/** A kubelet that starts many containers at once may discard a previous instance with its log and exit code. */
export function restartContract(bench: Workbench): void {
  const alone = { concurrent: false };

  test(
    'a restarted container keeps the pod, its address and its emptyDir, not its own files',
    alone,
    async () => {
      const labels = bench.owns('restarted');
      await bench.apply(
        barePod('restarted', labels, {
          volumes: [{ name: 'scratch', emptyDir: {} }],
          containers: [
            shell(`echo run >> /scratch/runs; ${idle}`, {
              volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }],
            }),
          ],
        }),
      );
      const before = await bench.ready('restarted');
      await bench.sh('restarted', 'echo x > /own');
      await bench.sh('restarted', '(sleep 0.2; kill 1) >/dev/null 2>&1 &');
      const after = await bench.pod(
        'restarted',
        'restarted and ready',
        (_, status) => containerOf(status)?.restartCount === 1 && isReady(status),
      );
      expect(after.metadata.uid).toBe(before.metadata.uid);
      expect(statusOf(after).podIP).toBe(statusOf(before).podIP);
      expect(containerOf(statusOf(after))?.lastState.terminated).toMatchObject({
        exitCode: 0,
        reason: 'Completed',
      });
      expect(await bench.sh('restarted', 'cat /scratch/runs; ls /own 2>/dev/null || true')).toBe(
        'run\nrun',
      );
    },
  );

  test(
    'shareProcessNamespace: containers see and signal each other, and only one restarts',
    alone,
    async () => {
      const labels = bench.owns('shared');
      const redis = { name: 'redis', image: 'redis:8.0', args: ['--save', ''] };
      await bench.apply(
        barePod('shared', labels, {
          shareProcessNamespace: true,
          containers: [shell(idle), redis],
        }),
      );
      await bench.ready('shared');
      const find = 'grep -l "^redis-server" /proc/[0-9]*/comm 2>/dev/null | cut -d/ -f3';
      let pid = '';
      await bench.until('the server among its processes', async () => {
        pid = await bench.sh('shared', `${find} || true`);
        return /^\d+$/.test(pid) || `"${pid}"`;
      });
      expect(Number(pid)).toBeGreaterThan(1);
      expect(await bench.sh('shared', 'cat /proc/1/comm')).not.toBe('redis-server');
      await bench.sh('shared', `kill -9 ${pid}`);
      // The kubelet's first status of the new container can lack the end of the old one.
      let exitCode: number | undefined;
      const pod = await bench.pod('shared', 'with a restarted server and its exit', (_, status) => {
        const server = status.containerStatuses?.find(({ name }) => name === 'redis');
        exitCode ??= (server?.state.terminated ?? server?.lastState.terminated)?.exitCode;
        const isRestarted = server?.restartCount === 1 && server.state.running !== undefined;
        return isRestarted && exitCode !== undefined;
      });
      expect(exitCode).toBe(137);
      expect(containerOf(statusOf(pod))?.restartCount).toBe(0);
    },
  );

  test('logs of the previous instance are kept when a container restarts', alone, async () => {
    const labels = bench.owns('relogged');
    const script = `[ -f /scratch/was ] && { echo second; ${idle}; }; echo first; until [ -f /scratch/was ]; do sleep 0.1; done; exit 1`;
    await bench.apply(
      barePod('relogged', labels, {
        volumes: [{ name: 'scratch', emptyDir: {} }],
        containers: [shell(script, { volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }] })],
      }),
    );
    // On a busy node, the log of a container that exits at once can stay empty.
    await bench.pod('relogged', 'running', (_, status) => containerOf(status)?.ready === true);
    await bench.says('relogged', 'first\n');
    // The container's exit may end this command too.
    await bench.provider
      .exec('relogged', 'main', ['touch', '/scratch/was'], { timeoutMs: 60_000 }, bench.signal)
      .catch(() => {});
    await bench.pod(
      'relogged',
      'running again',
      (_, status) => containerOf(status)?.restartCount === 1 && containerOf(status)?.ready === true,
    );
    const previous = () =>
      bench.provider.logs('relogged', 'main', { previous: true }, bench.signal);
    // On a busy node the first answer after the restart can be empty.
    await expect.poll(previous).toBe('first\n');
    // ready without a probe is started: what it says first may still be to come
    await bench.says('relogged', 'second\n');
  });

  test(
    'a log is read on from a position: each whole line once, also across a restart',
    alone,
    async () => {
      const labels = bench.owns('followed');
      const after = (file: string) => `until [ -f /scratch/${file} ]; do sleep 0.1; done`;
      const script = `[ -f /scratch/exit ] && { echo again; ${idle}; }; echo same; echo same; ${after('exit')}; echo same; printf torn; exit 1`;
      await bench.apply(
        barePod('followed', labels, {
          volumes: [{ name: 'scratch', emptyDir: {} }],
          containers: [
            shell(script, { volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }] }),
          ],
        }),
      );
      const running = (restarts: number) =>
        bench.pod('followed', `running after ${restarts} restarts`, (_, status) => {
          const container = containerOf(status);
          return container?.restartCount === restarts && container.ready;
        });
      const pod = { name: 'followed', uid: (await running(0)).metadata.uid ?? '' };
      const seen: string[] = [];
      let position: LogPosition | null = null;
      const readOn = async (restarts: number, uid = pod.uid) => {
        const options = { after: position, restarts };
        const read = await bench.provider.readLog({ ...pod, uid }, 'main', options, bench.signal);
        if (read.missed) seen.push('missed');
        for (const part of read.parts)
          seen.push(...part.lines.map((line) => `${part.restarts} ${line}`));
        position = read.position;
        // A runtime may end the last line of a container that has ended.
        return seen.filter((line) => line !== '0 torn');
      };

      await bench.says('followed', 'same\nsame\n');
      await expect(readOn(0, 'another')).rejects.toThrow('uid');
      expect(await readOn(0)).toEqual(['0 same', '0 same']);
      expect(await readOn(0)).toEqual(['0 same', '0 same']);

      // The container may end before the command has answered.
      await bench.provider
        .exec('followed', 'main', ['touch', '/scratch/exit'], { timeoutMs: 10_000 }, bench.signal)
        .catch(() => {});
      await running(1);
      await bench.says('followed', 'again\n');
      expect(await readOn(1)).toEqual(['0 same', '0 same', '0 same', '1 again']);
      expect(await readOn(1)).toHaveLength(4);
    },
  );
}
