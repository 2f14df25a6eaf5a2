/** The role and address of one server, or the state of a probe or check, during a period; times are µs since run start. */
export interface LaneStretch {
  readonly lane: string;
  readonly fromUs: number;
  readonly toUs: number;
  readonly state: LaneState | ProbeState | 'holds' | 'violated' | 'held';
  /** The `IP:PORT` at which it was asked; empty for a probe or check. */
  readonly address: string;
  /** Shown in place of the state and the address. */
  readonly caption?: string;
}

export type ProbeState = 'succeeds' | 'fails' | 'hangs' | 'untried';

/** `suspects` is a Sentinel that believes a master to be down. */
export type LaneState =
  'master' | 'replica' | 'sentinel' | 'suspects' | 'loading' | 'refused' | 'unreachable' | 'gone';
