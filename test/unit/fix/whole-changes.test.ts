import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { remedyOf } from '../../../src/checker/fixes/tailor.ts';
import { findingKeys } from '../../../src/lint/proposals.ts';
import { askSentinelsAtStart } from '../../../src/remedy/ask-sentinels.ts';
import { factsOfServers } from '../../../src/source/server-facts.ts';
import { ownSetup } from '../../support/own-setup.ts';
import { correctionFor } from '../../support/remedied.ts';
import { failedFor, patchedRepository } from '../patch/repository.ts';

describe('a master behind a Service', () => {
  const text = readFileSync(
    new URL('../../fixtures/fix/master-behind-service.yaml', import.meta.url),
    'utf8',
  );
  const objectsOf = (yaml: string) => parseAllDocuments(yaml).map((one) => one.toJS());

  test.each([
    ['$master', true],
    ['lead.default.svc', true],
    ['lead.other.svc', false],
    ['elsewhere', false],
  ])('is watched by Sentinels that monitor %s: %s', (host, isWatched) => {
    const objects = objectsOf(text.replace('main $master', `main ${host}`));
    expect(findingKeys(objects).has('start-ignores-sentinels')).toBe(isWatched);
  });

  async function patched(yaml: string) {
    const servers = factsOfServers({ objects: objectsOf(yaml), selector: null });
    const advice = { summary: '', remedy: askSentinelsAtStart, at: [], inVictim: true };
    const fix = { summary: '', remedy: remedyOf(advice, { servers, victimWorkloads: ['lead'] }) };
    const checks = failedFor('old-master-not-demoted').map((one) => ({ ...one, fix }));
    return (await patchedRepository({ 'redis.yaml': yaml }, checks)).patch?.diff ?? '';
  }

  test('gets the patch in its own script', async () => {
    expect(await patched(text)).toMatch(/lead\.sh: \|\n-.*\n\+/);
  });

  test.each([
    ['is a question', 'main $master', 'main elsewhere'],
    [
      'cannot be edited',
      'exec redis-server --dir /data\n',
      'go() { exec redis-server --dir /data; }; go\n',
    ],
  ])("leaves the replicas' script alone if its own %s", async (_, old, next) => {
    expect(await patched(text.replace(old, next))).toBe('');
  });
});

describe('host names', () => {
  const watched = (host: string) =>
    ownSetup('command', { sentinel: [`sentinel monitor main ${host} 6379 2`], replicas: 3 });

  test('reach the replicas of another workload, and never the Sentinels alone', () => {
    const host = 'cache-0.cache-pods.shop.svc';
    const replicas = ownSetup('command', { name: 'copy', conf: [`replicaof ${host} 6379`] });
    const { goals, otherwise } = correctionFor(
      [...watched(host), ...replicas],
      'host-name-not-resolved',
    );
    expect(
      goals.flatMap(({ kind, server }) => (kind === 'script' ? server.workload.name : [])),
    ).toEqual(['cache', 'copy']);
    expect(otherwise).toBeUndefined();
  });

  test('are a question where the servers cannot follow', () => {
    expect(correctionFor(watched('cache-pods'), 'host-name-not-resolved')?.question).toContain(
      'twice',
    );
  });
});
