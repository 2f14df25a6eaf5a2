import { expect, test } from 'vitest';
import { onlyProgram } from '../../../../src/provider/embedded/agent/image/entrypoints.ts';
import { programsFor } from '../../../../src/provider/embedded/agent/image/programs.ts';

test('an app of the user is run as it is, with the arguments of its container', async () => {
  const match = { family: 'program', program: '/bin/sh', version: null, busybox: false } as const;
  const programs = await programsFor(match, true);
  if (typeof programs === 'string') throw new Error(programs);
  expect(programs.files).toEqual({ sh: { file: '/bin/sh' } });
  expect(programs.entrypoint).toEqual(onlyProgram('/usr/local/bin/sh'));
});

/**
 * The server's program looks at the name it is started by (server.c, checkForSentinelMode), and
 * Redis's knows `redis-sentinel` alone.
 */
test('valkey-sentinel is a Sentinel also where the local server is Redis', async () => {
  const match = { family: 'valkey', program: '/bin/sh', version: '8.0', busybox: false } as const;
  const programs = await programsFor(match, true);
  if (typeof programs === 'string') throw new Error(programs);
  expect(programs.files['valkey-sentinel']?.script).toContain('exec /usr/local/bin/redis-sentinel');
  expect(programs.files['redis-sentinel']).toEqual({ file: '/bin/sh' });
});
