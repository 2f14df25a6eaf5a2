/** Goals for the commands with which a container starts its server. */
import type { ServerFacts } from '../model/server-facts.ts';

export type ScriptGoal = StartGoal | SignalGoal | RewriteGoal;

export interface StartChange {
  /** Commands that run just before the server starts. */
  readonly lines: readonly string[];
  /** The lines append to "$@", which the server must get. */
  readonly addsArguments?: true;
  /** Further flags of the server, as a shell reads them. */
  readonly flags?: string;
  /** The directive that those flags override, so that the command which writes it can go. */
  readonly overrides?: string;
  /** The server reads this configuration in place of its present one. */
  readonly configPath?: string;
}

/** A container without a script gets a shell around its command. */
export interface StartGoal extends StartChange {
  readonly kind: 'script';
  readonly server: ServerFacts;
}

/** SIGTERM reaches the server, although a shell starts it. */
interface SignalGoal {
  readonly kind: 'signal';
  readonly server: ServerFacts;
}

/** This command edits nodes.conf in place of the present one. */
export interface RewriteGoal {
  readonly kind: 'rewrite';
  readonly server: ServerFacts;
  readonly command: string;
}
