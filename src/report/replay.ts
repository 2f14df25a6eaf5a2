import type { Plan } from '../model/plan.ts';

/** How to run the plan of a report again. */
export interface Replay {
  /** Where and with what the command works. Paths in a plan are relative to the working folder. */
  readonly where: string;
  readonly command: string;
}

interface Source {
  readonly manifests?: string | null | undefined;
  readonly set?: readonly string[] | undefined;
  readonly setString?: readonly string[];
}

/** The replay writes to a folder of its own, because a run empties its report folder. */
export function replayOf({ reportDir, seed, setup, faults }: Plan): Replay {
  const folder = reportDir.replace(/(?<=.)\/+$/, '').replace(/^-/, './-');
  const upgrade = { manifests: faults.toManifests, set: faults.toSet };
  const sources: readonly Source[] = [setup, ...(setup.steps ?? []), upgrade];
  const isPiped = sources.some(({ manifests }) => /^(-|\/dev\/stdin)$/m.test(manifests ?? ''));
  const hasHidden = sources.some(({ set = [], setString = [] }) =>
    [...set, ...setString].some((text) => text.includes('=***')),
  );
  return {
    where: [
      'in the folder where this run was started',
      ...(isPiped ? ['with the same manifests on standard input'] : []),
      ...(hasHidden ? ['after putting the hidden values back into plan.yaml'] : []),
    ].join(', '),
    command: `redis-k8s-chaos run ${shellWord(`${folder}/plan.yaml`)} --seed ${seed} --report-dir ${shellWord(`${folder}-replay`)}`,
  };
}

export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
