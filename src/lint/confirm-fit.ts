/** Fits a rule's flags to the set-up, so that `run` accepts the command that confirms a finding. */
import { defaultFault } from '../model/fault.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Plan } from '../model/plan.ts';
import { planField, planFieldIds } from '../plan/fields.ts';
import type { PlanValues } from '../plan/plan-values.ts';
import { withPartLabel } from '../source/parts/part.ts';
import { serversIn } from '../source/parts/redis-service.ts';
import { serverWorkloads } from '../source/parts/workloads.ts';
import { nodesNeeded } from '../source/scheduling/unschedulable.ts';
import { faultObstacle, nodesToLoseOne } from '../source/target/fault-fit.ts';
import { confirmCommand, type LintInput } from './confirm-command.ts';

/**
 * @param plan has only the settings that name the source
 * @returns for a rule's flags the command, or a shell comment that says why there is none
 */
export function confirmWriter(
  input: LintInput,
  plan: Plan,
  declared: readonly KubeObject[],
): (ruleFlags: string) => string {
  const { ofPlan } = input;
  const { partIn } = serverWorkloads(declared, plan.setup.selector);
  const objects = declared.flatMap((object) => {
    const part = partIn(object);
    return part === null ? object : withPartLabel([object], part);
  });
  const facts = { provider: 'kind', objects, servers: serversIn(objects) } as const;
  const { nodes: fewest = 1, zones } = nodesNeeded(declared) ?? {};
  const fewestToLoseOne = Math.max(fewest, nodesToLoseOne(facts));
  const planHasNodes =
    ofPlan.provider === 'kubeconfig' ||
    (ofPlan.nodes ?? ofPlan.zones ?? ofPlan.reuseCluster) !== undefined;
  const nodeFlags = (nodes: number) => `--nodes ${nodes}${zones ? ` --zones ${zones}` : ''}`;
  const withNodes = (flags: string): string => {
    const { nodes, provider } = valuesOf(flags);
    if (nodes)
      return flags.replace(`--nodes ${nodes}`, nodeFlags(Math.max(nodes, fewestToLoseOne)));
    // A rule that names a provider drops the plan's nodes.
    const hasNodes = provider === undefined ? planHasNodes : provider === 'kubeconfig';
    return hasNodes || fewest === 1 ? flags : `${nodeFlags(fewest)} ${flags}`;
  };
  const commandFor = (ruleFlags: string): string => {
    const flags = withNodes(ruleFlags);
    const { fault = defaultFault, hold = 'auto', awayMs = null, nodes, ...own } = valuesOf(flags);
    // --nodes takes the run off the user's cluster.
    const isUsers = nodes === undefined && (own.provider ?? ofPlan.provider) === 'kubeconfig';
    const obstacle = faultObstacle(
      {
        ...plan,
        provider: { ...plan.provider, nodes: nodes ?? 1 },
        faults: { ...plan.faults, name: fault, hold, awayMs, steps: [] },
      },
      isUsers ? { ...facts, provider: 'kubeconfig' } : facts,
    );
    return obstacle === null
      ? confirmCommand(input, flags)
      : `# no run of this set-up can confirm it: ${obstacle.replaceAll(/\s+/g, ' ')}`;
  };
  // Each command takes a look at all objects, and many findings have the same flags.
  const commands = new Map<string, string>();
  return (flags) => {
    const command = commands.get(flags) ?? commandFor(flags);
    commands.set(flags, command);
    return command;
  };
}

/** Each flag of a rule has one word as its value. */
function valuesOf(flags: string): PlanValues {
  const words = flags.split(' ');
  return Object.fromEntries(
    planFieldIds.flatMap((id) => {
      const { flag, codec } = planField(id);
      const at = words.indexOf(`--${flag}`);
      return at < 0 ? [] : [[id, codec.fromText(words[at + 1] ?? '')]];
    }),
  );
}
