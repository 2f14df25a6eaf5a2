/** What the manifests tell of a variable's value or of an argument. */
import type { Origin } from './origin.ts';

export type HiddenReason = 'missing-object' | 'missing-key' | 'encrypted' | 'too-long';

/** A piece of a value. `variable` names the variable that brought the piece. */
export type Part =
  | { readonly kind: 'text'; readonly text: string; readonly origin: Origin }
  /** A function, so that no serialisation shows the text. Messages and snippets must not call it. */
  | {
      readonly kind: 'secret';
      readonly variable: string;
      reveal(): string;
      readonly origin: Origin;
    }
  /** Of the downward API, such as `status.podIP` or `limits.memory`. */
  | { readonly kind: 'field'; readonly variable: string; readonly fieldPath: string }
  /** A variable that the kubelet derives from a Service, such as `REDIS_SERVICE_HOST`. */
  | { readonly kind: 'service'; readonly variable: string }
  | {
      readonly kind: 'hidden';
      readonly variable: string;
      readonly reason: HiddenReason;
      /** `Secret redis` */
      readonly object: string;
    }
  /** A `$(NAME)` that the kubelet leaves as it is, because no such variable is defined by then. */
  | { readonly kind: 'unexpanded'; readonly variable: string };

export type Value = readonly Part[];

/** A part whose text only the cluster knows, or that is secret. */
export type OpaquePart = Exclude<Part, { kind: 'text' | 'unexpanded' }>;

/** The text, in which each opaque part becomes what `opaque` says; by default `$(NAME)`. */
export function textOf(
  value: Value,
  opaque: (part: OpaquePart) => string = ({ variable }) => `$(${variable})`,
): string {
  return value
    .map((part) => {
      if (part.kind === 'text') return part.text;
      return part.kind === 'unexpanded' ? `$(${part.variable})` : opaque(part);
    })
    .join('');
}

/** As `textOf`, with the text of Secrets. Only for comparisons and logins. */
export function revealedText(value: Value): string {
  return textOf(value, (part) => (part.kind === 'secret' ? part.reveal() : `$(${part.variable})`));
}

/** Whether the whole value is written in the pod's spec or in ConfigMaps. */
export function isPlain(value: Value): boolean {
  return value.every(({ kind }) => kind === 'text' || kind === 'unexpanded');
}

/** The field of the downward API that is the whole value. */
export function fieldOf([only, another]: Value): string | null {
  return only?.kind === 'field' && another === undefined ? only.fieldPath : null;
}
