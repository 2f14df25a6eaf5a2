import { type PartName, parts, tiers } from './tiers.ts';

export interface TestArguments {
  readonly chosen: readonly PartName[];
  /** Whether the user named the parts. */
  readonly isNamed: boolean;
  /** Null without `--changed`. */
  readonly changed: { readonly ref: string | null } | null;
  readonly noSkip: boolean;
  readonly maySkip: readonly string[];
  /** The arguments for vitest. */
  readonly rest: readonly string[];
}

/** What `npm test` chooses from with `--changed`, or with the path of a unit test. */
const partsAfterChange: readonly PartName[] = ['checks', 'unit', 'slow'];

const isPart = (arg: string): arg is PartName => Object.hasOwn(parts, arg);

/** Naming parts, of any tier, runs only those. Unknown arguments are vitest's. */
export function readArguments(args: readonly string[]): TestArguments {
  const named = new Set<PartName>();
  const rest: string[] = [];
  const maySkip: string[] = [];
  let tier: readonly PartName[] | null = null;
  let changed: TestArguments['changed'] = null;
  let noSkip = false;
  for (let at = 0; at < args.length; at++) {
    const [arg = '', next] = args.slice(at);
    if (isPart(arg)) named.add(arg);
    else if (arg === '--full') tier = tiers.full;
    else if (arg === '--nightly') tier = tiers.nightly;
    else if (arg === '--no-skip') noSkip = true;
    else if (arg === '--may-skip') maySkip.push(args[++at] ?? '');
    else if (arg.startsWith('--changed=')) changed = { ref: arg.slice('--changed='.length) };
    else if (arg === '--changed') {
      const hasRef = next !== undefined && !next.startsWith('-') && !isPart(next);
      changed = { ref: hasRef ? next : null };
      if (hasRef) at++;
    } else rest.push(arg);
  }
  const namesUnitTests = rest.some((arg) => arg.startsWith('test/unit'));
  tier ??= changed || namesUnitTests ? partsAfterChange : tiers.quick;
  // Arguments for vitest select tests, so lint and types are left out.
  const ofTier = tier.filter((part) => part !== 'checks' || rest.length === 0);
  const isNamed = named.size > 0;
  return { chosen: isNamed ? [...named] : ofTier, isNamed, changed, noSkip, maySkip, rest };
}
