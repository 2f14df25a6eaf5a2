import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { readWorkflows } from '../../../src/change/compare/workflow.ts';
import { workflowText } from '../../../src/init/workflow-file.ts';
import { openWorkspace } from '../../support/run-tool.ts';

const check = '.github/workflows/check.yml';
const files = {
  [check]: `name: check
on: [pull_request]
env: {TAG: one}
jobs:
  build: {steps: [{run: make image}]}
  docs: {steps: [{run: make docs}]}
  chaos:
    needs: build
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/prepare
      - {uses: org/redis-k8s-chaos@v1, with: {base: HEAD^1, rate: 60}}
      - {uses: actions/upload-artifact@v6, with: {path: report}}
`,
  '.github/actions/prepare/action.yml': 'runs: {steps: [{run: make values}]}\n',
  '.github/workflows/nightly.yml':
    'jobs: {suite: {steps: [{uses: org/redis-k8s-chaos@v1, with: {budget: 1h}}]}}\n',
};

// biome-ignore format: one case in each line
test.each([
  ['a later step', 'path: report', 'path: out', false],
  ['the release of an action', /@v\d/g, '@v9', false],
  ['the timeout and the events', /40|pull_request/g, '7', false],
  ['another job', 'make docs', 'make site', false],
  ['the nightly', '1h', '2h', false],
  ['an input', 'rate: 60', 'rate: 90', true],
  ['a variable', 'TAG: one', 'TAG: two', true],
  ['an earlier step', 'actions/checkout@v5', 'other/checkout@v5', true],
  ['a job that it needs', 'make image', 'make other', true],
  ['a local action', 'make values', 'make other', true],
])("a change of %s reaches the check's step, or not", async (_, from, to, reaches) => {
  for (const running of [`org/shop/${check}@main`, '']) {
    vi.stubEnv('GITHUB_WORKFLOW_REF', running);
    const read = async (edit) => {
      using workspace = openWorkspace('unused');
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(join(workspace.dir, name)), { recursive: true });
        writeFileSync(join(workspace.dir, name), edit(text));
      }
      return JSON.stringify([...(await readWorkflows(workspace.dir, running !== '')).reaching]);
    };
    expect((await read((text) => text)) !== (await read((text) => text.replace(from, to)))).toBe(reaches);
  }
});

test.each([
  [1, {}],
  [2, {}],
  [1, { needsSubmodules: true, needsHelmfile: true }],
])(
  'a check of %i plans with %j that is spread over jobs is the same check',
  async (count, more) => {
    const plans = ['a', 'b']
      .slice(0, count)
      .map((name) => ({ name, path: `${name}.yaml`, ...more }));
    const read = async (text) => {
      using workspace = openWorkspace('unused');
      mkdirSync(dirname(join(workspace.dir, check)), { recursive: true });
      writeFileSync(join(workspace.dir, check), text);
      return (await readWorkflows(workspace.dir, true)).reaching.get(check);
    };
    const [spread, single] = [false, true].map((one) =>
      workflowText('org/redis-k8s-chaos@v1', plans, one),
    );
    expect(await read(spread)).toBe(await read(single));
    const inOneJob = spread.replace(/( +)part: .*part.count.*/, '$&\n$1rate: 90');
    expect(await read(inOneJob)).not.toBe(await read(single));
    expect(await read(single.replace('a.yaml', 'c.yaml'))).not.toBe(await read(single));
  },
);
