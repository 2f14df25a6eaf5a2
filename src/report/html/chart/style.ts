/** Colours that are readable on black and on white. Position and shape distinguish the data too. */
export const colours = {
  ok: '#3b8f5a',
  rejected: '#c2791d',
  unknown: '#8a63d2',
  bad: '#d6293e',
  master: '#2f7ed8',
  replica: '#7fa9a3',
  sentinel: '#8b7bb5',
  suspects: '#b4601a',
  loading: '#c9a227',
  refused: '#c2791d',
  unreachable: '#d6293e',
  gone: '#8c8c8c',
  held: '#5c6470',
  succeeds: '#3b8f5a',
  fails: '#d6293e',
  hangs: '#b4601a',
  holds: '#7fa9a3',
  violated: '#d6293e',
  untried: '#8c8c8c',
} as const;

/** The page's own text colour, in both themes. */
export const ink = 'currentColor';
export const faint = 'rgba(128,128,128,0.35)';

/** The width of a chart and of its margins, px. */
export interface Frame {
  readonly width: number;
  readonly left: number;
  readonly right: number;
}

export const desktop: Frame = { width: 1100, left: 160, right: 20 };
/** A phone gets a drawing of its own, because the text of a scaled one would be too small. */
export const phone: Frame = { width: 380, left: 120, right: 16 };
export const laneHeight = 18;
/** The approximate width of a letter in the smallest text, px. */
export const letterWidth = 6;
