import type { RouteSymptom } from '../../../model/application/routes.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import { type Cause, symptomsOfKind } from '../cause.ts';

function lostBy(...outcomes: readonly RouteSymptom['outcome'][]) {
  return (symptoms: readonly Symptom[]): boolean =>
    symptomsOfKind(symptoms, 'route-lost').some(({ outcome }) => outcomes.includes(outcome));
}

export const routeCauses = [
  {
    id: 'route-leads-to-replica',
    checks: ['routes-kept'],
    shownBy: "a client's address led only to the master, and now leads to a replica",
    explanation: "The client's address does not follow the master",
    matches: lostBy('replica', 'mixed'),
    fix: {
      summary:
        'Let the client ask the Sentinels, or give it a Service or proxy that leads only to the current master; if it only reads, annotate it with redis-k8s-chaos/lint-ignore: "routes-kept (only reads)"',
      at: [],
    },
  },
  {
    id: 'route-refused',
    checks: ['routes-kept'],
    shownBy: "Redis refuses a client's login, database, master name or mode",
    explanation: "The client's settings no longer fit the server that it reaches",
    matches: lostBy('refused'),
    fix: {
      summary:
        "Correct the port, database or master name that the reply points to; for a refused login, declare the client's user and password in the configuration of every server",
      at: [],
    },
  },
  {
    id: 'route-leads-nowhere',
    checks: ['routes-kept'],
    shownBy: "a client's address gives no answer, or the manifests show that it cannot",
    explanation: "The client's address no longer leads to a server",
    matches: lostBy('unreachable', 'defect'),
    fix: {
      summary:
        "Correct the client's address, or the selector, port or NetworkPolicy between it and the servers",
      at: [],
    },
  },
  {
    id: 'route-follows-late',
    checks: ['routes-kept'],
    shownBy:
      "new connections to a client's address could not write for longer than the budget, and the load could",
    explanation: "The client's address led to no master for long after Redis took writes again",
    matches: lostBy('late'),
    fix: {
      summary:
        'Let the client ask several Sentinels or cluster nodes, or make its Service or proxy follow the master sooner, and without the pod that failed',
      at: [],
    },
  },
] as const satisfies readonly Cause[];
