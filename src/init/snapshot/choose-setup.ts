/** Which objects of the input are the chosen Redis, and which of those its operator makes. Pure. */

import { objectName } from '../../kube/manifest-source.ts';
import { groupOf } from '../../kube/object-facts.ts';
import { imagesOf } from '../../kube/pod-template.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { SetupStep } from '../../model/plan.ts';
import { shellWord } from '../../model/text/shell-word.ts';
import { separateSetups } from '../../source/parts/declared-setups.ts';
import { operatorsIn, serverWorkloads } from '../../source/parts/workloads.ts';
import { isRedisResource, selectRedis } from '../../source/select/select-redis.ts';
import { redisWord } from '../../source/server/signs.ts';
import { refuseUnsupported } from '../../source/server/unsupported.ts';
import { declaredObjects, ownersOf } from './declared-objects.ts';

export interface SetupChoice {
  readonly selector: string | null;
  readonly namespace: string | null;
}

interface ChosenSetup {
  readonly kept: readonly KubeObject[];
  /** What the operator of a kept resource makes again in a run. Routes lead through these. */
  readonly made: readonly KubeObject[];
  readonly leftOut: readonly KubeObject[];
}

/** A run evicts pods for some faults, and then needs all pods that a budget counts. */
export function selectSetup(objects: readonly KubeObject[], choice: SetupChoice) {
  return selectRedis(objects, { ...choice, evicts: true });
}

/** @throws UsageError for input without a server, or with servers in several namespaces */
export function chooseSetup(input: readonly KubeObject[], choice: SetupChoice): ChosenSetup {
  const originals = declaredObjects(input);
  const declared = [...originals.keys()];
  // An API group stands for its operator, whose resources may own each other.
  const groups = new Set(input.filter(isRedisResource).map(groupOf));
  const resourcesOf = (object: KubeObject): readonly KubeObject[] =>
    ownersOf(originals.get(object) ?? object).filter(
      (owner) => isRedisResource(owner) || groups.has(groupOf(owner)),
    );
  const isMade = (object: KubeObject): boolean => resourcesOf(object).length > 0;
  const running = selectSetup(declared, choice).kept;
  const owners = running.filter(isWorkload).flatMap(resourcesOf).map(objectName);
  const isNamed = declared.some((one) => isRedisResource(one) && owners.includes(objectName(one)));
  // A selector matches pods, so it chooses a resource through the workloads that the resource owns.
  const isOther = (one: KubeObject): boolean =>
    choice.selector !== null && isNamed && !owners.includes(objectName(one));
  const { kept, leftOut } = selectSetup(
    declared.filter((one) =>
      isWorkload(one) || one.kind === 'Service'
        ? !isMade(one)
        : !(isRedisResource(one) && isOther(one)),
    ),
    choice,
  );
  const homes = new Set(
    serversIn(kept, choice).flatMap(({ metadata }) => metadata.namespace ?? []),
  );
  const isElsewhere = choice.namespace !== null && homes.size > 0 && !homes.has(choice.namespace);
  if (kept.length === 0 || isElsewhere) {
    refuseUnsupported(input);
    const owned = isElsewhere ? undefined : serversIn(running, choice).find(isMade);
    throw noServer(owned, owned && resourcesOf(owned)[0], choice);
  }
  if (homes.size > 1) throw severalSetups([...homes].flatMap((home) => flagsIn(running, home)));
  const made = running.filter((one) => !kept.includes(one) && isMade(one));
  return {
    kept: withoutOperator(kept),
    made,
    leftOut: leftOut.filter((one) => !made.includes(one)),
  };
}

function serversIn(objects: readonly KubeObject[], { selector }: SetupChoice): KubeObject[] {
  return [...serverWorkloads(objects, selector).redis, ...objects.filter(isRedisResource)];
}

function flagsIn(objects: readonly KubeObject[], namespace: string): readonly string[] {
  const setups = separateSetups(objects.filter((one) => one.metadata.namespace === namespace));
  const flag = `--namespace ${shellWord(namespace)}`;
  if (setups.length < 2) return [flag];
  return setups.map(({ selector }) =>
    selector ? `${flag} --selector ${shellWord(selector)}` : flag,
  );
}

export function severalSetups(flags: readonly string[]): UsageError {
  return new UsageError(
    ['init: the input has several Redis set-ups; add one of these:', ...flags].join('\n  '),
  );
}

function noServer(
  owned: KubeObject | undefined,
  owner: KubeObject | undefined,
  { selector, namespace }: SetupChoice,
): UsageError {
  if (owned && owner) {
    return new UsageError(
      `init: ${objectName(owned)} belongs to ${objectName(owner)}, which the input lacks; add that kind to the export`,
    );
  }
  return new UsageError(
    `init: the input has no Redis or Valkey server${namespace === null ? '' : ` in the namespace ${namespace}`}${selector === null ? '; check the namespace, or name the pods with --selector LABELS' : ` with the labels ${selector}`}`,
  );
}

/** Stand-ins would break a definition's schema and the operator's command, so a step installs both. */
function withoutOperator(objects: readonly KubeObject[]): readonly KubeObject[] {
  if (!objects.some(isRedisResource)) return objects;
  const operators = operatorsIn(objects);
  return objects.filter(
    (one) => one.kind !== 'CustomResourceDefinition' && !operators.includes(one),
  );
}

/** The chart that Helm's label names, if the input has one Redis operator. Its roles may be missing. */
export function operatorChart(input: readonly KubeObject[]): Partial<SetupStep> {
  const isOperator = (image: string): boolean => redisWord.test(image) && /operator/.test(image);
  const [only, another] = input.filter(
    (one) => one.kind === 'Deployment' && imagesOf(one).some(isOperator),
  );
  const label = another ? '' : String(only?.metadata.labels?.['helm.sh/chart']);
  const [, chart, version] = /^(.+?)-(v?\d+\.\d+\.\d.*)$/.exec(label) ?? [];
  // A label cannot hold a plus sign, so Helm writes an underscore.
  return chart && version ? { chart, chartVersion: version.replace('_', '+') } : {};
}
