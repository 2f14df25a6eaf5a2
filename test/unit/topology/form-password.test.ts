import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import type { Provider } from '../../../src/provider/provider.ts';
import { type FormOptions, formCluster } from '../../../src/topology/cluster/form.ts';

/**
 * Goal: the redis-cli that forms the cluster gets the servers' very password, also with the newline that
 * `echo secret | base64` leaves in a Secret, and never as an argument. Method: the command runs in a shell of
 * this machine, with a redis-cli that prints what it was given. Its input stays open, as on Kubernetes before 1.30.
 */
test.each(['hunter2', 'hunter2\n', ' two\n\nlines \\n', ''])('%j', async (password) => {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-form-'));
  try {
    const given = `printf '%s|%s|' "\${REDISCLI_AUTH-}" "$*" | base64 -w0`;
    writeFileSync(join(dir, 'redis-cli'), `#!/bin/sh\ncat\n${given}\n`);
    chmodSync(join(dir, 'redis-cli'), 0o755);
    const exec: Provider['exec'] = async (_pod, _container, [program = '', ...args], how) => {
      expect(how.stdinMayStayOpen).toBe(true);
      const env = { PATH: `${dir}:${process.env.PATH}` };
      const child = spawn(program, args, { env, timeout: how.timeoutMs });
      child.stdin.write(how.stdin ?? '');
      const [[status], stdout, stderr] = await Promise.all([
        once(child, 'exit'),
        buffer(child.stdout),
        buffer(child.stderr),
      ]);
      return { exitCode: status ?? -1, stdout, stderr };
    };
    const members = [1, 2, 3].map((n) => ({
      pod: `p${n}`,
      container: 'redis',
      ip: `10.0.0.${n}`,
      port: 6379,
    }));
    const options = { members, password, user: null, tls: null, timeoutMs: 9000 };
    const signal = AbortSignal.timeout(60_000);
    const formed = await formCluster({
      ...options,
      signal,
      provider: { exec } as unknown as FormOptions['provider'],
    });
    const [auth, words] = Buffer.from(formed.detail, 'base64').toString().split('|');
    expect(auth).toBe(password);
    expect(words).toMatch(/^--cluster create 10\.0\.0\.1:6379 .*--cluster-yes$/);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
