import { flag, number, object, oneOf, openUnion, optional, orNull, text } from './nodes.ts';

/** A text is a line for `sh -c`. A list is a program and its arguments, and needs no shell. */
export type ProbeCommand = string | readonly string[];

/** A request to a Service of the set-up. */
export interface UrlTarget {
  readonly kind: 'url';
  /** The URL's host: `web`, or a longer DNS name of that Service. */
  readonly service: string;
  /** Null: 80, or the Service's only port. */
  readonly port: number | null;
  /** Includes the query string. */
  readonly path: string;
  readonly method: string;
  /** The values and the body may be secrets. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | null;
  /** Text that the response's body must contain. */
  readonly expect: string | null;
  /** The only status that is a success. */
  readonly status?: number;
}

/** A command in a container of the user's. */
export interface ExecTarget {
  readonly kind: 'exec';
  /** `deployment/web`, with the kind in lower case. */
  readonly workload: string;
  /** Null: the pod's default container. */
  readonly container: string | null;
  readonly command: ProbeCommand;
}

/** A command in a pod of ours that runs the user's image. */
interface ImageTarget {
  readonly kind: 'image';
  readonly image: string;
  readonly command: ProbeCommand;
}

export type ProbeTarget = UrlTarget | ExecTarget | ImageTarget;

export const probePlan = object('Something of the user’s that is tried through the faults', {
  name: text('Name, unique in the run'),
  timeoutMs: number('Timeout of one try, ms'),
  defaultTimeout: optional(flag('The plan set no timeout, so it grows under a mild delay')),
  everyMs: number('Shortest time from the start of one try to the start of the next, ms'),
  outageBudgetMs: orNull(number('Longest outage allowed, ms; null: the run’s budget')),
  target: openUnion<ProbeTarget>(
    object('What is tried', { kind: oneOf(['url', 'exec', 'image'], 'Kind of probe') }),
  ),
});
