/** Compares the clients' routes on fresh installs of both sides of a pull request. */

import { join, resolve } from 'node:path';
import { routeResults } from '../../checker/applications/route-results.ts';
import { triedClients } from '../../checker/applications/routes.ts';
import {
  compareRoutes,
  needsBaseRoutes,
  unjudgedRoutes,
  warningsOfInstall,
} from '../../checker/compare-routes.ts';
import { ignoreLine, reasonPlaceholder } from '../../kube/ignore-annotation.ts';
import { ImageGoneError, InfrastructureError, UsageError } from '../../model/errors.ts';
import type { RunEvent } from '../../model/event.ts';
import { keepingConfinement } from '../../model/provider-traits.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import { yaml } from '../../model/verdict/fix.ts';
import { routeTable } from '../../report/tables/route-table.ts';
import { sectionLines } from '../../report/tables/section-lines.ts';
import { installOnly } from '../../source/plan-from.ts';
import { readEvents } from '../../stored/stored-evidence.ts';
import type { Deployment, Planning } from '../../trials/planner.ts';
import { oncePerRun } from '../../trials/trial.ts';
import { basePlan, ofBase } from '../base/base-run.ts';
import type { Block, RunningContext } from '../context.ts';
import { blockAfter, isBlocking } from './gate.ts';

const stage = 'comparison of routes';

const eventsOf = oncePerRun(({ reportDir }) => readEvents(reportDir));

export async function routesStep(context: RunningContext): Promise<Block | null> {
  const { state, failOn } = context;
  // When only clients change, the plan has no run of its own.
  const ofRun = state.fresh && eventsOf(state.fresh);
  const head = ofRun ?? (await installHead(context));
  const base = needsBaseRoutes(head) ? await installBase(context) : [];
  const { finding, warnings: falls } = compareRoutes(base, head, context.change.routes.pairing);
  const verdict = finding?.verdict ?? 'pass';
  // A run has reported these itself.
  const warnings = ofRun || verdict === 'fail' ? falls : [...falls, ...warningsOfInstall(head)];
  for (const text of warnings) state.warn('route', text);
  state.judged(verdict);
  if (finding && verdict !== 'pass') state.routes = finding;
  if (finding?.verdict === 'fail') {
    const text =
      'Correct the route. If the client does not need it, add this annotation to its workload.';
    const snippet = yaml(ignoreLine([{ id: finding.id, reason: reasonPlaceholder }]));
    const reason = 'a client loses its route to Redis';
    return { reason, isBlamed: true, waysThrough: [{ text, snippet }] };
  }
  if (isBlocking(verdict, context)) return blockAfter(verdict, `the ${stage} is inconclusive`);
  return failOn === 'warning' && warnings.length > 0
    ? blockAfter('pass', "fail-on is warning, and a client's route has a warning")
    : null;
}

/** Installs the plan's set-up and tries its clients' routes, with no load and no fault. */
async function install({ head, plan }: Deployment, runs: Planning): Promise<readonly RunEvent[]> {
  const ran = await runs.run(
    { ...head, triesRoutes: true },
    await installOnly(keepingConfinement(plan)),
  );
  if (ran.failure !== null) throw ran.failure;
  if (ran.report.outsideMasters) throw new InfrastructureError(ran.report.reasons.join('. '));
  return eventsOf(ran);
}

async function installHead(context: RunningContext): Promise<readonly RunEvent[]> {
  const { plan, runs, state, change } = context;
  const purpose = "the clients' routes without a fault, because only their settings change";
  const reportDir = join(plan.reportDir, 'routes');
  const events = await install({ head: { name: 'routes', purpose }, plan }, runs);
  const clients = triedClients(events);
  if (!clients) state.skipped(stage, `the set-up did not become healthy; see ${reportDir}`);
  const results = routeResults(events);
  for (const line of results ? sectionLines(routeTable(results)) : []) runs.say(line);
  const unjudged = unjudgedRoutes(events, change.routes.changed);
  if (unjudged.length > 0)
    state.warn('not judged', shortened(unjudged).join('; '), { isGap: true });
  return events;
}

/** A base that cannot start must not block its repair. */
async function installBase(context: RunningContext): Promise<readonly RunEvent[]> {
  const { plan, runs, state } = context;
  const head = { name: 'routes-of-base', purpose: "the base, as a client's route does not write" };
  const reportDir = resolve(plan.reportDir, head.name);
  try {
    const events = await install(ofBase(context, head, basePlan(context)), runs);
    if (events.some(({ kind }) => kind === 'broken') && !triedClients(events))
      state.skipped(stage, `the base did not become healthy; see ${reportDir}`);
    return events;
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof ImageGoneError)) throw error;
    state.skipped(stage, `the base cannot be installed: ${error.message}`);
    return [];
  }
}
