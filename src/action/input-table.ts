import { inputName, planField, planFieldIds } from '../plan/fields.ts';
import type { PlanFieldId } from '../plan/plan-values.ts';

/** One input of the Action. action.yml and its documentation are generated from these. */
interface ActionInput {
  readonly name: string;
  readonly description: string;
  /** The default as people read it; null when there is none. */
  readonly defaultText: string | null;
  /**
   * The default that action.yml declares. Only the Action's own inputs have one: with a declared
   * default, a plan setting would look as if the workflow had set it, and would override the plan
   * file.
   */
  readonly declaredDefault: string | null;
  /** The plan field behind this input; null for the Action's own inputs. */
  readonly plan: PlanFieldId | null;
}

/** The CLI prefers the embedded provider where it can run; the Action uses kind. */
export const defaultProvider = 'kind';

const own = (
  name: string,
  description: string,
  declaredDefault: string | null = null,
): ActionInput => ({
  name,
  description,
  defaultText: declaredDefault,
  declaredDefault,
  plan: null,
});

const planInputs: readonly ActionInput[] = planFieldIds.flatMap((id) => {
  const { description, defaultText, codec } = planField(id);
  const choices = codec.names ? `: ${codec.names.join(', ')}` : '';
  const name = inputName(id);
  if (name === null) return [];
  return {
    name,
    description: `${description.replace(' (repeatable)', ', one a line')}${choices}`,
    defaultText: id === 'provider' ? defaultProvider : (defaultText?.replace('--', '') ?? null),
    declaredDefault: null,
    plan: id,
  };
});

/** Every input, in the order of action.yml. */
export const actionInputs: readonly ActionInput[] = [
  own('plan', 'plan file; the inputs below override it'),
  ...planInputs,
  own(
    'base',
    'folder with a checkout of the base branch: pass without a run if Redis is unchanged; otherwise lint, run, and upgrade from the base',
  ),
  own(
    'baseline',
    'report folder, or a folder of several, to compare this run with; the step fails if it got worse',
  ),
  own(
    'fail-on',
    'with warning, the step also fails when the report has warnings; with error, when lint finds an error: failure, error, warning',
    'failure',
  ),
  own(
    'verify-fix',
    'if the run fails and writes fix.patch, run again on a patched copy and report whether the fix works',
    'false',
  ),
  own('suite', 'run the standard faults, each on a new deployment, and report one table', 'false'),
  own('budget', 'with suite, run only the most telling faults that fit into this time'),
  own(
    'jobs',
    'with suite, run this many rows side by side; by default, what the machine carries on embedded, and otherwise 1',
  ),
  own('only', 'with suite, run only these rows (a list)'),
  own('part', 'with suite, run one of N shares of the rows, as I/N; `merge` joins them'),
  own('lint', 'only lint the manifests or the chart, and deploy nothing', 'false'),
  own('sarif', 'with lint, the file to write the findings to, as SARIF 2.1.0'),
  own(
    'trend',
    'only show the trend of the reports in these folders, one a line, and deploy nothing',
  ),
  own('fail-on-inconclusive', 'fail the step when there was not enough evidence', 'true'),
];
