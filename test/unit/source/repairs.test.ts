import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { knownBadFolder } from '../../../scripts/known-bad/manifests.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { parseShell } from '../../../src/model/text/shell.ts';
import { declaredFacts } from '../../../src/source/server-facts.ts';

/** Its pods have a Sentinel, a role labeller, an exporter and probes, none of which repairs anything. */
const ghosts = readFileSync(join(knownBadFolder, 'sentinel-ghosts.yaml'), 'utf8');
const mayRepair = (text: string) =>
  declaredFacts({ objects: parseManifests(text, 'ghosts'), selector: null }).mayRepair;

test('nothing in sentinel-ghosts may repair a server', () => {
  expect(mayRepair(ghosts)).toBe(false);
});

const sentinel = '        - name: sentinel\n          image: redis:8.0\n';
const exec = '    exec "$1" /conf/redis.conf';
const [ready] = /\[sh, -c, 'redis-cli info replication .*/.exec(ghosts);
const readiness = (script: string) => JSON.stringify(['sh', '-c', script]);
const tidy = '    tidy() { cli sentinel reset m & }\n';
const cronJob = '{apiVersion: batch/v1, kind: CronJob, metadata: {name: tidy}}\n---\n';

test.each([
  ['a sidecar', sentinel, `        - {name: tidy, image: tidy}\n${sentinel}`],
  ['a hook', sentinel, `${sentinel}          lifecycle: {postStart: {exec: {command: [tidy]}}}\n`],
  ['a background script', exec, `    while :; do cli sentinel reset m; done &\n${exec}`],
  ['a background subshell', exec, `    (sleep 30; cli sentinel reset m) &\n${exec}`],
  ['a script of the image', exec, `    /opt/tidy.sh\n${exec}`],
  [
    'a probe of the link',
    '[redis-cli, ping]',
    "[sh, -c, 'redis-cli info | grep master_link_status:up']",
  ],
  ['a probe that resets', '[redis-cli, ping]', '[redis-cli, sentinel, reset, m]'],
  [
    'a probe that replaces the master',
    ready,
    readiness('redis-cli sentinel remove m; redis-cli sentinel monitor m a 1 2'),
  ],
  [
    'a probe that resets in a substitution',
    ready,
    readiness('echo "$(redis-cli sentinel reset m)"'),
  ],
  ['a probe that resets in a function', ready, readiness('f() { redis-cli sentinel reset m; }; f')],
  ['a probe that pipes a command', ready, readiness('echo sentinel reset m | redis-cli')],
  ['a probe with an unknown program', ready, readiness('timeout 2 tidy')],
  ['a probe with a script that is not followed', ready, readiness('timeout 2 sh /opt/tidy.sh')],
  ['a background list', exec, `    cli sentinel reset m && sleep 1 &\n${exec}`],
  [
    'a loop after a daemon',
    exec,
    `    "$1" /conf/redis.conf --daemonize yes\n    while sleep 5; do cli sentinel reset m; done`,
  ],
  [
    'a loop after a shell with a daemon',
    exec,
    "    sh -c 'redis-server --daemonize yes'\n    tidy",
  ],
  ['a function with a background job', exec, `${tidy}    tidy\n${exec}`],
  ['such a function in a variable', exec, `${tidy}    [ -e /a ] && f=tidy\n    $f\n${exec}`],
  ['a CronJob', 'apiVersion: apps/v1', `${cronJob}apiVersion: apps/v1`],
])('%s may', (_, from, to) => {
  expect(mayRepair(ghosts.replace(from, () => to))).toBe(true);
});

test.each([
  ['a comment', exec, `    # Starts the server (as PID 1) & never returns.\n${exec}`],
  ['an echo', exec, `    echo "(ready) & done &"\n    echo started &\n${exec}`],
  ['a function that only a message names', exec, `${tidy}    echo no tidy; : # tidy\n${exec}`],
  ['a server in the background', exec, '    "$1" /conf/redis.conf &\n    say started; wait'],
  ['an echo in a probe', ready, readiness('redis-cli ping || echo connection reset')],
  ['a comment in a probe', ready, readiness("echo '$(tidy)' # `reset` or $(replicaof)")],
  ['a query in a substitution', ready, readiness('r=$(timeout 2 redis-cli -a "$P" -p 1 ROLE)')],
  [
    'a liveness probe that names the link',
    '[redis-cli, ping]',
    readiness('redis-cli ping; echo master_link_status'),
  ],
])('%s may not', (_, from, to) => {
  expect(ghosts).toContain(from);
  expect(mayRepair(ghosts.replace(from, () => to))).toBe(false);
});

test.each([
  ['a; b & c', 'b'],
  ['a\nb &&\nc | d &\ne', 'bcd'],
  ['a; while b; do c; d; done >/dev/null 2>&1 & e', 'bcd'],
  ['a && { b & c; } & d', 'abc'],
  ['(a; b &); if c; then d; fi\ne &', 'be'],
  ['a &>log; b "&" # c &', ''],
])('the shell runs of %j in the background: %j', (script, programs) => {
  const inBackground = parseShell(script).filter(({ isInBackground }) => isInBackground);
  expect(inBackground.map(({ words }) => words[0]).join('')).toBe(programs);
});
