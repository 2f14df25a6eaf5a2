import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { release170 } from '../../bench/release.ts';
import { findProgram } from '../../src/provider/embedded/agent/image/tools.ts';
import { commandsOf, Installation } from '../support/hardened/installation.ts';
import { returnTests } from '../support/hardened/returns.ts';
import { openWorkspace } from '../support/run-tool.ts';
import { findLab, openLabCluster } from './lab.ts';

const lab = findLab();

describe
  .skipIf(lab.missing !== null || !findProgram('kubectl'))
  .concurrent('on kind', { tags: 'nightly' }, () => {
    let provider = null;
    beforeAll(async () => {
      const cluster = await openLabCluster(lab);
      provider = cluster.provider;
      return () => cluster.close();
    });

    test.each(['cluster', 'sentinel'])(
      '%s: an installation of 1.7.0 takes the new file, and then a new password',
      async (topology) => {
        using workspace = openWorkspace();
        await using redis = new Installation(provider, topology);
        const { name, master, pods } = redis;
        await redis.install(release170);
        const before = (await redis.pod(master)).metadata.uid;
        await redis.writing(master, async () => {
          await redis.moreWrites(10);
          await redis.apply();
          await redis.operate(`kubectl rollout status statefulset/${name} --timeout=10m`);
        });
        expect((await redis.pod(master)).metadata.uid).not.toBe(before);

        const password = String.raw`new"pass\word$`;
        writeFileSync(join(workspace.dir, 'old'), redis.password);
        writeFileSync(join(workspace.dir, 'new'), password);
        const variables = { SECRET: `${name}-auth`, STATEFULSET: name };
        await redis.operate(commandsOf('Change the password').join('\n'), variables, workspace.dir);
        for (const pod of pods) {
          expect(await redis.sh(pod, 'redis-cli ping; printenv REDISCLI_AUTH')).toBe(
            `PONG\n${password}`,
          );
          await redis.answers(redis.client, `-h ${await redis.ip(pod)} ping`, /NOAUTH/);
        }
        expect(await redis.lost()).toEqual([]);
      },
    );

    returnTests(() => provider);
  });
