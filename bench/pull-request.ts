/**
 * `npm run bench -- pull-request`: the wall time of the Action's step for a change that touches neither
 * Redis nor a route, relative to a release. The two take turns. Exits with 1 above the limit.
 */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { openActionStep } from '../test/support/action-step.ts';
import { ownCli } from './beside-release.ts';
import { unpackRelease } from './release.ts';

const released = '107f281d';
const maxRatio = 1.1;
const rounds = 15;

/** @throws Error unless the step passed without a run */
async function secondsOf(cli: string): Promise<number> {
  await using step = openActionStep({
    main: join(dirname(cli), 'action.cjs'),
    post: join(dirname(cli), 'post.cjs'),
    inputs: { plan: 'plan.yaml', base: 'base' },
  });
  for (const side of [step.dir, join(step.dir, 'base')]) {
    cpSync(join(import.meta.dirname, '../examples/guide/shop'), side, { recursive: true });
    mkdirSync(join(side, '.github/workflows'), { recursive: true });
    writeFileSync(join(side, '.github/workflows/redis-chaos.yml'), 'plan: plan.yaml\n');
    writeFileSync(join(side, 'plan.yaml'), 'setup: {manifests: deploy, onlyRedis: true}\n');
  }
  const app = join(step.dir, 'deploy/web.yaml');
  writeFileSync(app, readFileSync(app, 'utf8').replace(/image: \S+/, '$&-next'));
  const startMs = performance.now();
  const { exitCode, output } = await step.startMain().ended;
  if (exitCode !== 0 || step.outputs().changed !== 'false')
    throw new Error(`${cli}: unexpected result:\n${output.slice(-4000)}`);
  return (performance.now() - startMs) / 1000;
}

using release = unpackRelease(released);
const seconds: [number[], number[]] = [[], []];
for (let round = 0; round < rounds; round++) {
  seconds[0].push(await secondsOf(ownCli));
  seconds[1].push(await secondsOf(release.cli));
}
const [own = 0, old = 0] = seconds.map((all) => all.toSorted((a, b) => a - b)[rounds >> 1]);
console.log(
  `${own.toFixed(2)} s, ${released} ${old.toFixed(2)} s: ${(own / old).toFixed(2)} times as long`,
);
process.exitCode = own / old > maxRatio ? 1 : 0;
