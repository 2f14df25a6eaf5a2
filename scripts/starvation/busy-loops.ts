import { spawn } from 'node:child_process';

/**
 * Programs that take all the CPU they get, until disposed of. They end with their parent: each looks once
 * a while whether it is still there.
 *
 * Each has a session of its own: Linux first shares the processors among sessions (sched(7), autogroup), and every
 * pod on embedded is one. In a common session eight loops took a sixth of a processor from six runs.
 * @param sessions `common` beside kind, whose node with all its pods counts as one: the loops then take half of the
 * machine, and apart they would leave it less than its control plane needs
 */
export function startBusyLoops(count: number, sessions: 'own' | 'common' = 'own'): Disposable {
  const parent = process.pid;
  const loop = `let turns = 0; while (true) if (++turns % 1e8 === 0 && process.ppid !== ${parent}) process.exit();`;
  const loops = Array.from({ length: count }, () =>
    spawn(process.execPath, ['-e', loop], { stdio: 'ignore', detached: sessions === 'own' }),
  );
  return {
    [Symbol.dispose]: () => {
      for (const child of loops) child.kill('SIGKILL');
    },
  };
}
