import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { shellWord } from '../../src/model/text/shell-word.ts';
import { leastUser } from '../support/least-user.ts';
import { openWorkspace, runTool, type Workspace } from '../support/run-tool.ts';
import { type AuditedCluster, openAuditedCluster } from './audited-cluster.ts';
import { installHardened, shellOn } from './install-hardened.ts';
import { findLab } from './lab.ts';

/**
 * Goal: with the manual's least user, `lint --live` fails a job for a defect, names its cause, and passes
 * a healthy set-up. Method: plant each defect in a hardened set-up on kind, and then remove it.
 */
const lab = findLab();
const hasKubectl = spawnSync('kubectl', ['help'], { stdio: 'ignore' }).status === 0;
const password = 'Acl-u8Zr41LkT0';
const [serverAcl, sentinelAcl] = leastUser(password).map((argv) => argv.map(shellWord).join(' '));

let workspace: Workspace;
let cluster: AuditedCluster;

const sh = (script: string) => shellOn(cluster, workspace.dir, script);
const inPods = (pods: readonly string[], script: string) =>
  pods.map((pod) => `kubectl exec ${pod} -c redis -- sh -c ${shellWord(script)}`).join('\n');

const leastLogin = ['--auth-user', 'rkc-live', '--auth', 'env:LEAST'];

function expectReading(
  namespace: string,
  failOn: string,
  exitCode: number,
  text: RegExp,
  login = leastLogin,
) {
  return vi.waitFor(
    async () => {
      const result = await runTool({ ...workspace, env: { ...workspace.env, LEAST: password } }, [
        ...['lint', '--live', '--kubeconfig', cluster.kubeconfig, '--namespace', namespace],
        ...[...login, '--state-only', '--fail-on', failOn],
      ]);
      const printed = result.stdout.replaceAll(/\s+/g, ' ');
      expect(result.exitCode, printed + result.stderr).toBe(exitCode);
      expect(printed).toMatch(text);
    },
    { timeout: 120_000, interval: 1000 },
  );
}

/** A name, what the output must say, and the scripts that plant and remove the defect. */
type Defect = readonly [string, RegExp, () => string, () => string];

function describeDefects(
  namespace: string,
  prepare: () => unknown,
  defects: readonly Defect[],
): void {
  // One node holds all pods.
  const ignore = 'redis-k8s-chaos/lint-ignore=servers-placed-together';
  const expectHealthy = (login?: string[]) =>
    expectReading(namespace, 'warning', 0, /can fail over: yes rehearse:/, login);
  describe(namespace, () => {
    beforeAll(async () => {
      installHardened(cluster, workspace.dir, namespace);
      sh(`kubectl annotate statefulset --all ${ignore}`);
      await prepare();
      await expectHealthy();
    });
    afterAll(() => void sh('kubectl delete statefulset,pod --all --grace-period=0 --force'));

    test("also passes with the pods' own logins", { timeout: 150_000 }, () => expectHealthy([]));

    test.each(defects)('%s', { timeout: 400_000 }, async (_, cause, plant, remove) => {
      sh(plant());
      try {
        await expectReading(namespace, 'error', 1, cause);
      } finally {
        sh(remove());
      }
      await expectHealthy();
    });
  });
}

describe.skipIf(lab.missing !== null || !hasKubectl)('the least user', { tags: 'nightly' }, () => {
  beforeAll(() => {
    workspace = { ...openWorkspace(), withDefaultOutput: true };
    cluster = openAuditedCluster(lab.nodeImage, workspace.dir);
  });
  afterAll(() => {
    cluster?.close();
    workspace?.[Symbol.dispose]();
  });

  const pods = ['redis-0', 'redis-1', 'redis-2'];
  const replicas = pods.slice(1);
  const sentinel = 'redis-cli -p 26379 sentinel';
  const ownName = '$(hostname).redis-nodes.sentinel-hardened.svc.cluster.local';
  const reset = inPods(pods, `${sentinel} reset mymaster`);
  // The Sentinels learn the replicas from the master, so both must be back there before the reset.
  const replicasAnnounce = (host: string, port: number) =>
    [
      inPods(
        replicas,
        `redis-cli config set replica-announce-ip ${host} replica-announce-port ${port}; redis-cli client kill type master`,
      ),
      inPods(
        ['redis-0'],
        `timeout 60 sh -c 'until [ $(redis-cli info replication | grep -c ,port=${port},state=online) = 2 ]; do sleep 0.2; done'`,
      ),
      reset,
    ].join('\n');
  const signalSentinels = (signal: string) =>
    `docker exec ${cluster.node} sh -c 'kill -${signal} $(grep -l "26379 .sentinel" /proc/[0-9]*/cmdline | cut -d/ -f3 | grep -vx $$) 2>/dev/null || true'`;
  const writer = 'redis-cli -h redis-0.redis-nodes -r 9000 -i 0.2 incr n >/dev/null 2>&1 &';
  describeDefects(
    'sentinel-hardened',
    () => void sh(inPods(pods, `redis-cli ${serverAcl}; redis-cli -p 26379 ${sentinelAcl}`)),
    [
      [
        'Sentinels announce 0.0.0.0',
        /NO; .*Sentinels announce 0\.0\.0\.0:26379/,
        () => inPods(pods, `${sentinel} config set announce-ip 0.0.0.0`),
        () => `${inPods(pods, `${sentinel} config set announce-ip ${ownName}`)}\n${reset}`,
      ],
      [
        "the Sentinels' Service selects nothing",
        /Service sentinels selects no pod, with app=sentinels/,
        () => 'kubectl create service clusterip sentinels --tcp=26379',
        () => 'kubectl delete service sentinels',
      ],
      [
        'all Sentinels are in TILT mode',
        /NO; .*TILT/,
        () => `${signalSentinels('STOP')}; sleep 2.5; ${signalSentinels('CONT')}`,
        () => 'true',
      ],
      [
        'a fence that only CONFIG SET knows refuses writes',
        /NO; .*NOREPLICAS/,
        () => inPods(['redis-0'], `redis-cli config set min-replicas-to-write 5; ${writer}`),
        () => inPods(['redis-0'], 'redis-cli config set min-replicas-to-write 1'),
      ],
      [
        'replicas announce dead addresses',
        /NO; .*replicas announce 127\.0\.0\.9:1/,
        () => replicasAnnounce('127.0.0.9', 1),
        () => replicasAnnounce(ownName, 6379),
      ],
      [
        'two Sentinels forget the master',
        /NO; .*needs the votes of 2 Sentinels.*mymaster/,
        () => inPods(replicas, `${sentinel} remove mymaster`),
        () =>
          inPods(
            replicas,
            `${sentinel} monitor mymaster redis-0.redis-nodes.sentinel-hardened.svc.cluster.local 6379 2; ${sentinel} set mymaster auth-pass "$REDISCLI_AUTH"`,
          ),
      ],
    ],
  );

  const nodes = [0, 1, 2, 3, 4, 5].map((at) => `redis-cluster-${at}`);
  // The key b belongs to the first shard.
  let first = '';
  const onFirst = (script: string) => () => inPods([first], script);
  let [replica, address] = ['', ''];
  const others = () => nodes.filter((pod) => pod !== first);
  const ownId = (pod: string) => sh(inPods([pod], 'redis-cli cluster myid'));
  const ipOf = (pod: string) => sh(`kubectl get pod ${pod} -o jsonpath='{.status.podIP}'`);
  describeDefects('cluster-hardened', async () => {
    sh(inPods(nodes, `redis-cli ${serverAcl}`));
    const ownsKey = (pod: string) => sh(inPods([pod], 'redis-cli set b 1')) === 'OK';
    // A new cluster takes writes only once its replicas have synced.
    first = await vi.waitUntil(() => nodes.find(ownsKey), { timeout: 60_000, interval: 500 });
    address = ipOf(first);
    const infoOf = (pod: string) => sh(inPods([pod], 'redis-cli info replication'));
    replica = others().find((pod) => infoOf(pod).includes(`master_host:${address}\r`)) ?? '';
  }, [
    [
      'a script blocks a master',
      /NO; .*is down.*keeps answering BUSY/,
      onFirst('redis-cli eval "while true do end" 0 >/dev/null 2>&1 &'),
      onFirst('redis-cli script kill'),
    ],
    [
      'clients are sent to bare pod names',
      /clients are sent to redis-cluster-\d, but .*no Service is named/,
      () =>
        inPods(
          nodes,
          'redis-cli config set cluster-announce-hostname $(hostname) cluster-preferred-endpoint-type hostname',
        ),
      () =>
        inPods(
          nodes,
          'redis-cli config set cluster-announce-hostname "" cluster-preferred-endpoint-type ip',
        ),
    ],
    [
      'a master is in protected mode',
      /NO; .*with protected-mode and no password/,
      () =>
        [
          inPods(
            [first],
            'redis-cli config set protected-mode yes; redis-cli acl setuser default nopass',
          ),
          inPods(
            [replica],
            `touch /data/go; while [ -e /data/go ]; do redis-cli -h ${address} incr b; sleep 1; done >/dev/null 2>&1 &`,
          ),
        ].join('\n'),
      () =>
        [
          inPods([first], 'redis-cli acl setuser default ">$REDISCLI_AUTH"'),
          inPods([replica], 'rm /data/go'),
        ].join('\n'),
    ],
    [
      'the Cluster has forgotten a running replica',
      /NO; .*needs 2 votes, but only 0 of the other masters list it/,
      () =>
        inPods(
          nodes.filter((pod) => pod !== replica),
          `redis-cli cluster forget ${ownId(replica)}`,
        ),
      // For a minute, gossip spreads the ban and undoes each MEET.
      () =>
        inPods(
          [first],
          `for try in $(seq 30); do
            redis-cli cluster meet ${ipOf(replica)} 6379; sleep 5
            redis-cli cluster nodes | grep '^${ownId(replica)} .* slave ' && break
          done`,
        ),
    ],
    [
      'a write pause is left on',
      /NO; .*writes are paused/,
      onFirst('redis-cli client pause 600000 write; redis-cli set b 2 >/dev/null 2>&1 &'),
      onFirst('redis-cli client unpause'),
    ],
    [
      'a master announces a wrong port',
      /NO; .*sends clients to [\d.]+:6380, but listens at [\d.]+:6379/,
      onFirst('redis-cli config set cluster-announce-port 6380'),
      onFirst('redis-cli config set cluster-announce-port 0'),
    ],
    [
      'slots have no owner',
      /NO; .*no master serves the slots 100-200/,
      () => inPods(nodes, 'redis-cli cluster delslotsrange 100 200'),
      onFirst('redis-cli cluster addslotsrange 100 200'),
    ],
    [
      'a master cannot write its file',
      /NO; .*cannot write to its disk/,
      onFirst('mkdir -p /data/dump.rdb/x; redis-cli config set save "900 1"; redis-cli bgsave'),
      onFirst('rm -r /data/dump.rdb; redis-cli save; redis-cli config set save ""'),
    ],
    [
      'full syncs loop',
      /NO; .*no replica in sync, after \d+ full syncs and \d+ disconnections at client-output-buffer-limit/,
      onFirst(
        `redis-cli config set repl-backlog-size 16kb client-output-buffer-limit 'replica 64kb 0 0'
          touch /data/go; while [ -e /data/go ]; do head -c 400000 /dev/zero | redis-cli -x set b; done >/dev/null 2>&1 &`,
      ),
      onFirst(
        `rm /data/go; redis-cli config set repl-backlog-size 1mb client-output-buffer-limit 'replica 256mb 64mb 60'`,
      ),
    ],
  ]);
});
