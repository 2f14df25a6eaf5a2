import type { SetupPlan } from '../../model/plan.ts';
import { type Codec, listOf, text } from './codec.ts';

export type ImagePair = SetupPlan['images'][number];
export type AuthSource = NonNullable<SetupPlan['auth']>;

/** `redis=valkey/valkey:8.1`, in a plan file as on the command line. */
export function imagePair(): Codec<ImagePair> {
  const read = (value: unknown): ImagePair | undefined => {
    const match = typeof value === 'string' ? /^([^\s=]+)=([^\s=]+)$/.exec(value.trim()) : null;
    return match?.[1] && match[2] ? { from: match[1], to: match[2] } : undefined;
  };
  return {
    expected: 'NAME=NAME, e.g. redis=valkey/valkey:8.1',
    schema: { type: 'string', pattern: '^[^\\s=]+=[^\\s=]+$' },
    fromYaml: read,
    fromText: read,
    toYaml: ({ from, to }) => `${from}=${to}`,
    join: null,
    names: null,
    secret: false,
    hint: () => '',
  };
}

/** Where the password is, and never the password itself: `env:VARIABLE` or `secret:NAME/KEY`. */
export function authSource(): Codec<AuthSource> {
  const read = (value: unknown): AuthSource | undefined => {
    if (typeof value !== 'string') return undefined;
    const variable = /^env:([A-Za-z_][A-Za-z0-9_]*)$/.exec(value)?.[1];
    if (variable) return { kind: 'env', variable };
    const secret = /^secret:([a-z0-9]([a-z0-9.-]*[a-z0-9])?)\/([A-Za-z0-9._-]+)$/.exec(value);
    return secret?.[1] && secret[3]
      ? { kind: 'secret', name: secret[1], key: secret[3] }
      : undefined;
  };
  return {
    expected: 'env:VARIABLE or secret:NAME/KEY (where the password is, not the password)',
    schema: { type: 'string', pattern: '^(env:[A-Za-z_]\\w*|secret:[a-z0-9.-]+/[A-Za-z0-9._-]+)$' },
    fromYaml: read,
    fromText: read,
    toYaml: (auth) =>
      auth.kind === 'env' ? `env:${auth.variable}` : `secret:${auth.name}/${auth.key}`,
    join: null,
    names: null,
    secret: true,
    hint: () => '',
  };
}

/** Whether the text is a valid regular expression with a group, which finds the counter. */
export function isCounterPattern(pattern: string): boolean {
  try {
    // With `|` it matches the empty text, and the match shows how many groups there are.
    return (new RegExp(`${pattern}|`).exec('')?.length ?? 0) > 1;
  } catch {
    return false;
  }
}

/** An RFC 1123 label, as the names of namespaces and Services must be. */
export function isDnsLabel(name: string): boolean {
  return /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name);
}

export const dnsLabel = text({
  expected: 'a name of lower-case letters, digits and dashes',
  test: isDnsLabel,
});

/** A login in a URL would get into argument lists and the report. */
function withoutLogin(expected: string, pattern: RegExp): Codec<string> {
  const test = (value: string) => pattern.test(value) && !/:\/\/[^/]*@/.test(value);
  const login = 'without a login (for that, use `helm repo add` or `helm registry login`)';
  return { ...text({ expected: `${expected} ${login}`, test }), secret: true };
}

export const chartReference = withoutLogin('a path, a name or a URL', /./);
/** For a GitOps release it may be a registry too. */
export const chartRepository = withoutLogin('the URL of a chart repository', /^\w+:\/\/\S+$/);
export const repositoryUrl = withoutLogin('the URL of a chart repository', /^(?!oci:)\w+:\/\/\S+$/);

export const chartVersion = text({ expected: 'a version as text, e.g. 1.2.3 or "1.2"' });

/** Helm's `--set`: a comma separates values, unless it is escaped or inside a `{list}`. */
export function chartValues(): Codec<readonly string[]> {
  const list = listOf(text());
  const items = (value: string) => value.match(/(?:\\.|\{[^{}\n]*\}|[^,\n])+/g) ?? [];
  return {
    ...list,
    secret: true,
    fromText: (value) => list.fromYaml(items(value).flatMap((item) => item.trim() || [])),
  };
}
