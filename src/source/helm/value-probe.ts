import type { ChartOrigin, ValueChanges } from '../../kube/manifest-source.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

/** Something about a chart's objects for which the responsible value is wanted. */
export interface ValueQuestion {
  readonly chart: ChartOrigin;
  /** The value that has its name and content; null when there is none. */
  readonly candidate: string | null;
  /** Whether it is a defect, which turning on a feature of the chart may remove. */
  readonly isDefect: boolean;
  /** What the rendered objects show of it; `unknown` when they cannot be compared. */
  stateIn(objects: readonly KubeObject[]): 'same' | 'changed' | 'gone' | 'unknown';
}

/** Each try is a run of Helm, so only switches of features that bear on failover are tried. */
const featureSwitch = /persist|pdb|disruption|affinity|spread|probe|appendonly|\baof/i;
const maxSwitches = 24;

/**
 * The value whose change alters the answer to `question`, shown by rendering the chart again. A
 * name and a content that match prove nothing: a template may ignore the value. Null without proof.
 */
export async function provenValue(question: ValueQuestion): Promise<string | null> {
  const { chart, candidate, isDefect } = question;
  const switches = isDefect ? switchesThatAreOff(chart) : [];
  if (candidate === null && switches.length === 0) return null;
  const stateWith = async (changes: ValueChanges) => {
    const objects = await chart.renderWith(changes);
    return objects === null ? 'unknown' : question.stateIn(objects);
  };
  // The control: random or looked-up values differ without any change.
  if ((await stateWith({})) !== 'same') return null;
  if (candidate !== null) {
    for (const other of alternatives(chart.values.get(candidate))) {
      const state = await stateWith({ [candidate]: other });
      if (state === 'changed' || state === 'gone') return candidate;
    }
  }
  // One rendering with all of them on usually shows that none matters.
  const allOn = Object.fromEntries(switches.map((name) => [name, true]));
  if ((await stateWith(allOn)) === 'same') return null;
  for (const name of switches) {
    if ((await stateWith({ [name]: true })) === 'gone') return name;
  }
  return null;
}

function switchesThatAreOff({ values }: ChartOrigin): readonly string[] {
  return [...values]
    .flatMap(([name, value]) => (value === false && featureSwitch.test(name) ? name : []))
    .slice(0, maxSwitches);
}

/** Other contents of the same type, which a chart's schema is likely to accept. */
function alternatives(value: unknown): readonly ValueChanges[string][] {
  if (typeof value === 'boolean') return [!value];
  if (typeof value === 'number') {
    const whole = Math.ceil(value);
    return [whole + 1, whole * 10, Math.ceil(whole / 10)].filter((one) => one !== value);
  }
  if (typeof value !== 'string') return [null];
  if (value === 'yes' || value === 'no') return [value === 'yes' ? 'no' : 'yes'];
  const [, amount, unit] = /^(\d+)([a-z]*)$/i.exec(value) ?? [];
  if (amount === undefined) return [''];
  return alternatives(Number(amount)).map((other) => `${other}${unit}`);
}
