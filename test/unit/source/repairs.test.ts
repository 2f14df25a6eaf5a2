import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { knownBadFolder } from '../../../scripts/known-bad/manifests.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { declaredFacts } from '../../../src/source/declared-facts.ts';

/** Its pods have a Sentinel, a role labeller, an exporter and probes, none of which repairs anything. */
const ghosts = readFileSync(join(knownBadFolder, 'sentinel-ghosts.yaml'), 'utf8');
const mayRepair = (text: string) =>
  declaredFacts({ objects: parseManifests(text, 'ghosts'), selector: null }).mayRepair;

test('nothing in sentinel-ghosts may repair a server', () => {
  expect(mayRepair(ghosts)).toBe(false);
});

const sentinel = '        - name: sentinel\n          image: redis:8.0\n';
const exec = '    exec "$1" /conf/redis.conf';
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
  ['a CronJob', 'apiVersion: apps/v1', `${cronJob}apiVersion: apps/v1`],
])('%s may', (_, from, to) => {
  expect(mayRepair(ghosts.replace(from, () => to))).toBe(true);
});
