/** The command line: reads arguments and environment, calls down, sets the exit code. */

import { parseArguments } from './cli/arguments.ts';
import { errorJson } from './cli/error-json.ts';
import { InterruptedError, UsageError } from './model/errors.ts';
import { allowingPrograms } from './model/release-file.ts';
import { printableJson } from './model/text/printable.ts';
import { exitCodes } from './model/verdict/verdict.ts';
import { exitProcess } from './platform/exit.ts';
import { flushOutput, printError, verbatim, withOutlet } from './platform/outlet.ts';
import { healWhenUnexpected, outliveOutput } from './platform/unexpected.ts';
import { agentArgument } from './provider/embedded/agent-command.ts';
import { filterOf } from './redact/filter.ts';
import { jobArgument } from './trials/jobs/job-command.ts';

const abort = new AbortController();

async function main(argv: readonly string[]): Promise<number> {
  if (argv[0] === jobArgument && process.send) {
    return (await import('./cli/serve-as-job.ts')).serveAsJob(abort.signal);
  }
  const given = parseArguments(argv);
  const invocation =
    'planPath' in given && given.command !== 'init' && !('live' in given)
      ? await (await import('./cli/find-plan.ts')).findPlan(argv, given, abort.signal)
      : given;
  if ('baseRef' in invocation) {
    const { changeCommand, cureCommand } = await import('./cli/change-command.ts');
    return invocation.command === 'fix'
      ? cureCommand(invocation.baseRef, invocation, abort.signal)
      : changeCommand(invocation.baseRef, invocation, abort.signal);
  }
  switch (invocation.command) {
    case 'help': {
      const { helpText } = await import('./cli/help.ts');
      const { paint } = await import('./cli/colour.ts');
      const heading = (text: string) => paint(verbatim.stdout, 'heading', text);
      verbatim.stdout.write(helpText(invocation.about, { all: invocation.all, heading }));
      return 0;
    }
    case 'version': {
      const { toolVersion } = await import('./platform/tool-version.ts');
      verbatim.stdout.write(`${toolVersion}\n`);
      return 0;
    }
    case 'run': {
      const { planFrom } = await import('./source/plan-from.ts');
      const { runCommand } = await import('./cli/run-command.ts');
      const plan = await planFrom(invocation.planPath, invocation.flags, 'auto', abort.signal);
      return runCommand(allowingPrograms(plan), invocation, abort.signal);
    }
    case 'lint': {
      const { lintCommand } = await import('./cli/lint-command.ts');
      return lintCommand(invocation, abort.signal);
    }
    case 'fix': {
      const { fixCommand } = await import('./cli/fix-command.ts');
      return fixCommand(invocation, abort.signal);
    }
    case 'suite': {
      const { planFrom } = await import('./source/plan-from.ts');
      const { suiteCommand } = await import('./cli/suite-command.ts');
      const plan = await planFrom(invocation.planPath, invocation.flags, 'auto', abort.signal);
      return suiteCommand(allowingPrograms(plan), invocation, abort.signal);
    }
    case 'plan': {
      const { planCommand } = await import('./cli/plan-command.ts');
      return planCommand(invocation, abort.signal);
    }
    case 'init': {
      const { initCommand } = await import('./cli/init-command.ts');
      return initCommand(invocation, abort.signal);
    }
    case 'completion': {
      const { completionScript } = await import('./cli/completion.ts');
      verbatim.stdout.write(completionScript(invocation.shell));
      return 0;
    }
    case 'clean': {
      const { cleanCommand } = await import('./cli/clean-command.ts');
      return cleanCommand(invocation, abort.signal);
    }
    case 'doctor': {
      const { doctorCommand } = await import('./cli/doctor-command.ts');
      return doctorCommand(invocation, abort.signal);
    }
    case 'manifests': {
      const { shippedTextWithApp } = await import('./kube/shipped.ts');
      verbatim.stdout.write(await shippedTextWithApp(invocation.topology));
      return 0;
    }
    case 'schema': {
      const { schemaText } = await import('./cli/schema-command.ts');
      verbatim.stdout.write(schemaText(invocation.of));
      return 0;
    }
    case 'explain': {
      const { explainText } = await import('./cli/explain-command.ts');
      verbatim.stdout.write(explainText(invocation.id));
      return 0;
    }
    case 'check': {
      const { checkCommand } = await import('./cli/check-command.ts');
      return checkCommand(invocation);
    }
    case 'merge': {
      const { mergeCommand } = await import('./cli/merge-command.ts');
      return mergeCommand(invocation);
    }
    case 'trend': {
      const { trendCommand } = await import('./cli/trend-command.ts');
      return trendCommand(invocation);
    }
    case 'compare': {
      const { compareCommand } = await import('./cli/compare-command.ts');
      return compareCommand(invocation);
    }
  }
}

function exitCodeOf(error: unknown): number {
  printError(error);
  if (process.argv.includes('--json')) {
    verbatim.stdout.write(printableJson({ error: errorJson(error, null) }));
  }
  if (error instanceof UsageError) return exitCodes.usage;
  return error instanceof InterruptedError ? exitCodes.interrupted : exitCodes.error;
}

function runProcess(): void {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => abort.abort(new InterruptedError(`stopped by ${signal}`)));
  }
  healWhenUnexpected((error) => abort.abort(error));
  const lostOutput = outliveOutput();
  // A socket that a library left open must not keep the job waiting; everything of ours is closed
  // by now.
  void main(process.argv.slice(2))
    .catch(exitCodeOf)
    .finally(() => flushOutput(abort.signal))
    .then(async (code) => {
      const lost = await lostOutput();
      if (lost) printError(lost, 'the output could not be written: ');
      exitProcess(lost ? Math.max(code, exitCodes.error) : code);
    });
}

if (process.argv[2] === agentArgument) {
  // The embedded provider starts this same bundle again as the agent of its node.
  void import('./provider/embedded/agent/agent.ts').then(({ runAgent }) => runAgent());
} else withOutlet(filterOf, runProcess);
