import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { manifestsFolder } from '../../../scripts/handover/manifests.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { asMap } from '../../../src/model/json-value.ts';
import { findProgram } from '../../../src/provider/embedded/agent/image/tools.ts';

/**
 * A stand-in for redis-cli. `replies` are branches of a shell `case` over "HOST COMMAND"; `sent TEXT`
 * tells whether an earlier command contained that text.
 */
const redisCli = (replies: string) => `#!/bin/sh
host=127.0.0.1
while :; do
  case "$1" in --raw) shift ;; -h) host=\${2%%.ns}; shift 2 ;; -p) shift 2 ;; *) break ;; esac
done
sent() { grep -q "$1" "$DIR/sent"; }
lines() { printf '%s\\r\\n' "$@"; }
[ $# = 0 ] && cat > /dev/null
case "$host $*" in
${replies}
  *) echo OK ;;
esac
echo "$host $*" >> "$DIR/sent"
`;

/**
 * A second passes with each reading of the clock, so that a deadline costs the test no time. The
 * file `stop` ends a loop over `sleep`.
 */
const clock = `date() { echo >> "$DIR/clock"; wc -l < "$DIR/clock"; }
sleep() { [ ! -e "$DIR/stop" ]; }
timeout() { shift; "$@"; }
getent() { :; }
`;
const changesState = /failover|pause|replicaof|config set|setuser/;
const busybox = findProgram('busybox');
export const shells = [['sh'], ...(busybox ? [[busybox, 'sh']] : [])];

/** Runs a script of the shipped file. Returns its status, its errors and the commands that change state. */
export function run(
  [shell = '', ...args]: string[],
  file: string,
  script: string,
  replies: string,
  extraFiles: Record<string, string> = {},
) {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-handover-'));
  try {
    const objects = parseManifests(readFileSync(join(manifestsFolder, file), 'utf8'), file);
    const data = asMap(objects.find(({ kind }) => kind === 'ConfigMap')?.data);
    const local = (key: string) =>
      String(data[key])
        .replaceAll('/run/redis/', `${dir}/run-`)
        .replace(/\/conf\/|\/etc\/|\/data\/|\/proc\/(1|\$pid)\/fd\//g, `${dir}/`);
    const files = {
      'script.sh': clock + local(script),
      'common.sh': local('common.sh'),
      'redis-cli': redisCli(replies),
      hosts: '10.0.0.1 redis-0.ns redis-0\n',
      sent: '',
      ...extraFiles,
      'sentinel.conf': '',
      // Stands in for redis-server, and prints the configuration that a start script wrote.
      server: '#!/bin/sh\ncat "$DIR/run-own.conf" >&2 || cat "$1" >&2',
    };
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(dir, name), text, { mode: 0o755 });
    }
    const pod = { POD_NAME: 'redis-0', REPLICAS: '3', MASTER_NAME: 'm', REDISCLI_AUTH: 's3cret' };
    const { status, stderr } = spawnSync(shell, [...args, join(dir, 'script.sh'), 'server'], {
      encoding: 'utf8',
      timeout: 60_000,
      env: { PATH: `${dir}:${process.env.PATH}`, DIR: dir, ...pod },
    });
    const sent = readFileSync(join(dir, 'sent'), 'utf8');
    expect(sent).not.toContain(pod.REDISCLI_AUTH);
    return { status, stderr, changes: sent.split('\n').filter((line) => changesState.test(line)) };
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

export const failed = (reason: string, changes: readonly string[]) => ({
  status: 1,
  stderr: expect.stringContaining(reason),
  changes,
});
