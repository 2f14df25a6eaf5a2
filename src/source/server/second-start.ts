/** Follows a server's start a second time, on a file that the first start and Redis have left. */
import { posix } from 'node:path';
import { isPersistent, mountAt, samePathsIn } from '../../kube/resolved/mounts.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { mayRemove } from '../parts/removed-files.ts';
import { entrypointOf } from './recognise.ts';
import type { Server } from './server.ts';
import { copiedTo, copiers, printedText } from './settings.ts';
import { plainValueOf } from './texts.ts';
import { fileAt, type Step, serverProgram, shells, traceStart } from './trace.ts';

export type SecondStart =
  /** The server finds its own changes, followed by the lines that the start appends again. */
  | { readonly file: 'kept'; readonly appended: readonly string[] }
  /** Nothing of the old content reaches the server. `by` is null when the volume is gone. */
  | { readonly file: 'replaced'; readonly by: Step | null }
  | { readonly file: 'unknown' };

/** @param restart init containers run again only in a new pod */
export function secondStart(
  { container, containers }: Server,
  file: string,
  restart: 'container' | 'pod',
): SecondStart {
  const mount = mountAt(container, file);
  const outlives = restart === 'pod' ? isPersistent(container, file) : mount !== null;
  if (!outlives || mount?.readOnly) return { file: 'replaced', by: null };
  const inits = restart === 'pod' ? containers.filter(({ role }) => role !== 'main') : [];
  const appended: string[] = [];
  let isSure = true;
  for (const starter of [...inits, container]) {
    const [path] = samePathsIn(starter, container, file);
    if (path === undefined) continue;
    const { steps, text, isComplete } = traceStart(starter, entrypointOf(starter, false), [path]);
    const names = namesOf(starter, text, path);
    for (const step of steps) {
      const effect = effectOf(step, starter, path, names);
      if (effect === 'replaces' && !step.isConditional) return { file: 'replaced', by: step };
      // The new file may be made from what was read.
      if (effect === 'reads') return { file: 'unknown' };
      if (effect === 'appends' && !step.isConditional)
        appended.push(...(step.input ?? printedText(step)).split('\n'));
      if (effect === 'replaces' || effect === 'may-remove') isSure = false;
    }
    if (!isComplete) return { file: 'unknown' };
  }
  return isSure ? { file: 'kept', appended } : { file: 'unknown' };
}

/** The file's name, and the variables that hold it. */
function namesOf(container: Container, script: string, path: string): readonly string[] {
  const name = posix.basename(path);
  const assigned = [...script.matchAll(/(\w+)=(\S+)/g)].flatMap(([, variable = '', value]) =>
    value?.includes(name) ? variable : [],
  );
  const given = [...container.variables.keys()].filter((variable) =>
    plainValueOf(container, variable)?.includes(name),
  );
  return [name, ...assigned, ...given];
}

/** These neither read nor change a file that is their operand. */
const leavesContent = /^(\[\[?|test|touch|chmod|chown|chgrp|ls|mkdir|echo|printf|export|)$/;

function effectOf(
  step: Step,
  container: Container,
  path: string,
  names: readonly string[],
): 'replaces' | 'may-remove' | 'appends' | 'reads' | null {
  const { program, words, output, text } = step;
  // The trace follows a script, so its own commands are judged.
  if (serverProgram.test(program) || shells.test(program) || fileAt(container, words[0] ?? ''))
    return null;
  const isNamedIn = (part: string): boolean => names.some((name) => part.includes(name));
  if ((text.match(/\$\([^)]*|`[^`]*`/g) ?? []).some(isNamedIn)) return 'reads';
  const operands = words.slice(1).filter((word) => !word.startsWith('-'));
  if (program === 'rm') {
    const patterns = [
      path,
      `${posix.dirname(path)}/*`,
      `${posix.dirname(path)}/*${posix.extname(path)}`,
    ];
    if (operands.some((operand) => patterns.includes(operand))) return 'replaces';
    return mayRemove([text], [container], container.name, [path]) ? 'may-remove' : null;
  }
  if (copiers.includes(program) && copiedTo(path, operands).length > 0) {
    const options = words.filter((word) => word.startsWith('-')).join(' ');
    if (/(^| )-\w*n|--no-clobber/.test(options)) return null;
    return /(^| )-\w*[ui]|--update/.test(options) ? 'may-remove' : 'replaces';
  }
  const isOperand = operands.some(
    (operand) =>
      operand === path || (!operand.startsWith('/') && operand.endsWith(posix.basename(path))),
  );
  if (!leavesContent.test(program) && (isOperand || (output !== path && isNamedIn(text))))
    return 'reads';
  if (output === path) return step.appends ? 'appends' : 'replaces';
  // A whole folder may be copied over the file.
  const target = operands.at(-1)?.replace(/\/\.?$/, '');
  const isGlob = operands.slice(0, -1).some((source) => /[*?]|\/\.$/.test(source));
  return copiers.includes(program) && isGlob && target === posix.dirname(path)
    ? 'may-remove'
    : null;
}
