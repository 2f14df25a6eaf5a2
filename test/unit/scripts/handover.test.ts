import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { handoverFiles, manifestsFolder } from '../../../scripts/handover/manifests.ts';
import { failed, run, shells } from './shipped-script.ts';

test.each([...handoverFiles()])('%s is up to date (node scripts/handover.ts)', (name, text) => {
  expect(readFileSync(join(manifestsFolder, name), 'utf8')).toBe(text);
});

describe.each(shells.map((shell) => [shell.join(' '), shell] as const))('in %s', (_, shell) => {
  describe('the preStop hook of the cluster', () => {
    const healthy = `
      *'cluster nodes') echo 'a 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-5460' ;;
      '127.0.0.1 info'*) sent failover && lines role:slave || lines role:master connected_slaves:2 \\
        slave0:ip=behind,port=6379,state=online slave1:ip=level,port=6379,state=online master_repl_offset:90 ;;
      'behind info'*) lines slave_repl_offset:9 ;;
      'level info'*) lines slave_repl_offset:90 ;;`;
    const hook = (replies = '') =>
      run(shell, 'cluster-handover.yaml', 'handover.sh', replies + healthy);
    const request = ['level cluster failover'];

    test('hands over to the replica that has caught up', () => {
      expect(hook()).toEqual({ status: 0, stderr: '', changes: request });
    });

    test('does nothing on a replica', () => {
      const replica = `*nodes) echo 'b 10.0.0.2:6379@16379 myself,slave a 0 0 1 connected' ;;`;
      expect(hook(replica)).toEqual({ status: 0, stderr: '', changes: [] });
    });

    test.each([
      ['no replica is connected', `'127.0.0.1 info'*) lines connected_slaves:0 ;;`, []],
      ['no replica has caught up', `'level info'*) ;;`, []],
      ['does not take over: ERR down', `*failover) echo ERR down ;;`, request],
      ['was not elected', `*) sent failover && exit ;; esac; case "$host $*" in`, request],
    ])('fails with "%s"', (reason, replies, changes) => {
      expect(hook(replies)).toEqual(failed(reason, changes));
    });
  });

  describe('the readiness probe of the cluster', () => {
    const formed = 'loading:0 cluster_slots_assigned:16384';
    const [master, replica] = ["'a :1 myself,master -'", "'b :2 myself,slave a'"];
    test.each([
      ['a node of no cluster yet', 0, `loading:0 cluster_slots_assigned:0 cluster_state:fail`],
      ['a master without replicas', 0, `${formed} cluster_state:ok ${master}`],
      ['a synced replica', 0, `${formed} cluster_state:ok ${replica} master_link_status:up`],
      ['a syncing replica', 1, `${formed} cluster_state:ok ${replica} master_link_status:down`],
      ['a replica that has not dialled yet', 1, `${formed} cluster_state:ok ${replica}`],
      ['a master that refuses writes', 1, `${formed} cluster_state:fail ${master}`],
      ['a loading server', 1, `loading:1 async_loading:0 cluster_slots_assigned:0`],
      ['a silent server', 1, ''],
    ])('on %s exits with %i', (_name, status, reply) => {
      const probe = run(shell, 'cluster-handover.yaml', 'ready.sh', `*) lines ${reply} ;;`);
      expect(probe.status).toBe(status);
    });
  });

  describe.each(['sentinel.yaml', 'sentinel-claims.yaml'])('the start scripts of %s', (file) => {
    const entry = (fields: string) => `printf '%s\\n' down-after-milliseconds 5000 ${fields} ;;`;

    test('start a Sentinel without a live master, on the newest name and with its replicas', () => {
      const replies = `
        'redis-1 sentinel master m') ${entry('ip redis-1.ns config-epoch 9')}
        'redis-2 sentinel master m') ${entry('ip redis-1.ns config-epoch 10')}
        *get-master-addr*) echo $host.ns ;;
        *) ;;`;
      const { stderr } = run(shell, file, 'sentinel.sh', replies);
      expect(stderr.match(/(monitor|config-epoch|known-replica) .*/g)).toEqual([
        'monitor m redis-2.ns 6379 2',
        'config-epoch m 10',
        'known-replica m redis-0.ns 6379',
        'known-replica m redis-1.ns 6379',
      ]);
    });

    test.each([
      ['s_down,o_down', ['redis-2 sentinel failover m']],
      ['s_down', []],
    ])('after a long outage with the flags %s, send %j', (flags, requests) => {
      const replies = `
        'redis-1 sentinel master m') ${entry(`flags ${flags} s-down-time 900`)}
        'redis-2 sentinel master m') ${entry(`flags ${flags} s-down-time 60000 config-epoch 1`)}
        *get-master-addr*) sent 'redis-0 sentinel' && echo redis-2.ns || echo redis-0.ns ;;
        'redis-2 ping') echo PONG ;;
        *' info'*) lines master_link_status:up ;;`;
      const { changes, stderr } = run(shell, file, 'redis.sh', replies);
      expect(changes.filter((line) => line.includes('failover'))).toEqual(requests);
      expect(stderr).toContain('replicaof redis-2.ns');
    });
  });

  describe('the preStop hook with Sentinels', () => {
    const healthy = `
      *' role') echo master ;;
      *get-master-addr*) sent failover && echo redis-2.ns || echo redis-0.ns ;;
      *'sentinel replicas m') printf '%s\\n' ip redis-1.ns flags slave ip redis-2.ns flags slave \\
        ip gone flags s_down,slave ;;
      '127.0.0.1 info'*) lines connected_slaves:2 master_repl_offset:90 ;;
      redis-?' info'*) lines slave_repl_offset:90 slave0:ip=redis-1.ns,state=online ;;`;
    const hook = (replies = '') =>
      run(shell, 'sentinel-handover.yaml', 'handover.sh', replies + healthy);
    const pause = [
      '127.0.0.1 config set repl-ping-replica-period 3600',
      '127.0.0.1 client pause 60000 write',
    ];
    const request = [...pause, 'redis-1 sentinel failover m'];
    const demote = '127.0.0.1 replicaof redis-2.ns 6379';

    test('pauses writes before the failover, and resumes only as a replica', () => {
      const rest = [demote, '127.0.0.1 client unpause', 'redis-1 replicaof redis-2.ns 6379'];
      expect(hook()).toEqual({ status: 0, stderr: '', changes: [...request, ...rest] });
    });

    test('keeps writes paused when the server stays a master', () => {
      const { changes } = hook(`'127.0.0.1 replicaof'*) echo ERR ;;`);
      expect(changes).toContain(demote);
      expect(changes).not.toContain('127.0.0.1 client unpause');
    });

    test('turns to the next Sentinel when one is silent', () => {
      expect(hook(`'redis-1 sentinel'*) ;;`).changes).toContain('redis-2 sentinel failover m');
    });

    test('does nothing on a replica', () => {
      expect(hook(`*' role') echo slave ;;`)).toEqual({ status: 0, stderr: '', changes: [] });
    });

    const fallsBehind = `'redis-1 info'*) sent pause && lines slave_repl_offset:89 || lines slave_repl_offset:90 ;;`;
    test.each([
      ['no replica is connected', `'127.0.0.1 info'*) lines connected_slaves:0 ;;`, []],
      ['no Sentinel with replicas', `'redis-1 info'*) lines slave_repl_offset:9 ;;`, []],
      ['needs Redis 6.2', `*pause*) echo ERR syntax error ;;`, pause],
      ['a replica is behind', fallsBehind, pause],
      ['has promoted no replica', `*get-master-addr*) echo redis-0.ns ;;`, request],
    ])('fails with "%s"', (reason, replies, changes) => {
      expect(hook(replies)).toEqual(failed(reason, changes));
    });
  });
});
