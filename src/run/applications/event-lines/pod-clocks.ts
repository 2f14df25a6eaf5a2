import type { ClockRecord } from '../../../model/application/event-lines/records.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import type { RunContext } from '../../context.ts';

export interface ClockContext extends Pick<RunContext, 'clock' | 'signal'> {
  readonly provider: Pick<RunContext['provider'], 'exec' | 'traits'>;
  readonly recorder: Pick<RunContext['recorder'], 'nowUs' | 'world'>;
}

/** The run's time minus a wall clock's lies between these, µs. */
interface Bounds {
  readonly lowUs: number;
  readonly highUs: number;
}

/** Event lines have whole milliseconds. */
const resolutionUs = 1000;
const readings = 3;
const execTimeoutMs = 3000;
/** How many containers of a node are asked for the time before it counts as unknown. */
const maxAsked = 3;

/** A wall clock that pods share, and all that was measured of it. */
export class WallClock {
  readonly index: number;
  /** Null for this host's clock. */
  readonly node: string | null;
  readonly #guessUs: number;
  #hull: Bounds | null = null;
  /** What fits all measurements. Its ends cross when the clock was stepped. */
  #common: Bounds = { lowUs: -Infinity, highUs: Infinity };
  #mostUs = Infinity;

  constructor(index: number, node: string | null, guessUs: number) {
    this.index = index;
    this.node = node;
    this.#guessUs = guessUs;
  }

  measured(bounds: Bounds): void {
    const { lowUs, highUs } = this.#hull ?? bounds;
    this.#hull = { lowUs: Math.min(lowUs, bounds.lowUs), highUs: Math.max(highUs, bounds.highUs) };
    this.#common = common([this.#common, bounds]);
  }

  /** A line cannot be read before it is printed. One that seems to be has another clock. */
  wasRead(timeMs: number, readUs: number): void {
    this.#mostUs = Math.min(this.#mostUs, readUs - timeMs * 1000);
  }

  toRunUs(timeMs: number): number {
    return timeMs * 1000 + this.#offsetUs();
  }

  record(): ClockRecord {
    const hull = this.#hull;
    const isBounded = hull !== null && hull.lowUs - resolutionUs <= this.#mostUs;
    const hasStepped = this.#common.lowUs > this.#common.highUs;
    const widthUs = hull === null ? 0 : Math.ceil(hull.highUs - hull.lowUs);
    return {
      kind: 'clock',
      clock: this.index,
      offsetUs: this.#offsetUs(),
      errorUs: isBounded ? Math.ceil(widthUs / 2) + resolutionUs : null,
      withinUs: resolutionUs + (hasStepped ? widthUs : 0),
    };
  }

  #offsetUs(): number {
    return this.#hull ? Math.round((this.#hull.lowUs + this.#hull.highUs) / 2) : this.#guessUs;
  }
}

export interface PodClocks {
  readonly all: readonly WallClock[];
  of(pod: PodState): WallClock;
  /** Cheap enough for every read; it shows a step of this host's clock. */
  measureHost(): void;
  /** Asks a container on each node for the time. A node where none answers stays unknown. */
  measureNodes(): Promise<void>;
}

/** Our own nodes run on this host's kernel, except where Docker needs a virtual machine. */
export function openPodClocks(
  context: ClockContext,
  sharesHostClock: boolean = !context.provider.traits.isUsersCluster &&
    process.platform === 'linux',
): PodClocks {
  const all: WallClock[] = [];
  const measure = async (clock: WallClock): Promise<void> => {
    const bounds = clock.node === null ? null : await nodeBounds(context, clock.node);
    if (bounds) clock.measured(bounds);
  };
  const first: Promise<void>[] = [];
  return {
    all,
    of(pod) {
      const node = sharesHostClock ? null : (pod.nodeName ?? pod.name);
      const known = all.find((clock) => clock.node === node);
      if (known) return known;
      const host = hostBounds(context);
      const clock = new WallClock(all.length, node, host.lowUs);
      all.push(clock);
      if (node === null) clock.measured(host);
      else first.push(measure(clock));
      return clock;
    },
    measureHost: () => all.find(({ node }) => node === null)?.measured(hostBounds(context)),
    async measureNodes() {
      await Promise.all([...first.splice(0), ...all.map(measure)]);
    },
  };
}

function common(all: readonly Bounds[]): Bounds {
  return {
    lowUs: Math.max(...all.map(({ lowUs }) => lowUs)),
    highUs: Math.min(...all.map(({ highUs }) => highUs)),
  };
}

/** The narrowest that fits several readings; the last reading if the clock was stepped among them. */
function narrowest(all: readonly Bounds[]): Bounds {
  const both = common(all);
  return both.lowUs <= both.highUs ? both : (all.at(-1) ?? both);
}

function hostBounds({ recorder, clock }: ClockContext): Bounds {
  return narrowest(
    Array.from({ length: readings }, () => {
      const beforeUs = recorder.nowUs();
      const wallUs = clock.wallMs() * 1000;
      // A microsecond for the rounding of each of our own readings.
      return { lowUs: beforeUs - wallUs - resolutionUs - 1, highUs: recorder.nowUs() - wallUs + 1 };
    }),
  );
}

/** Cristian's algorithm with `date`. Any container will do, and an image may lack the program. */
async function nodeBounds(context: ClockContext, node: string): Promise<Bounds | null> {
  const containers = [...context.recorder.world.pods.values()]
    .filter(({ pod }) => pod.nodeName === node && !pod.terminating)
    .flatMap(({ pod }) =>
      pod.containers.flatMap(({ name, state }) => (state === 'running' ? { pod, name } : [])),
    );
  for (const { pod, name } of containers.slice(0, maxAsked)) {
    const found: Bounds[] = [];
    while (found.length < readings) {
      const bounds = await askDate(context, pod.name, name);
      if (bounds === null) break;
      found.push(bounds);
    }
    if (found.length > 0) return narrowest(found);
  }
  return null;
}

async function askDate(
  { provider, recorder, signal }: ClockContext,
  pod: string,
  container: string,
): Promise<Bounds | null> {
  const beforeUs = recorder.nowUs();
  const result = await provider
    .exec(pod, container, ['date', '+%s.%N'], { timeoutMs: execTimeoutMs }, signal)
    .catch(() => null);
  const afterUs = recorder.nowUs();
  // BusyBox may be built without %N, and then tells only the second.
  const [, seconds, micros] = /^(\d{10})\.(?:(\d{6})\d{3})?/.exec(String(result?.stdout)) ?? [];
  if (result?.exitCode !== 0 || seconds === undefined) return null;
  const wallUs = Number(seconds) * 1e6 + Number(micros ?? 0);
  const stepUs = micros === undefined ? 1e6 : 1;
  return { lowUs: beforeUs - wallUs - stepUs, highUs: afterUs - wallUs };
}
