/**
 * Goal: the hardened set-ups keep their writes when pods return slowly, late or without a claim, and
 * the manual's commands end each wait. Method: real pods, and redis-cli as the client.
 * RKC_HARDENED_COMMIT names an earlier commit whose manifests to try.
 */
import { execFileSync, spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { findProgram } from '../../../src/provider/embedded/agent/image/tools.ts';
import { commandsOf, eventually, Installation } from './installation.ts';

const confirmed = (writes) => writes.filter(({ isConfirmed }) => isConfirmed);
const canTrace = process.getuid?.() === 0 && findProgram('strace');

/** Redis postpones its writes to the file while a sync is slow. Kills the master in such a moment. */
async function killOnSlowDisk(redis) {
  const title = `slow-${redis.name}`;
  await redis.sh(redis.master, `redis-cli config set proc-title-template ${title}`);
  const pid = Number(execFileSync('pgrep', ['-of', `^${title}`], { encoding: 'utf8' }));
  const thread = readdirSync(`/proc/${pid}/task`).find((id) =>
    readFileSync(`/proc/${pid}/task/${id}/comm`, 'utf8').startsWith('bio_aof'),
  );
  using _strace = spawn(
    'strace',
    ['-p', thread, '-e', 'trace=fdatasync', '-e', 'inject=fdatasync:delay_exit=3000000'],
    { stdio: 'ignore' },
  );
  await redis.answers(redis.master, 'info persistence', /aof_delayed_fsync:[1-9]/);
  await redis.moreWrites(5);
  process.kill(pid, 'SIGKILL');
}

export function returnTests(providerOf) {
  for (const topology of ['cluster', 'sentinel'])
    test.runIf(canTrace)(
      `${topology}: a kill on a slow disk loses no write that WAIT confirmed`,
      async () => {
        await using redis = new Installation(providerOf(), topology);
        await redis.install();
        await redis.writing(redis.master, () => killOnSlowDisk(redis));
        await redis.answers(redis.master, 'info replication', /master_link_status:up|state=online/);
        await redis.healthy();
        expect(confirmed(await redis.lost())).toEqual([]);
      },
    );

  for (const topology of ['cluster', 'sentinel'])
    test(`${topology}: an orphan leaves no zombie, and the hook writes to the server's log`, async () => {
      await using redis = new Installation(providerOf(), topology);
      await redis.install();
      // BusyBox's timeout leaves such an orphan at each call.
      const orphan = await redis.sh(redis.master, 'sleep 0.2 > /dev/null 2>&1 & echo $!');
      await eventually(() => redis.sh(redis.master, `[ ! -e /proc/${orphan} ]`));
      // Just after the install a handover may fail, which the hook logs too.
      await redis.sh(redis.master, '/conf/handover.sh || :');
      await eventually(async () =>
        expect(await redis.log(redis.master)).toContain('handover.sh: '),
      );
    });

  test("cluster: in a new cluster, only a replica's own shard knows its user", async () => {
    await using redis = new Installation(providerOf(), 'cluster');
    await redis.install();
    const login = await redis.sh(redis.replica, 'redis-cli config get masteruser | tail -n 1');
    const users = await Promise.all(
      redis.pods.map((pod) => redis.sh(pod, `redis-cli acl users | grep -cx ${login} || :`)),
    );
    expect(users).toEqual(['1', '0', '0', '1', '0', '0']);
  });

  test('cluster: a master that returns after its peers flagged it loses no write', async () => {
    await using redis = new Installation(providerOf(), 'cluster');
    await redis.install();
    await redis.writing(redis.master, () => redis.moreWrites(10));
    // With its replica gone, the master cannot hand over.
    const others = await redis.stop(redis.pods.slice(1));
    const [master] = await redis.stop([redis.master]);
    await Promise.all(others.map((release) => release()));
    await redis.answers(redis.replica, 'cluster nodes', /master,fail .* 0-5460/);
    // The replica can stand once it has synced. That takes a while with real data, so it waits here for the first write.
    await redis.sh(redis.replica, 'redis-cli config set masterauth not-yet');
    await master();
    const ip = await redis.ip(redis.master);
    await redis.answers(redis.client, `-h ${ip} incr {b}count`, /^\d+$/);
    // The window is a few milliseconds long.
    const [count] = await Promise.all([
      redis.sh(
        redis.client,
        `timeout 8 redis-cli -h ${ip} -r 40000 -i 0.0002 incr {b}count | grep '^[0-9]' | tail -n 1`,
      ),
      redis.sh(redis.replica, 'printf %s "$REDISCLI_AUTH" | redis-cli -x config set masterauth'),
    ]);
    await redis.healthy();
    expect(Number(count)).toBeGreaterThan(1);
    expect(
      Number(await redis.sh(redis.replica, 'redis-cli -c get {b}count')),
    ).toBeGreaterThanOrEqual(Number(count));
    expect(await redis.lost()).toEqual([]);
  });

  test("cluster: a failed hook ends the writes, and the manual replaces a master's lost claim", async () => {
    await using redis = new Installation(providerOf(), 'cluster');
    const { master, replica, pods } = redis;
    await redis.install();
    await redis.writing(master, () => redis.moreWrites(10));
    const first = await redis.stop([replica]);
    const write = await redis.sh(
      master,
      '/conf/handover.sh; timeout 2 redis-cli sadd b late || echo paused',
    );
    expect(write).toBe('paused');
    const rest = await redis.stop(
      pods.filter((pod) => pod !== replica),
      { withClaimOf: master },
    );
    await Promise.all([...first, ...rest].map((release) => release()));
    await eventually(async () =>
      expect(await redis.log(replica)).toContain('waiting for the master'),
    );
    await redis.operate(commandsOf('A Cluster master is gone')[0], { POD: replica });
    await redis.healthy(pods.slice(1));
    await redis.answers(master, 'ping', /PONG/);
    await redis.operate(commandsOf('A Cluster pod has lost its claim')[0], {
      POD: master,
      MASTER: await redis.ip(replica),
    });
    await redis.answers(master, 'info replication', /master_link_status:up/);
    for (const pod of pods) await redis.answers(pod, 'cluster nodes | wc -l', /^6$/);
    expect(await redis.lost()).toEqual([]);
  });

  test('cluster: a master without a majority refuses writes until the manual lets it', async () => {
    await using redis = new Installation(providerOf(), 'cluster');
    const { master, pods } = redis;
    await redis.install();
    await redis.stop([pods[1], pods[3], pods[5]]);
    const [release] = await redis.stop([master]);
    await release();
    await redis.answers(master, 'sadd b 1', /NOREPLICAS/);
    await redis.operate(commandsOf('A Cluster master is not confirmed')[0], { POD: master });
    await redis.answers(master, 'sadd b 1', /^1$/);
  });

  test("sentinel: after the master's claim is lost, a stale replica waits for the manual's choice", async () => {
    await using redis = new Installation(providerOf(), 'sentinel');
    const [master, fresh, stale] = redis.pods;
    await redis.install();
    const [releaseStale] = await redis.writing(master, async () => {
      await redis.moreWrites(10);
      const releases = await redis.stop([stale]);
      await redis.moreWrites(40);
      return releases;
    });
    const [releaseFresh] = await redis.stop([fresh]);
    const [releaseMaster] = await redis.stop([master], { withClaimOf: master });
    await Promise.all([releaseStale(), releaseMaster()]);
    await eventually(async () =>
      expect(await redis.log(master)).toMatch(/for an operator|starting;/),
    );
    expect(await redis.sh(stale, 'redis-cli info replication')).toContain('slave_priority:0');
    await releaseFresh();
    await redis.answers(fresh, 'ping', /PONG/);
    const [compare, choose] = commandsOf("The Sentinels' master has lost its claim");
    const [ofFresh, ofStale] = await Promise.all(
      [fresh, stale].map((POD) => redis.operate(compare, { POD })),
    );
    await redis.operate(choose, { POD: ofFresh > ofStale ? fresh : stale });
    await redis.healthy();
    expect(await redis.lost()).toEqual([]);
  });

  test('sentinel: a master that returns first without its claim, and restarts, erases no copy', async () => {
    await using redis = new Installation(providerOf(), 'sentinel');
    await redis.install();
    await redis.writing(redis.master, () => redis.moreWrites(10));
    // Only a pod other than pod 0 starts while no Sentinel answers.
    const first = await redis.stop([redis.master]);
    const [master, other] = await eventually(async () => {
      const rest = redis.pods.slice(1);
      const roles = await Promise.all(
        rest.map((pod) => redis.sh(pod, 'redis-cli role | head -n 1')),
      );
      expect(roles.toSorted()).toEqual(['master', 'slave']);
      return roles[0] === 'master' ? rest : rest.toReversed();
    });
    await redis.answers(other, '-p 26379 sentinel master mymaster', RegExp(master));
    const second = await redis.stop([other]);
    const [release] = await redis.stop([master], { withClaimOf: master });
    await release();
    await redis.answers(master, 'ping', /PONG/);
    await Promise.all([...first, ...second].map((one) => one()));
    for (const pod of [redis.master, other]) await redis.answers(pod, 'ping', /PONG/);
    await (await redis.stop([master]))[0]();
    await eventually(async () =>
      expect(await redis.log(master)).toMatch(/for an operator|starting;/),
    );
    expect(await redis.log(master)).not.toContain('starting;');
    await redis.operate(commandsOf("The Sentinels' master has lost its claim")[1], { POD: other });
    await redis.healthy();
    expect(await redis.lost()).toEqual([]);
  });
}
