import { UsageError } from '../../../../model/errors.ts';

type Labels = Readonly<Record<string, string>>;
type LabelTest = (labels: Labels) => boolean;

/**
 * Parses the text form of a label selector: `a=b`, `a==b`, `a!=b`, `a in (b,c)`, `a notin (b)`,
 * `a`, `!a`, separated by commas.
 * @throws UsageError naming the first part of another form
 */
export function parseSelector(text: string): LabelTest {
  const parts = text.split(/,(?![^(]*\))/).map((part) => part.trim());
  const tests = parts.filter((part) => part !== '').map((part) => parseRequirement(part, text));
  return (labels) => tests.every((test) => test(labels));
}

function parseRequirement(part: string, whole: string): LabelTest {
  const set = /^([\w./-]+)\s+(in|notin)\s*\(([^)]*)\)$/.exec(part);
  if (set) {
    const key = set[1] ?? '';
    const values = (set[3] ?? '').split(',').map((value) => value.trim());
    const wanted = set[2] === 'in';
    return (labels) => {
      const value = labels[key];
      return (value !== undefined && values.includes(value)) === wanted;
    };
  }
  const equal = /^([\w./-]+)\s*(==|=|!=)\s*([\w.-]*)$/.exec(part);
  if (equal) {
    const [, key = '', operator, value = ''] = equal;
    return (labels) => (labels[key] === value) === (operator !== '!=');
  }
  const exists = /^(!?)\s*([\w./-]+)$/.exec(part);
  if (exists) {
    const key = exists[2] ?? '';
    return (labels) => (labels[key] !== undefined) === (exists[1] !== '!');
  }
  throw new UsageError(
    `label selector "${whole}": cannot read "${part}"; expected KEY=VALUE, KEY!=VALUE, KEY, !KEY, KEY in (A,B) or KEY notin (A,B)`,
  );
}
