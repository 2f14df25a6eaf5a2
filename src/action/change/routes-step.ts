/** Compares the clients' routes on fresh installs of both sides of a pull request. */
import { join, resolve } from 'node:path';
import { routeResults, routeText, triedClients } from '../../checker/applications/routes.ts';
import { compareRoutes, needsBaseRoutes } from '../../checker/compare-routes.ts';
import { brokenRoutes, mixedRoutes, needlessPasswords } from '../../checker/warnings/routes.ts';
import { ignoreLine, reasonPlaceholder } from '../../kube/ignore-annotation.ts';
import { stateOf } from '../../model/application/routes.ts';
import { ImageGoneError, UsageError } from '../../model/errors.ts';
import type { RunEvent } from '../../model/event.ts';
import type { Plan } from '../../model/plan.ts';
import type { PlanSource } from '../../plan/plan-source.ts';
import { escapedCell } from '../../report/markdown.ts';
import { routeLines } from '../../report/tables/route-table.ts';
import { planFrom } from '../../source/plan-from.ts';
import { annotate, annotationsOf } from '../annotations.ts';
import { commentNote, commentVerdict } from '../comment.ts';
import { defaultProvider } from '../input-table.ts';
import type { ActionInputs } from '../inputs.ts';
import { setOutputs } from '../outputs.ts';
import type { installStep, StepResult } from '../run-step.ts';
import { logText } from '../step-log.ts';
import { announce } from '../summary.ts';
import { inBase } from './base-checkout.ts';
import type { NotTested } from './not-tested.ts';
import { showWayThrough, wayAfter } from './waiver-line.ts';

export interface RoutesStep {
  readonly base: string;
  readonly baseSettings: PlanSource;
  readonly plan: Plan;
  readonly inputs: ActionInputs;
  readonly notTested: NotTested;
  readonly install: typeof installStep;
}

const stage = 'comparison of routes';

/** @param ofRun the events of the plan's own run; null when only clients changed, so that there is none */
export async function routesStep(
  step: RoutesStep,
  ofRun: readonly RunEvent[] | null,
  signal: AbortSignal,
): Promise<StepResult> {
  const { failOn, failOnInconclusive } = step.inputs;
  const head = ofRun ?? (await installHead(step, signal));
  const base = needsBaseRoutes(head) ? await installBase(step, signal) : [];
  const { finding, warnings: falls } = compareRoutes(base, head);
  const verdict = finding?.verdict ?? 'pass';
  // A run has reported these itself.
  const events = ofRun || verdict === 'fail' ? [] : head;
  const atStart = [brokenRoutes, mixedRoutes, needlessPasswords].flatMap((detect) =>
    detect({ events }),
  );
  const warnings = [...falls, ...atStart.map(({ message }) => message)];
  for (const text of warnings) {
    await announce('warning', 'route', text);
    commentNote(`⚠️ **Route:** ${escapedCell(text)}`);
  }
  if (finding && verdict !== 'pass') {
    const isFailure = verdict === 'fail' || failOnInconclusive;
    setOutputs({ verdict });
    annotate(annotationsOf([finding]));
    await announce(isFailure ? 'error' : 'warning', verdict, finding.observed);
    commentVerdict(verdict, finding.observed);
    if (verdict === 'fail') {
      await showWayThrough(
        'Correct the route. If the client does not need it, add this annotation to its workload.',
        { language: 'yaml', text: ignoreLine([{ id: finding.id, reason: reasonPlaceholder }]) },
      );
    } else if (isFailure) await showWayThrough(wayAfter[verdict]);
    if (isFailure) return { outcome: 'failure', verdict };
  }
  if (failOn !== 'warning' || warnings.length === 0) return { outcome: 'success', verdict };
  const why = "fail-on is warning, and a client's route has a warning";
  await announce('error', 'warnings', why);
  commentVerdict('fail', why);
  return { outcome: 'failure', verdict };
}

async function installHead(
  { plan, install, notTested }: RoutesStep,
  signal: AbortSignal,
): Promise<readonly RunEvent[]> {
  logText("testing the clients' routes without a fault, because only their settings change");
  const reportDir = join(plan.reportDir, 'routes');
  const events = await install({ ...plan, reportDir }, signal);
  const clients = triedClients(events);
  if (!clients)
    await notTested.skipped(stage, `the set-up did not become healthy; see ${reportDir}`);
  logText(routeLines(routeResults(events)).join('\n'));
  for (const { workload, routes } of clients ?? []) {
    for (const route of routes.filter(({ counts }) => counts)) {
      if (stateOf(route) === 'unknown') logText(`not judged: ${routeText(workload, route)}`);
      else if (route.login === 'assumed') logText(`not judged: the login of ${workload}`);
    }
  }
  return events;
}

/** A base that cannot start must not block its repair. */
async function installBase(
  { base, baseSettings, plan, install, notTested }: RoutesStep,
  signal: AbortSignal,
): Promise<readonly RunEvent[]> {
  logText("installing the base, because a client's route does not write");
  const reportDir = resolve(plan.reportDir, 'routes-of-base');
  try {
    const events = await inBase(base, async () =>
      install({ ...(await planFrom(null, baseSettings, defaultProvider)), reportDir }, signal),
    );
    if (events.some(({ kind }) => kind === 'broken') && !triedClients(events))
      await notTested.skipped(stage, `the base did not become healthy; see ${reportDir}`);
    return events;
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof ImageGoneError)) throw error;
    await notTested.skipped(stage, `the base cannot be installed: ${error.message}`);
    return [];
  }
}
