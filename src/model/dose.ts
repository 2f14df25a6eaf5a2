import { parseDurationMs } from './duration.ts';

/** How long and how strongly a fault acts. */
export interface Dose {
  readonly durationMs: number;
  /** In the unit of the fault's `StrengthRange`; left out by a fault without one. */
  readonly strength?: number;
}

/** The strengths that a plan may give a fault, both ends included. */
export interface StrengthRange {
  readonly unit: 'ms' | '%';
  readonly min: number;
  readonly max: number;
}

/** Parses `200ms`, `1s` or `30%`; null when it is not in this unit. */
export function parseStrength(text: string, unit: StrengthRange['unit']): number | null {
  if (unit === 'ms') return parseDurationMs(text);
  return /^\d+ ?%$/.test(text) ? Number.parseInt(text, 10) : null;
}

/** The traits of a fault that may depend on its dose or group. They are stored with its event. */
export interface DoseTraits {
  /** Which acknowledged writes of a master may be lost; see checker/data/loss-window.ts. */
  readonly losses:
    | 'none'
    | 'sudden-death'
    | 'power'
    | 'unsynced'
    | 'cut-off'
    | 'silenced'
    | 'paused'
    | 'commanded';
  /**
   * Whether a replica must take over while the fault lasts. `when-held`: yes, if a master is held.
   * `free`: the hold does not keep the victims down, so a takeover may happen or not. `none`: the
   * victims stay masters. `commanded`: the fault is the takeover, so nothing has to be detected.
   */
  readonly takeover: 'when-held' | 'free' | 'none' | 'commanded';
  /**
   * Whether the victims refuse writes for as long as the fault lasts. Their outage is then counted
   * from its end.
   */
  readonly refusesWrites: boolean;
  /** The dose is too weak to justify a failover, so a failover fails `promotion`. */
  readonly tolerated?: true;
  /** A victim may be restarted, but not for an impairment as short as this, ms. */
  readonly survivesMs?: number;
  /**
   * The run decides how long the application goes unserved. Its budgets count from the healing, or
   * from a takeover before that.
   */
  readonly budgetsFromHealing?: true;
  /**
   * The fault may block the Sentinels in its victims' pods, so their TILT is not the host's doing.
   */
  readonly blocksSentinels?: true;
  /**
   * The run added the fault to see an election. It decides these checks and lost data, and for the
   * others it counts as a fault that the plan does not require Redis to survive.
   */
  readonly decidesOnly?: readonly ('promotion' | 'outage-within-budget')[];
  /** The fault belongs to a joint group (fault/together.ts), whose class is `majority`. */
  readonly joint?: true;
}
