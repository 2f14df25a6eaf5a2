/**
 * `npm run measure -- groups [--minutes N] [--seed N] [--keep DIR] [--cli FILE]` runs random groups of
 * two or three faults on the shipped Sentinels and cluster, to find what the suite's rows miss.
 */
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ownCli, timedRun } from '../../bench/beside-release.ts';
import { triggers } from '../../src/model/schema/names.ts';
import { seededRandom } from '../../src/platform/random.ts';

const hits: readonly [object, ...object[]] = [
  { fault: 'master-delete' },
  { fault: 'master-delete', hold: 'none' },
  { fault: 'replica-delete' },
  { fault: 'replica-delete', hold: 'none' },
  { fault: 'process-kill' },
  { fault: 'process-kill', target: 'any-replica' },
  { fault: 'process-pause' },
  { fault: 'partition' },
  { fault: 'partition', target: 'any-replica' },
];

/** @returns 1 if a group did not pass. Its plan and report stay in the `--keep` folder. */
export async function measureGroups(args: string[]): Promise<number> {
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const options = {
    minutes: text('60'),
    seed: text('1'),
    keep: text('report/groups'),
    cli: text(ownCli),
  };
  const { values } = parseArgs({ args, options });
  const endMs = Date.now() + Number(values.minutes) * 60_000;
  const counts: Record<string, number> = {};
  mkdirSync(values.keep, { recursive: true });
  for (let seed = Number(values.seed); Date.now() < endMs; seed++) {
    const random = seededRandom(seed);
    const topology = random.pick(['sentinel', 'sentinel', 'cluster']);
    const steps = Array.from({ length: random.pick([2, 3]) }, (_, at) => ({
      ...random.pick(hits),
      ...(at > 0 && { when: random.pick(triggers) }),
    }));
    const plan = resolve(values.keep, `${seed}.yaml`);
    const faults = { claims: ['one-pod', 'majority'], steps };
    writeFileSync(plan, JSON.stringify({ setup: { topology }, faults }));
    using run = await timedRun(resolve(values.cli), [
      plan,
      ...`--seed ${seed} --rate 30 --client none`.split(' '),
    ]);
    const outcome = run.outcome === 'exit 64' ? 'refused' : run.outcome;
    counts[outcome] = (counts[outcome] ?? 0) + 1;
    console.log(`${seed} ${outcome} ${topology} ${JSON.stringify(steps)} ${run.reasons[0] ?? ''}`);
    if (['pass', 'refused'].includes(outcome)) rmSync(plan);
    else if (!outcome.startsWith('exit'))
      cpSync(run.reportDir, join(values.keep, `${seed}`), { recursive: true });
  }
  console.log(counts);
  const { pass, refused: _, ...others } = counts;
  return pass && Object.keys(others).length === 0 ? 0 : 1;
}
