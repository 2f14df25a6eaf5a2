import * as core from '@actions/core';
import { UsageError } from '../model/errors.ts';
import { parseJobs, parseSelection, type SuiteSelection } from '../model/suite.ts';
import { type Part, parsePart, parseSpread, type Spread } from '../model/suite-part.ts';
import { defaultFailOn, type FailOn, parseFailOn } from '../model/verdict/warning.ts';
import { parseBoolean } from '../plan/boolean.ts';
import { type PlanOption, type PlanSource, readPlanOptions } from '../plan/plan-source.ts';
import { appliesToSuite } from '../plan/suite-fields.ts';
import { actionInputs } from './input-table.ts';

/** The inputs of the Action, parsed. */
export interface ActionInputs {
  readonly planPath: string | null;
  /** A checkout of the branch that a pull request is to be merged into, or `HEAD^1`. */
  readonly base: string | null;
  readonly findBase: boolean;
  /** With a base: how many runs may go side by side. */
  readonly jobs?: number | null;
  readonly spread?: Spread | null;
  /** A report folder, or a folder of several, to compare this run with. */
  readonly baseline: string | null;
  readonly source: PlanSource;
  readonly failOn: FailOn;
  readonly failOnInconclusive: boolean;
  readonly verifyFix: boolean;
  /** Lint alone, without a run. */
  readonly lint: boolean;
  readonly sarif: string | null;
  /** The folders whose trend to show, without a run; null for anything else. */
  readonly trend: readonly string[] | null;
  /** Null for a single run. */
  readonly suite: (SuiteSelection & { readonly part?: Part }) | null;
}

/**
 * Reads every input; a blank one counts as not given. Only inputs that action.yml declares are
 * read, because a job's environment may hold any INPUT_NAME (from a composite action under act, or
 * from another action). The runner itself warns about inputs that are not declared.
 * @throws UsageError naming the input, what was expected and what was given
 */
export function readInputs(): ActionInputs {
  const given = (name: string) => core.getInput(name) || null;
  const options = actionInputs.flatMap(({ name, plan }): PlanOption[] => {
    const text = given(name);
    return plan !== null && text !== null
      ? [{ id: plan, label: `input ${name}`, texts: [text] }]
      : [];
  });
  const lint = switchInput('lint', given('lint'), false);
  if (!lint && given('sarif') !== null) throw new UsageError('input sarif needs lint: true');
  const isSuite = switchInput('suite', given('suite'), false);
  if (lint && isSuite) throw new UsageError('input lint deploys nothing; give suite its own step');
  const verifyFix = switchInput('verify-fix', given('verify-fix'), false);
  if (verifyFix && (lint || isSuite))
    throw new UsageError('input verify-fix: it is for a single run, not for lint or a suite');
  if (given('base') !== null && (lint || isSuite))
    throw new UsageError('input base: it is for a single run, not for lint or a suite');
  const trend = core.getMultilineInput('trend').filter((line) => line !== '');
  const ignored =
    options.find(({ id }) => id !== 'reportDir')?.label.replace('input ', '') ??
    ['plan', 'base', 'baseline'].find(given) ??
    (lint ? 'lint' : isSuite ? 'suite' : verifyFix ? 'verify-fix' : null);
  if (trend.length > 0 && ignored !== null) {
    throw new UsageError(`input ${ignored}: trend only reads reports; give the run its own step`);
  }
  if (trend.length === 0 && given('history-token') !== null)
    throw new UsageError('input history-token: it needs trend; give no token to a run');
  const findBase = switchInput('find-base', given('find-base'), false);
  if (findBase && (ignored !== null || trend.length > 0))
    throw new UsageError(`input ${ignored ?? 'trend'}: give find-base its own step`);
  const counts = switchInput('count-parts', given('count-parts'), false);
  if (given('base') === null && (counts || given('parts') !== null))
    throw new UsageError(`input ${counts ? 'count-parts' : 'parts'}: it needs base`);
  return {
    findBase,
    trend: trend.length > 0 ? trend : null,
    verifyFix,
    suite: suiteInputs(isSuite, given, options),
    lint,
    sarif: given('sarif'),
    planPath: given('plan'),
    base: given('base'),
    ...(given('base') && {
      jobs: parseJobs('input ', given('jobs')),
      spread: parseSpread('input ', { part: given('part'), folder: given('parts'), counts }),
    }),
    baseline: given('baseline'),
    source: readPlanOptions(options),
    failOn: parseFailOn(
      'input fail-on',
      given('fail-on') ?? defaultFailOn(lint),
      lint || given('base') !== null,
    ),
    failOnInconclusive: switchInput('fail-on-inconclusive', given('fail-on-inconclusive'), true),
  };
}

/**
 * The rows that the inputs ask for; null without a suite.
 * @throws UsageError for an input that would be ignored
 */
function suiteInputs(
  isSuite: boolean,
  given: (name: string) => string | null,
  options: readonly PlanOption[],
): ActionInputs['suite'] {
  const [only, budget, part] = [given('only'), given('budget'), given('part')];
  if (!isSuite) {
    const stray = ['only', 'budget', ...(given('base') ? [] : ['part', 'jobs'])].find(given);
    if (stray === undefined) return null;
    throw new UsageError(`input ${stray}: it needs suite: true`);
  }
  const ignored =
    options.find(({ id }) => !appliesToSuite(id))?.label ??
    (given('baseline') === null ? null : 'input baseline');
  if (ignored !== null) throw new UsageError(`${ignored}: it is for a single run, not a suite`);
  return {
    ...parseSelection('input ', { only, budget, jobs: given('jobs') }),
    ...(part !== null && { part: parsePart('input ', part) }),
  };
}

/** An input as the workflow gave it. */
export function inputLines(name: string): readonly string[] {
  return core.getMultilineInput(name);
}

function switchInput(name: string, text: string | null, absent: boolean): boolean {
  if (text === null) return absent;
  const value = parseBoolean(text);
  if (value !== undefined) return value;
  throw new UsageError(`input ${name}: expected true or false, got ${JSON.stringify(text)}`);
}
