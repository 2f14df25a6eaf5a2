import { expect, test } from 'vitest';
import { lintObjects } from '../../../src/lint/findings.ts';
import { mounts, objectsWith } from './build.ts';

const idsOf = (parts) => lintObjects(objectsWith(parts)).findings.map(({ id }) => id);
const write = 'echo "sentinel monitor main redis-0.redis 6379 2"';

/** A Sentinel whose file on the claim comes from an init container. */
const sentinelAfter = (script: string) => ({
  replicas: 3,
  sidecar: {
    name: 'sentinel',
    image: 'redis:8.0',
    command: ['redis-sentinel', '/data/watch.conf'],
    volumeMounts: mounts,
  },
  files: { 'watch.conf': 'sentinel monitor main redis-0.redis 6379 2\n' },
  pod: {
    initContainers: [
      { name: 'init', image: 'redis:8.0', command: ['sh', '-c', script], volumeMounts: mounts },
    ],
  },
});

test.each([
  [`rm -f /data/watch.conf; ${write} >> /data/watch.conf`, true],
  [`rm -f /data/*.conf; ${write} >> /data/watch.conf`, true],
  [`${write} > /data/watch.conf`, true],
  [`{ ${write}; } > /data/watch.conf`, true],
  ['cp /conf/watch.conf /data/', true],
  ['cat /conf/watch.conf > /data/watch.conf', true],
  ['F=/data/watch.conf; if [ -f $F ]; then rm $F; fi; cp /conf/watch.conf $F', true],
  [`[ ! -f /data/watch.conf ] || exit 0; ${write} > /data/watch.conf`, false],
  ['[ -s /data/watch.conf ] || cp /conf/watch.conf /data/watch.conf', false],
  ['cp -n /conf/watch.conf /data/watch.conf', false],
  [`{ ${write}; } >> /data/watch.conf`, false],
  [`F=/data/watch.conf; old=$(head -9 $F); ${write} > $F`, false],
  [`if [ -n "$(getent hosts a)" ]; then ${write} > /data/watch.conf; fi`, false],
])("whether a Sentinel's id changes after %j: %s", (script, changes) => {
  expect(idsOf(sentinelAfter(script)).includes('sentinel-identity-changes')).toBe(changes);
});

const watched = { sentinel: ['sentinel monitor main redis-0.redis 6379 2'], replicas: 3 };
const kept = '/data/redis.conf';

test.each([
  [`cp /conf/redis.conf ${kept}`, true],
  [`[ -f ${kept} ] || cp /conf/redis.conf ${kept}`, false],
])('whether a server forgets its role after %j: %s', (line, forgets) => {
  const ids = idsOf({ ...watched, script: [line, `exec redis-server ${kept}`] });
  expect(ids.includes('start-ignores-sentinels')).toBe(forgets);
});

const withFlag = `exec redis-server ${kept} --loadmodule /modules/a.so`;

test.each([
  [[`echo "dir /data" >> ${kept}`, withFlag], {}, true],
  [[`echo "dir /data" >> ${kept}`, `exec docker-entrypoint.sh redis-server ${kept}`], {}, true],
  [[`echo "loadmodule /modules/a.so" >> ${kept}`, `exec redis-server ${kept}`], {}, true],
  // The unknown program hides the settings, but not the flag.
  [['prepare-node', `echo "dir /data" >> ${kept}`, withFlag], {}, true],
  [[`echo "config-rewrite-source-aware yes" >> ${kept}`, withFlag], {}, false],
  [[`echo "dir /data" > ${kept}`, withFlag], {}, false],
  [[`touch ${kept}`, `sed -i /^loadmodule/d ${kept}`, withFlag], {}, false],
  [
    [`[ -f ${kept} ] || echo "loadmodule /modules/a.so" >> ${kept}`, `exec redis-server ${kept}`],
    {},
    false,
  ],
  // CONFIG REWRITE saves modules since Redis 7.
  [[`echo "dir /data" >> ${kept}`, withFlag], { image: 'redis:6.2' }, false],
])('whether %j loads a module twice', (script, container, isTwice) => {
  expect(idsOf({ ...watched, script, container }).includes('modules-loaded-twice')).toBe(isTwice);
});
