import { randomBytes } from 'node:crypto';
import { expect, test } from 'vitest';
import { InfrastructureError } from '../../src/model/errors.ts';
import type { LogPosition } from '../../src/model/kube/log-read.ts';
import { barePod, containerOf, idle, shell, type Workbench } from './workbench.ts';

/** exec and logs: what goes in, what comes out, how it ends. */
export function execContract(bench: Workbench): void {
  const run = (pod: string, argv: string[], stdin?: Buffer, timeoutMs = 20_000) =>
    bench.provider.exec(
      pod,
      'main',
      argv,
      { timeoutMs, ...(stdin ? { stdin } : {}) },
      bench.signal,
    );

  test('exec gives the exit code and both outputs apart, and starts no shell', async () => {
    const labels = bench.owns('execcode');
    await bench.apply(barePod('execcode', labels, { containers: [shell(idle)] }));
    await bench.ready('execcode');
    const seven = await run('execcode', ['sh', '-c', 'echo out; echo err >&2; exit 7']);
    expect(seven.exitCode).toBe(7);
    expect(seven.stdout.toString()).toBe('out\n');
    expect(seven.stderr.toString()).toBe('err\n');
    const zero = await run('execcode', ['printf', '%s|', '$HOME', 'a b', '*']);
    expect(zero).toMatchObject({ exitCode: 0 });
    expect(zero.stdout.toString()).toBe('$HOME|a b|*|');
    const killed = await run('execcode', ['sh', '-c', 'kill -9 $$']);
    expect(killed.exitCode).toBe(137);
  });

  test('exec is binary-safe both ways, also for more than a pipe holds', async () => {
    const labels = bench.owns('execbinary');
    await bench.apply(barePod('execbinary', labels, { containers: [shell(idle)] }));
    await bench.ready('execbinary');
    const bytes = randomBytes(300_000);
    const result = await run('execbinary', ['head', '-c', '300000'], bytes);
    expect(result.exitCode).toBe(0);
    expect(result.stdout.equals(bytes)).toBe(true);
  });

  test('exec past its time is an error that says so, and the next one works', async () => {
    const labels = bench.owns('execslow');
    await bench.apply(barePod('execslow', labels, { containers: [shell(idle)] }));
    await bench.ready('execslow');
    const slow = run('execslow', ['sleep', '3333'], undefined, 1500); // ends long before the sleep
    await expect(slow).rejects.toThrow(/waited 1\.5s/);
    await expect(slow).rejects.toBeInstanceOf(InfrastructureError);
    expect((await run('execslow', ['true'])).exitCode).toBe(0);
  });

  test('exec in a container that is not there is an error', async () => {
    const labels = bench.owns('execnone');
    await bench.apply(barePod('execnone', labels, { containers: [shell(idle)] }));
    await bench.ready('execnone');
    const none = bench.provider.exec(
      'execnone',
      'other',
      ['true'],
      { timeoutMs: 9000 },
      bench.signal,
    );
    await expect(none).rejects.toBeInstanceOf(InfrastructureError);
    await expect(run('execnothing', ['true'])).rejects.toBeInstanceOf(InfrastructureError);
  });

  test("exec runs as the container's user, in its folder, with its environment", async () => {
    const labels = bench.owns('execuser');
    const container = shell(idle, {
      workingDir: '/tmp',
      env: [{ name: 'COLOUR', value: 'blue' }],
      securityContext: { runAsUser: 999, runAsGroup: 999 },
    });
    await bench.apply(barePod('execuser', labels, { containers: [container] }));
    await bench.ready('execuser');
    const rootless = bench.provider
      .environment()
      .fidelity.some((line) => line.includes('plain user'));
    const inside = await bench.sh('execuser', 'id -u; id -g; pwd; echo $COLOUR; hostname');
    const user = rootless ? '0\n0' : '999\n999';
    expect(inside).toBe(`${user}\n/tmp\nblue\nexecuser`);
  });

  test('logs have both outputs in order', async () => {
    const labels = bench.owns('logged');
    // A line without its end is not in a real cluster's log until the process ends.
    const script = `echo one; sleep 0.2; echo two >&2; sleep 0.2; echo three; ${idle}`;
    await bench.apply(barePod('logged', labels, { containers: [shell(script)] }));
    await bench.ready('logged');
    await bench.says('logged', 'one\ntwo\nthree\n');
  });

  test('logs of a container that never started are empty', async () => {
    const labels = bench.owns('unlogged');
    const init = shell(idle, { name: 'first' });
    await bench.apply(
      barePod('unlogged', labels, { initContainers: [init], containers: [shell(idle)] }),
    );
    await bench.pod('unlogged', 'pending', (_, status) => status.phase === 'Pending');
    expect(await bench.logs('unlogged')).toBe('');
  });
}

/** A kubelet that starts many containers at once may discard a previous instance with its log. */
export function restartedLogContract(bench: Workbench): void {
  const alone = { concurrent: false };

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
