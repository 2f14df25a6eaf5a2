import { expect, test } from 'vitest';
import { findingKeys, settingProposals } from '../../../src/lint/proposals.ts';
import { lintSettings } from '../../../src/lint/reported.ts';
import { unseenRuleIds } from '../../../src/model/setting-rules.ts';
import { corrected, correctionFor } from '../../support/remedied.ts';
import { objectsWith, shell } from './build.ts';
import { productionCases } from './production-cases.ts';

test.each(['liveness-kills-slow', 'entrypoint-skips-chown', 'proxy-cuts-idle'])(
  'the edits for %s leave no finding',
  (id) => {
    expect.hasAssertions();
    for (const objects of productionCases[id]?.wrong.map(objectsWith) ?? [])
      expect([...findingKeys(corrected(objects, correctionFor(objects, id)))]).toEqual([]);
  },
);

test.each(unseenRuleIds)('a run repeats %s, and leaves its correction to lint', (id) => {
  const report = {
    pod: 'redis-0',
    workload: 'redis',
    container: 'redis',
    role: 'master',
    settings: {},
  } as const;
  const idsIn = (side: 'wrong' | 'right') =>
    lintSettings(objectsWith(productionCases[id]?.[side][0] ?? {}), [report]).map((one) => one.id);
  expect([idsIn('wrong'), idsIn('right')]).toEqual([[id], []]);
  expect(settingProposals(objectsWith(productionCases[id]?.wrong[0] ?? {}), [report])).toEqual([]);
});

test.each([
  ['redis-cli -h main ping', true],
  ['"$(dirname /conf/a)/master.sh"', true],
  ['redis-cli -h main ping || true', false],
  ['redis-cli -h "$POD_IP" ping', false],
])("whether a replica's liveness probe %j needs the master: %s", (script, isFound) => {
  const files = { 'master.sh': 'reply=$(redis-cli \\\n -h $REDIS_MASTER_HOST \\\n ping)' };
  const objects = objectsWith({
    conf: ['replicaof main 6379'],
    files,
    container: { livenessProbe: shell(script) },
  });
  expect(findingKeys(objects).has('liveness-needs-master')).toBe(isFound);
});
