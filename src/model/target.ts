import type { FaultRecord } from './fault.ts';

/** The target of a fault, chosen from what the servers say at the last moment. */
export type TargetSpec =
  | { readonly kind: 'master-of'; readonly key: string }
  | { readonly kind: 'master-of-slot'; readonly slot: number }
  | { readonly kind: 'replica-of'; readonly key: string }
  | { readonly kind: 'replica-of-slot'; readonly slot: number }
  | { readonly kind: 'any-master' }
  | { readonly kind: 'each-master' }
  | { readonly kind: 'any-replica' }
  | { readonly kind: 'random' }
  | { readonly kind: 'sentinel' }
  | { readonly kind: 'pod'; readonly name: string };

/** The role that a target certainly has; `either` is a master or a replica. */
export type AimedRole = 'master' | 'replica' | 'either' | 'sentinel';

/**
 * The roles that a fault can target; `any` also includes Sentinels, and `itself` means that it
 * chooses its own targets.
 */
export type Aims = 'master' | 'replica' | 'either' | 'any' | 'itself';

/** A choice that the seed made. */
export type Draw = NonNullable<FaultRecord['draws']>[number];

/** The last slot of a cluster (cluster-spec). */
export const lastSlot = 16_383;

const plain = ['any-master', 'each-master', 'any-replica', 'random', 'sentinel'] as const;

/** All forms of a target, for help and error messages. */
export const targetForms: readonly string[] = [
  'master-of:KEY',
  'master-of-slot:N',
  'replica-of:KEY',
  'replica-of-slot:N',
  ...plain,
  'pod:NAME',
];

/** Undefined when the text is not a target. */
export function parseTarget(text: string): TargetSpec | undefined {
  const bare = plain.find((kind) => kind === text);
  if (bare) return { kind: bare };
  const colon = text.indexOf(':');
  const kind = text.slice(0, Math.max(colon, 0));
  const of = text.slice(colon + 1);
  if (of === '') return undefined;
  switch (kind) {
    case 'master-of':
    case 'replica-of':
      return { kind, key: of };
    case 'master-of-slot':
    case 'replica-of-slot':
      return /^\d{1,5}$/.test(of) && Number(of) <= lastSlot
        ? { kind, slot: Number(of) }
        : undefined;
    case 'pod':
      return { kind, name: of };
    default:
      return undefined;
  }
}

/** The target as a user writes it. */
export function targetText(target: TargetSpec): string {
  switch (target.kind) {
    case 'master-of':
    case 'replica-of':
      return `${target.kind}:${target.key}`;
    case 'master-of-slot':
    case 'replica-of-slot':
      return `${target.kind}:${target.slot}`;
    case 'pod':
      return `pod:${target.name}`;
    default:
      return target.kind;
  }
}

/** The role that the target will have; `random` draws from the fault's own roles. */
export function roleOf({ kind }: TargetSpec): AimedRole {
  if (kind === 'sentinel') return 'sentinel';
  if (kind === 'random' || kind === 'pod') return 'either';
  return kind.includes('replica') ? 'replica' : 'master';
}
