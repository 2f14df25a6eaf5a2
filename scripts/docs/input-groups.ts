import { actionInputs } from '../../src/action/input-table.ts';
import { planField } from '../../src/plan/fields.ts';

type Input = (typeof actionInputs)[number];

const common =
  'plan manifests chart values only-redis confine crash base suite fault provider outage-budget loss fail-on'.split(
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

const commonGroup = {
  title: 'Common inputs',
  inputs: common.flatMap((name) => actionInputs.filter((one) => one.name === name)),
};

/** The manual leaves the other inputs to the table of `run`'s flags. */
export const inputGroupsOfManual = [
  commonGroup,
  {
    title: "The Action's other inputs",
    inputs: actionInputs.filter(({ name, plan }) => plan === null && !common.includes(name)),
  },
];

/** The inputs as action.yml lists them. */
export const inputGroups = [
  commonGroup,
  ...[...new Set(Object.values(titles)), last].map((title) => ({
    title,
    inputs: actionInputs.filter((one) => !common.includes(one.name) && titleOf(one) === title),
  })),
];
