import type { CheckId, Finding } from './finding.ts';

/** A part of the user's application that a check judges. */
export type Subject = NonNullable<Finding['subjects']>[number];

/** The checks whose failure is one of the user's application, and not of Redis. */
export const applicationChecks: readonly CheckId[] = [
  'app-survives',
  'routes-kept',
  'app-consumers-resume',
  'probe-recovers',
  'work-resumes',
  'jobs-done',
  'locks-exclusive',
];

/** Names a subject in a message. */
export function subjectText({ kind, name }: Subject): string {
  return kind === 'workload' ? name : `${kind} ${name}`;
}

export function includesSubject(all: readonly Subject[], { kind, name }: Subject): boolean {
  return all.some((one) => one.kind === kind && one.name === name);
}

/** What the evidence after the last fault says of a subject that has to work then. */
export interface FinalState
  extends Partial<Pick<Finding, 'dependsOnHost' | 'symptoms' | 'evidence' | 'faultId'>> {
  readonly subject: Subject;
  /** `works` and `fails` both need evidence. Without any, the state is `unknown`. */
  readonly state: 'works' | 'fails' | 'unknown';
  /** What was seen, worded to follow the subject's name in a sentence. */
  readonly text: string;
}
