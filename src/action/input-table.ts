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

/** By input, where the flag's description leans on its neighbours in the help or on a shell. */
const rewordings: Readonly<Record<string, string>> = {
  manifests: 'the manifests to test: a file, a folder, a glob or a kustomization (repeatable)',
  values: 'a values file for the chart (repeatable)',
  'outage-budget': 'longest time without an acknowledged write that still passes',
  fault: 'the fault to inject under load, in place of the default deletions and crash',
  loss: 'which acknowledged writes may be lost (window: those that Redis may lose by design in the fault; strict: none; any: all, as in a cache)',
  images: 'replace an image of the manifests, on the left, with another (repeatable)',
  form: 'who joins the servers into a Redis Cluster (tool: this Action; self: your manifests)',
  'sentinel-auth':
    "where the Sentinels' password is, if it differs from the servers': env:VARIABLE or secret:NAME/KEY",
  tls: "connect with TLS, and take the servers' CA from secret:NAME/KEY, from file:PATH or, with auto, from a Secret that they mount",
  'evict-after': 'embedded: how long a lost node is NotReady before its pods are deleted',
  'pod-patch':
    'YAML file to merge into the pods that this Action adds: resources, tolerations, pull secrets, labels, annotations',
  away: 'how much longer a deleted master is kept down once its replica is promoted',
  grace: 'grace period of a deleted pod, in seconds; 0 forces the delete',
  'data-churn': 'keys of the test data to rewrite per second during the run, about 1 KiB each',
  service: 'the Service of your own app, which takes the load in place of the built-in app',
  seed: 'seed of the random choices, such as targets and waits; give that of an earlier run to repeat it',
  compress: 'store the history of requests with gzip, as history.ndjson.gz',
};

/** An input has no placeholder, so its description shows the form of the value. */
function formText(placeholder: string | null): string {
  if (placeholder === 'DURATION') return ', as a duration such as 30s';
  return /[=/]|CIDR|URL/.test(placeholder ?? '') ? `, as ${placeholder}` : '';
}

const planInputs: readonly ActionInput[] = planFieldIds.flatMap((id) => {
  const { description, defaultText, codec, placeholder } = planField(id);
  const choices = codec.names ? `: ${codec.names.join(', ')}` : '';
  const name = inputName(id);
  if (name === null) return [];
  const text = (rewordings[name] ?? description)
    .replace(/^(embedded|kubeconfig):/, 'with the provider $1:')
    .replaceAll(/--(?=[a-z])/g, 'the input ')
    .replace(' (repeatable)', '; one per line')
    .replace(/(?=;|$)/, formText(placeholder));
  return {
    name,
    description: `${text}${choices}`,
    defaultText: id === 'provider' ? defaultProvider : (defaultText?.replace('--', '') ?? null),
    declaredDefault: null,
    plan: id,
  };
});

export const actionInputs: readonly ActionInput[] = [
  own(
    'plan',
    "file with the settings of the run; other inputs override it. A step that names no set-up takes the repository's only plan, such as the .github/redis-chaos.yaml that init writes",
  ),
  ...planInputs,
  own(
    'base',
    'HEAD^1 for the base of a pull request, or a folder with a checkout of the base branch: pass without a run if Redis is unchanged; otherwise lint, run, and upgrade from the base',
  ),
  own(
    'find-base',
    'only set the output base-commit, for a checkout of the base that needs submodules or LFS files',
  ),
  own(
    'baseline',
    'report folder, or a folder of several, to compare this run with; the step fails if it got worse',
  ),
  {
    ...own(
      'fail-on',
      'what fails the step: failure (a failed check), error (also an error that lint finds, with base only a new one; needs the input lint or base) or warning (also a warning of a run or of lint, or an untested part of a change)',
    ),
    defaultText: 'error with lint, otherwise failure',
  },
  own(
    'verify-fix',
    'if the run fails and writes fix.patch, run again on a patched copy and report whether the fix works',
    'false',
  ),
  own('suite', 'run the standard faults, each on a new deployment, and report one table', 'false'),
  own(
    'budget',
    'with suite, run only the most telling faults that fit into this time, such as 10m',
  ),
  own(
    'jobs',
    'with suite or base, make this many runs side by side; by default, as many as the runner carries',
  ),
  own('only', 'with suite, run only these rows of its table, such as held-delete,partition'),
  own(
    'part',
    'one of N shares, as I/N: with suite of the faults, whose reports the command `merge` joins; with base of the wanted runs, for a later job',
  ),
  own('parts', "with base, a folder of earlier jobs' reports, whose runs this step takes over"),
  own(
    'count-parts',
    'with base, only set the outputs parts and base-commit, for a matrix that makes the wanted runs',
  ),
  own('lint', 'only lint the manifests or the chart, and deploy nothing', 'false'),
  own('sarif', 'with lint, the file to write the findings to, as SARIF 2.1.0'),
  own(
    'trend',
    'only show the trend of the reports in these folders, one per line, and deploy nothing',
  ),
  own(
    'history-token',
    'with trend, a token with actions: read; the step adds the suites in those folders to the artifact redis-chaos-history of earlier nights, and shows the trend of all',
  ),
  own(
    'fail-on-inconclusive',
    'fail the step when there was not enough evidence for a verdict',
    'true',
  ),
];
