import { describe, expect, test } from 'vitest';
import { failed, run, shells } from './shipped-script.ts';

/** Goal: the hardened scripts decide safely in the states that no row of the suite is sure to reach. */

describe.each(shells.map((shell) => [shell.join(' '), shell] as const))('in %s', (_, shell) => {
  test.each(['cluster', 'sentinel'])(
    'the hook of %s takes an error for no role, and fails',
    (name) => {
      expect(
        run(shell, `${name}-hardened.yaml`, 'handover.sh', '*) echo NOAUTH no login ;;'),
      ).toEqual(failed('the role is unknown: NOAUTH', ['127.0.0.1 client pause 60000 write']));
    },
  );

  test.each([
    ['rename-command CONFIG ""', true],
    ["rename-command\t'config' ''", true],
    ['rename-command FLUSHALL ""\n# rename-command CONFIG ""', false],
  ])('with %j, cluster-hardened refuses to start: %s', (conf, refuses) => {
    const { stderr } = run(shell, 'cluster-hardened.yaml', 'start.sh', '', { 'redis.conf': conf });
    expect(stderr.includes('these scripts need CONFIG')).toBe(refuses);
  });

  describe('sentinel-hardened', () => {
    const file = 'sentinel-hardened.yaml';
    const namedBy = (hosts: string) => `
      ${hosts}' sentinel master m') printf '%s\\n' config-epoch 1 ;;
      ${hosts}' sentinel get-master'*) echo redis-0.ns ;;`;
    const empty = (hosts: string) => `
      ${hosts}' dbsize') echo 0 ;;
      ${hosts}' info keyspace') lines '# Keyspace' ;;`;
    const withKeys = `'redis-2 info keyspace') lines '# Keyspace' db3:keys=1 ;;`;
    const successor = `'redis-2 info replication') lines slave_priority:100 ;;`;
    const data = { appendonlydir: '' };

    /** Starts redis-0. Each poll takes 10 s. After 60 s the Sentinels name redis-2, which ends the wait. */
    function start(replies: string, files = {}) {
      const later = `*) [ "$host $2" != 'localhost master' ] || seq 10 >> "$DIR/clock"
        [ "$(wc -l < "$DIR/clock")" -lt 60 ] || case "$*" in
          'sentinel master m') exec printf '%s\\n' config-epoch 9 flags master ;;
          *get-master*) exec echo redis-2.ns ;;
          'info replication') exec echo master_link_status:up ;;
        esac ;; esac; case "$host $*" in`;
      const rest = `*'config set'*) echo OK ;; *) ;;`;
      return run(shell, file, 'redis.sh', [later, replies, rest].join('\n'), files);
    }

    test.each([
      ['every other server is empty', empty('*'), {}],
      ['it has data and every Sentinel names it', namedBy('*'), data],
      ['it has data and a majority has long named it', namedBy('redis-?'), data],
    ])('a server starts as the master if %s', (_name, replies, files) => {
      const { status, stderr } = start(replies, files);
      expect(status).toBe(0);
      expect(stderr).toContain('requirepass');
      expect(stderr).not.toContain('replicaof');
    });

    test.each([
      ['it is empty and one peer is silent', empty('redis-1'), {}],
      ['only its own Sentinel names it', namedBy('localhost'), data],
      [
        'a peer answers with an error',
        `'redis-2 info replication') echo BUSY script ;;${namedBy('*')}`,
        data,
      ],
      ['a replica can take over', successor + namedBy('*'), data],
    ])('a server waits for another master if %s', (_name, replies, files) => {
      const { stderr } = start(replies, files);
      expect(stderr).toContain('replicaof redis-2.ns 6379\nreplica-priority 0');
    });

    test('a master that lost its disk lets no peer be promoted', () => {
      const { stderr, changes } = start(withKeys + empty('*') + namedBy('*'));
      expect(stderr).toContain('replicaof redis-2.ns');
      expect(changes.filter((command) => command.startsWith('redis-'))).toEqual([]);
    });

    test.each([
      ['master', 100, true],
      ['master', 0, false],
      ['master,failover_in_progress', 100, false],
    ])(
      'with the flags %s and priority %i, the hook pauses writes, and hands over: %s',
      (flags, priority, handsOver) => {
        const replies = `
        *' role') echo master ;;
        *'sentinel master m') printf '%s\\n' flags ${flags} ;;
        *get-master*) sent failover && echo redis-2.ns || echo redis-0.ns ;;
        *'sentinel replicas m') printf '%s\\n' ip redis-2.ns flags slave slave-priority ${priority} ;;
        *' info'*) lines master_repl_offset:9 slave_repl_offset:9 state=online ;;`;
        const { status, changes } = run(shell, file, 'handover.sh', replies);
        expect(changes).toContain('127.0.0.1 client pause 60000 write');
        expect(changes.join().includes('failover')).toBe(handsOver);
        expect(status).toBe(handsOver ? 0 : 1);
      },
    );

    test.each([
      ['role:master', 0],
      ['master_link_status:up slave_priority:100', 0],
      ['master_link_status:up slave_priority:0', 1],
      ['master_link_status:down slave_priority:100', 1],
    ])('the readiness probe on %s exits with %i', (reply, status) => {
      expect(run(shell, file, 'ready.sh', `*) lines ${reply} ;;`).status).toBe(status);
    });
  });

  describe('cluster-hardened', () => {
    const file = 'cluster-hardened.yaml';

    // The script's argument, which is its node's id, is `server`.
    test.each([
      ['has just lost it', 'server', 1, 'force', ['force']],
      ['finds too few voters', 'server', 1, 'takeover', ['force', 'takeover']],
      ['has not synced since its start', 'server', -1, 'force', []],
      ['left long before its last write', 'server', 500, 'force', []],
      ['follows another master', 'other', 1, 'force', []],
    ])(
      'a former master yields as it must to a replica that %s',
      (_name, master, down, winning, requests) => {
        const replies = `
        *nodes) sent ${winning} && echo 'r :1 myself,master - 0' || echo 'r :1 myself,slave ${master} 0' ;;
        *' info'*) lines role:slave master_link_down_since_seconds:${down} ;;`;
        const files = { 'nodes.conf': 'r peer:6379@16379 slave server 0 0 1 connected\n' };
        const { status, changes } = run(shell, file, 'yield.sh', replies, files);
        expect([status, ...new Set(changes)]).toEqual([
          0,
          ...requests.map((how) => `peer cluster failover ${how}`),
        ]);
      },
    );

    test.each([
      ['its master', 'down', 'mine', 2],
      ['its master, over a link that is up', 'up', 'mine', 1],
      ['a server of another shard', 'down', 'other', 0],
      ['a server that does not answer', 'down', '', 0],
    ])('in two polls, a replica that dials %s shares their users', (_name, link, id, times) => {
      const replies = `
        *' info'*) sent info && touch "$DIR/stop"; lines master_host:peer master_link_status:${link} ;;
        *nodes) echo 'r :1 myself,slave mine 0' ;;
        *masteruser) printf '%s\\n' masteruser redis-3 ;;
        'peer cluster myid') echo ${id} ;;`;
      const once = ['127.0.0.1 redis-3', 'peer redis-3', '127.0.0.1 redis-0', 'peer redis-0'];
      const { changes } = run(shell, file, 'login.sh', replies);
      expect(changes.map((line) => line.replaceAll(/ -x acl setuser| on .*/g, ''))).toEqual(
        Array(times).fill(once).flat(),
      );
    });

    test('the hook resumes writes only on a replica', () => {
      const hook = (role: string) =>
        run(
          shell,
          file,
          'handover.sh',
          `
          *nodes) echo 'a :1 myself,master - 0 0 1 connected 0-5460' ;;
          *' info'*) lines role:${role} slave0:ip=b,state=online master_repl_offset:9 slave_repl_offset:9 ;;`,
        );
      const request = ['127.0.0.1 client pause 60000 write', 'b cluster failover'];
      expect(hook('master')).toEqual(failed('was not elected', [...request, request[0]]));
      expect(hook('slave').changes).toEqual([...request, '127.0.0.1 client unpause']);
    });

    test.each([
      ['cluster_slots_assigned:0', 0, 0],
      ['cluster_slots_assigned:0', 16384, 1],
      ['cluster_state:ok master_link_status:up', 16384, 0],
      ['cluster_state:ok master_link_status:down', 16384, 1],
      ["loading:1 cluster_state:ok 'a myself,master'", 16384, 1],
    ])(
      'the readiness probe on %s, among peers with %i slots, exits with %i',
      (own, slots, status) => {
        const replies = `'redis cluster info') lines cluster_slots_assigned:${slots} ;; *) lines ${own} ;;`;
        expect(run(shell, file, 'ready.sh', replies).status).toBe(status);
      },
    );
  });
});
