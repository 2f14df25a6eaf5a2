/** A seed draws small pods, and what happens to each before and after the reboot of their node. */
import { type Random, seededRandom } from '../../src/platform/random.ts';

export type Hook = 'passes' | 'fails' | 'hangs';
/** What goes wrong in some runs of a container. */
export type Trouble = 'exits' | 'postStart' | 'startup' | 'liveness' | 'readiness';

export interface DrawnProbe {
  readonly initialDelaySeconds: number;
  readonly periodSeconds: number;
  readonly failureThreshold: number;
  readonly successThreshold?: number;
}

export interface DrawnContainer {
  readonly name: string;
  readonly role: 'init' | 'sidecar' | 'main';
  readonly runAsUser: number | null;
  readonly mount: { readonly readOnly?: true; readonly subPath?: string };
  /** The mode that the container gives its file. */
  readonly fileMode: string;
  /** What an init container does to the volume's folder. */
  readonly prepares: string;
  /** The exit code after SIGTERM; null without a handler. */
  readonly onTerm: number | null;
  readonly postStart: boolean;
  readonly preStop: Hook | null;
  readonly startup: (DrawnProbe & { readonly passesAfterSeconds: number }) | null;
  readonly liveness: DrawnProbe | null;
  readonly readiness: DrawnProbe | null;
  readonly listens: boolean;
  readonly trouble: { readonly what: Trouble; readonly runs: readonly number[] } | null;
}

export type Action =
  | { readonly how: 'nothing' | 'create' | 'reboot' }
  | { readonly how: 'SIGKILL' | 'SIGTERM'; readonly container: string }
  | { readonly how: 'delete'; readonly graceSeconds: number | null };

/** All pods of a batch go through these together, so that one reboot serves them all. */
export const steps = ['start', 'first', 'again', 'reboot', 'second', 'end'] as const;
export type Step = (typeof steps)[number];

export interface DrawnPod {
  readonly name: string;
  readonly restartPolicy: 'Always' | 'OnFailure' | 'Never';
  readonly graceSeconds: number;
  readonly shareProcessNamespace: boolean;
  readonly securityContext: object;
  readonly volume: 'disk' | 'memory' | 'claim';
  readonly config: { readonly kind: 'configMap' | 'secret'; readonly defaultMode: number };
  /** In the order of their start. */
  readonly containers: readonly DrawnContainer[];
  readonly actions: Readonly<Record<Step, Action>>;
}

/** A pod depends only on the seed and its own number, and not on the size of the batch. */
export function drawPods(seed: number, count: number): DrawnPod[] {
  return Array.from({ length: count }, (_, at) =>
    drawPod(`s${seed}-p${at}`, seededRandom(seed * 1000 + at)),
  );
}

function drawPod(name: string, random: Random): DrawnPod {
  const { pick, below, shuffle } = random;
  const early = shuffle(['init', 'init', 'sidecar', 'sidecar'] as const).slice(0, below(3));
  const roles = [...early, ...Array<'main'>(pick([1, 1, 2])).fill('main')];
  const restartPolicy = pick(['Always', 'Always', 'Always', 'OnFailure', 'Never'] as const);
  const troubled = below(2 * roles.length);
  const containers = roles.map((role, at) => {
    const drawn = drawContainer(`${role}${at}`, role, at === early.length, random);
    return at === troubled ? withTrouble(drawn, random) : drawn;
  });
  const deletion = (): Action => ({ how: 'delete', graceSeconds: pick([null, null, null, 0, 8]) });
  const signal = (): Action => {
    const [target] = shuffle(containers.filter(({ role }) => role !== 'init'));
    const how = target?.onTerm === null ? 'SIGKILL' : pick(['SIGKILL', 'SIGTERM'] as const);
    return { how, container: target?.name ?? '' };
  };
  const nothing = { how: 'nothing' } as const;
  const first = pick<Action>([nothing, nothing, signal(), signal(), deletion()]);
  return {
    name,
    restartPolicy,
    graceSeconds: pick([6, 15]),
    shareProcessNamespace: below(6) === 0,
    securityContext: {
      ...pick<object>([{}, { runAsUser: 1001 }, { runAsUser: 1001, runAsGroup: 3000 }]),
      ...pick<object>([
        {},
        { fsGroup: 2000 },
        { fsGroup: 2000, fsGroupChangePolicy: 'OnRootMismatch' },
      ]),
      ...pick<object>([{}, {}, { supplementalGroups: [4000] }]),
    },
    volume: pick(['disk', 'disk', 'memory', 'memory', 'claim']),
    config: {
      kind: pick(['configMap', 'secret']),
      defaultMode: pick([0o644, 0o400, 0o500, 0o755]),
    },
    containers,
    actions: {
      start: { how: 'create' },
      first,
      again: first.how === 'delete' ? { how: 'create' } : nothing,
      reboot: { how: 'reboot' },
      second: pick<Action>([nothing, nothing, signal()]),
      end: deletion(),
    },
  };
}

function drawContainer(
  name: string,
  role: DrawnContainer['role'],
  mayListen: boolean,
  random: Random,
): DrawnContainer {
  const { pick, below } = random;
  const oneIn = (count: number) => role !== 'init' && below(count) === 0;
  return {
    name,
    role,
    runAsUser: pick([null, null, null, 0, 1002]),
    mount: pick([{}, {}, {}, {}, { readOnly: true }, { subPath: 'part' }]),
    fileMode: pick(['644', '444', '400', '600', '755']),
    prepares:
      role === 'init' ? pick(['true', 'chmod 750', 'chmod g-s', 'chown 1001:1001']) : 'true',
    onTerm: pick([0, 0, 0, 7, null]),
    postStart: oneIn(4),
    preStop: oneIn(3) ? pick(['passes', 'passes', 'fails', 'hangs']) : null,
    startup: oneIn(3) ? drawStartup(random) : null,
    liveness: oneIn(3) ? drawProbe(random) : null,
    readiness: oneIn(3) ? { ...drawProbe(random), successThreshold: pick([1, 1, 2]) } : null,
    listens: mayListen && oneIn(3),
    trouble: null,
  };
}

function drawProbe({ pick }: Random): DrawnProbe {
  return {
    initialDelaySeconds: pick([0, 4, 16]),
    periodSeconds: pick([3, 4]),
    failureThreshold: pick([1, 2, 3]),
  };
}

function drawStartup(random: Random): NonNullable<DrawnContainer['startup']> {
  return { ...drawProbe(random), failureThreshold: 8, passesAfterSeconds: random.pick([0, 4, 14]) };
}

/** Only one container of a pod has trouble, because the restarts of two would race. */
function withTrouble(container: DrawnContainer, random: Random): DrawnContainer {
  const { pick } = random;
  const what: Trouble =
    container.role === 'init'
      ? 'exits'
      : pick(['exits', 'postStart', 'startup', 'liveness', 'liveness', 'readiness']);
  return {
    ...container,
    trouble: { what, runs: pick([[1], [1], [1], [2], [1, 2]]) },
    ...(what === 'postStart' && { postStart: true }),
    ...(what === 'startup' && {
      startup: { ...drawProbe(random), failureThreshold: 3, passesAfterSeconds: 0 },
    }),
    ...(what === 'liveness' && { liveness: drawProbe(random) }),
    ...(what === 'readiness' && { readiness: drawProbe(random) }),
  };
}
