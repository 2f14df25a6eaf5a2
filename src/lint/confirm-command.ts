import { defaultFault, upgradeFault } from '../model/fault.ts';
import { canonicalJson } from '../model/json-value.ts';
import { shellWord } from '../model/text/shell-word.ts';
import { faultFields } from '../plan/fault-fields.ts';
import { planField, planFieldIds } from '../plan/fields.ts';
import { flagWords } from '../plan/format.ts';
import type { PlanFieldId, PlanValues } from '../plan/plan-values.ts';
import { providerFields } from '../plan/provider-fields.ts';
import { sourceFieldIds } from '../plan/source-fields.ts';

/** What was linted. */
export interface LintInput {
  readonly planPath: string | null;
  readonly ofPlan: PlanValues;
  readonly ofFlags: PlanValues;
  /** The chart's assignments in force, with their secrets hidden. */
  readonly shown: Pick<PlanValues, 'set' | 'setString' | 'toSet'>;
}

const standardInput = /^(-|\/dev\/stdin)$/m;

/**
 * The command that runs the linted set-up with a rule's flags. A flag cannot unset a setting of the
 * plan file, so where one is in the way, the others are given as flags. Where that is impossible
 * too, a comment says what to do first.
 */
export function confirmCommand(input: LintInput, ruleFlags: string): string {
  const { planPath, ofPlan, ofFlags } = input;
  const given = { ...ofPlan, ...ofFlags };
  const ruleWords = ruleFlags.split(' ');
  const inTheWay = planFieldIds.filter((id) => contradicts(ofPlan, id, ruleWords));
  const ownIds = [
    ...sourceFieldIds,
    ...planFieldIds.filter((id) => isOfUpgrade(id, ruleWords)),
  ].filter((id) => ofFlags[id] !== undefined && !ruleWords.includes(`--${planField(id).flag}`));
  const planIds = planFieldIds.filter(
    (id) =>
      id !== 'apiVersion' &&
      ofPlan[id] !== undefined &&
      !inTheWay.includes(id) &&
      !ownIds.includes(id) &&
      !ruleWords.includes(`--${planField(id).flag}`),
  );
  const shown = (id: PlanFieldId) =>
    id === 'set' || id === 'setString' || id === 'toSet' ? (input.shown[id] ?? []) : given[id];
  const isHidden = (id: PlanFieldId) => canonicalJson(shown(id)) !== canonicalJson(given[id]);
  const wordsOf = (id: PlanFieldId) => flagWords(id, shown(id));

  const isPipedPlan = standardInput.test(planPath ?? '');
  const spellsOut =
    (inTheWay.length > 0 || isPipedPlan) && planIds.every((id) => !isHidden(id) && wordsOf(id));
  const words = [
    ...(spellsOut ? planIds.flatMap((id) => wordsOf(id) ?? []) : [planPath ?? []].flat()),
    ...ownIds.flatMap((id) => wordsOf(id) ?? []),
  ];
  const settings = inTheWay.map((id) => planField(id).path).join(', ');
  const first = [
    !spellsOut && settings !== '' && `after removing ${settings} from the plan`,
    ownIds.some(isHidden) && 'after putting the hidden values back',
    ((isPipedPlan && !spellsOut) || standardInput.test(given.manifests ?? '')) &&
      'with the same standard input',
  ].filter(Boolean);
  const verb = ruleWords.includes('--only') ? 'suite' : 'run';
  const command = `${['redis-k8s-chaos', verb, ...words].map(shellWord).join(' ')} ${ruleFlags}`;
  return first.length === 0 ? command : `${command} # ${first.join(', ')}`;
}

/** Plan fields that suit any fault, or that the rule's flags replace. */
const suitsAnyFault: readonly PlanFieldId[] = [
  'attempts',
  'claims',
  'crash',
  'failovers',
  'jitterMs',
  'keepGoing',
];

/** Whether the setting names the next release for a rule that an upgrade confirms. */
function isOfUpgrade(id: PlanFieldId, ruleWords: readonly string[]): boolean {
  return ruleWords.includes(upgradeFault) && (planField(id).flag?.startsWith('to-') ?? false);
}

function contradicts(plan: PlanValues, id: PlanFieldId, ruleWords: readonly string[]): boolean {
  if (plan[id] === undefined || plan[id] === false) return false;
  if (id === 'fault') return !ruleWords.includes('--fault') && plan.fault !== defaultFault;
  if (isOfUpgrade(id, ruleWords)) return false;
  if (id === 'hold') return plan.hold === 'none';
  if (id in faultFields) return !suitsAnyFault.includes(id);
  if (id === 'mustFail') return true;
  if (!(id in providerFields) || id === 'namespace') return false;
  const hasOwnNodes = plan.provider === 'kubeconfig' || plan.reuseCluster !== undefined;
  if (ruleWords.includes('--nodes')) return hasOwnNodes || id === 'zones';
  return ruleWords.includes('--provider') && id !== 'provider' && plan.provider !== 'kubeconfig';
}
