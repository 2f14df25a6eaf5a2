import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { headlineOf } from '../../../src/change/opening.ts';
import { openActionStep } from '../../support/action-step.ts';
import { takeRunSlot } from '../../support/machine/run-slot.ts';
import { openWorkspace, startTool } from '../../support/run-tool.ts';
import { root, toolProgram } from '../../support/tool-program.ts';
import { commitAsMain, tutorialArguments, tutorialText } from '../../support/tutorial.ts';

/** Goal: the Action and the command give a pull request the same, right verdict. */

const redis = readFileSync(join(root, 'examples/guide/swap/redis.yaml'), 'utf8');
const shop = `${redis}---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: 'web:1', env: [{name: REDIS_HOST, value: redis}]}]}
`;
const plan = `setup: {manifests: all.yaml, onlyRedis: true}
provider: {name: embedded}
workload: {rate: 60}
faults: {failovers: 1}
`;
const waived = shop.replace(
  '  name: old\n',
  '$&  annotations: {redis-k8s-chaos/lint-ignore: claims-left-behind}\n',
);
const renamed = (text: string) => text.replace('name: old', 'name: new');
const swapped = renamed(waived).replace('name: redis', 'name: cache');
const rolling = `${shop
  .replace('StatefulSet', 'Deployment')
  .replace('  serviceName: redis\n', '')
  .replace(
    / {2}volumeClaimTemplates.*?1Gi/s,
    '      volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]',
  )}---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
`;

type Row = [name: string, base: string, head: string, exitCode: number, says: string];

async function expectSame(...[, base, head, exitCode, says]: Row) {
  using _slot = await takeRunSlot('few');
  await using step = openActionStep({
    main: toolProgram('action'),
    post: toolProgram('post'),
    inputs: { base: 'base', plan: 'plan.yaml', client: 'none' },
  });
  using laptop = openWorkspace();
  for (const dir of [step.dir, join(step.dir, 'base'), laptop.dir]) {
    mkdirSync(join(dir, '.github/workflows'), { recursive: true });
    writeFileSync(join(dir, '.github/workflows/check.yml'), 'plan: plan.yaml\nclient: none\n');
    writeFileSync(join(dir, 'plan.yaml'), plan);
    writeFileSync(join(dir, 'all.yaml'), base);
  }
  commitAsMain(laptop.dir);
  for (const dir of [step.dir, laptop.dir]) writeFileSync(join(dir, 'all.yaml'), head);

  const action = await step.startMain().ended;
  expect(action.exitCode, action.output).toBe(exitCode);
  expect(step.summary()).toMatch(exitCode === 0 ? /^## \S+ Pass/ : /^## ❌ Fail/);
  const args = ['run', 'plan.yaml', '--base', 'main', '--client', 'none', '--json'];
  const command = await startTool(laptop, args).result;
  expect(command.exitCode, command.stderr).toBe(exitCode);
  expect(command.stdout).toContain(says);
  const result = JSON.parse(command.stdout);
  const { verdict, changed, upgradeVerdict } = result;
  expect(step.summary().replaceAll('\\', '')).toContain(headlineOf(result));
  expect(step.outputs()).toMatchObject({
    verdict,
    changed: String(changed),
    'upgrade-verdict': upgradeVerdict,
  });
}

test.each<Row>([
  ['a new tag of the app', shop, shop.replace('web:1', 'web:2'), 0, 'Redis is unchanged'],
  ['a grown claim', shop, shop.replace('1Gi', '2Gi'), 1, 'immutable-field-changed'],
  ['a rename', shop, renamed(shop), 1, 'claims-left-behind'],
  ['a rename under an old waiver', waived, renamed(waived), 1, 'claims-left-behind (REASON)'],
  ['a waived swap that forgets the host', shop, swapped, 1, 'service-removed'],
])('%s', expectSame);

test.each<Row>([
  [
    'a waived swap',
    shop,
    swapped.replace('value: redis', 'value: cache'),
    0,
    'only a fresh install',
  ],
  [
    'a new setting',
    shop,
    shop.replace('--dir', "--hz, '20', $&"),
    0,
    'the upgrade from the base were',
  ],
  [
    'a server that refuses writes',
    shop,
    shop.replace('--dir', '--min-replicas-to-write, "1", $&'),
    1,
    'a fresh install fails',
  ],
  [
    "an annotation beside the base's broken rollout",
    rolling,
    rolling.replace('  name: redis\n', '$&  annotations: {team: shop}\n'),
    0,
    'the base fails these checks too, so they do not block',
  ],
])('%s', { tags: 'nightly' }, expectSame);

test("the manual's parallel jobs for GitLab credit a repair", { tags: 'nightly' }, async () => {
  using _slot = await takeRunSlot('few');
  using workspace = openWorkspace();
  const { dir } = workspace;
  const locked = redis
    .replace('--dir', '--requirepass, walrus-tusk, $&')
    .replace('redis-cli', '$& -a walrus-tusk');
  writeFileSync(join(dir, 'redis-chaos.yaml'), plan);
  writeFileSync(
    join(dir, 'all.yaml'),
    locked.replace('ping | grep -q PONG', 'dbsize | grep -qx 0'),
  );
  commitAsMain(dir);
  writeFileSync(join(dir, 'all.yaml'), locked);
  const user = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
  execFileSync('git', [...user, 'commit', '--all', '--message=Repair'], { cwd: dir });
  const manual = readFileSync(join(root, 'docs/reference/base.md'), 'utf8');
  const [part, decide] = manual.match(/(?<=- redis-k8s-chaos )run .*--part.*/g);
  const tool = (line: string, index = 0) => {
    const variables = { BASE: 'HEAD~', CI_NODE_INDEX: index, CI_NODE_TOTAL: 4 };
    const filled = line.replaceAll('"', '').replaceAll(/\$(\w+)/g, (_, name) => variables[name]);
    return startTool(workspace, filled.split(' ')).result;
  };
  for (const index of [1, 2, 3, 4]) expect((await tool(part, index)).exitCode).toBe(0);
  const { stdout, stderr, exitCode } = await tool(decide);
  expect(stdout, stderr).toContain('it cures a defect of the base');
  expect([exitCode, stderr.includes('): testing ')]).toEqual([0, false]);
  expect(spawnSync('grep', ['-rl', 'walrus-tusk', 'parts'], { cwd: dir }).status).toBe(1);
});

test("the guide's rehearsal of a move keeps every write", async () => {
  using _slot = await takeRunSlot('few');
  using workspace = openWorkspace();
  const dir = join(workspace.dir, 'swap');
  cpSync(join(root, 'examples/guide/swap'), dir, { recursive: true });
  const copies = tutorialText('replace-a-chart', 'sh').match(/^cp .*/gm) ?? [];
  execFileSync('sh', ['-ec', copies.join('\n')], { cwd: dir });
  const tool = (command: string, ...more: string[]) =>
    startTool({ ...workspace, dir }, [
      ...tutorialArguments('replace-a-chart', `redis-k8s-chaos ${command}`),
      ...more,
    ]).result;
  expect((await tool('lint')).exitCode).toBe(0);
  const { stdout, stderr } = await tool('run', '--rate', '60', '--json');
  const result = JSON.parse(stdout);
  expect(result, stderr).toMatchObject({ blocks: false, upgradeVerdict: 'pass' });
  expect(result.runs[1].report.operations.lost).toBe(0);
});
