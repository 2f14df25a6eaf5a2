import { actionInputs } from '../../src/action/input-table.ts';
import { planField } from '../../src/plan/fields.ts';

type Input = (typeof actionInputs)[number];

const common =
  'plan manifests chart values only-redis base suite fault provider outage-budget loss fail-on'.split(
    ' ',
  );
const ofSuite = ['budget', 'jobs', 'only', 'part'];
const last = 'Reports, lint and the result of the step';

/** By the section of the plan file. */
const titles: Readonly<Record<string, string>> = {
  setup: 'The Redis to test',
  provider: 'Where it runs',
  faults: 'Faults',
  suite: 'The suite',
  workload: 'The load and your app',
  probes: 'The load and your app',
  assert: 'What passes',
};

function titleOf({ name, plan }: Input): string {
  const [section = ''] = plan === null ? [] : planField(plan).path.split('.');
  return titles[ofSuite.includes(name) ? 'suite' : section] ?? last;
}

/** The inputs as action.yml and the reference list them. */
export const inputGroups = [
  {
    title: 'Common inputs',
    inputs: common.flatMap((name) => actionInputs.filter((one) => one.name === name)),
  },
  ...[...new Set(Object.values(titles)), last].map((title) => ({
    title,
    inputs: actionInputs.filter((one) => !common.includes(one.name) && titleOf(one) === title),
  })),
];
