/** What a change does to the files behind `setup.render`, which the rendering itself may not show. */

import { join, relative } from 'node:path';
import type { RenderPlan } from '../../model/plan.ts';
import { pathKind, sha256OfFile } from '../../platform/files.ts';
import { filesNamed, scriptsOf } from '../../source/render/command.ts';
import { withoutIgnored } from './lost-files.ts';

export interface RenderEdits {
  /** The changed files that either side watches or starts. */
  readonly files: readonly string[];
  /** The changed files that either side's command starts. */
  readonly scripts: readonly string[];
  /** Whether the base has a command, and the head has another one or none. */
  readonly hasOtherCommand: boolean;
}

export async function renderEdits(
  base: string,
  old: RenderPlan | undefined,
  head: RenderPlan | undefined,
  signal: AbortSignal,
): Promise<RenderEdits> {
  const renders = [old, head].flatMap((one) => one ?? []);
  const scripts = await changedFiles(
    base,
    renders.map(({ command }) => command),
    scriptsOf,
  );
  const watched = await changedFiles(
    base,
    renders.flatMap(({ watch }) => watch),
  );
  return {
    // A command may leave its products among the watched files.
    files: [...new Set([...scripts, ...(await withoutIgnored(watched, signal))])].sort(),
    scripts,
    hasOtherCommand: old !== undefined && old.command !== head?.command,
  };
}

/** The files that differ from the base's, among those that `texts` name on either side. */
export async function changedFiles(
  base: string,
  texts: readonly string[],
  filesOf: typeof filesNamed = filesNamed,
): Promise<string[]> {
  // The Action's base lies inside the head.
  const baseInHead = `${relative('.', base)}/`;
  const digest = async (file: string) =>
    (await pathKind(file)) === 'file' ? sha256OfFile(file) : null;
  const found = await Promise.all(
    [...new Set(texts)].flatMap((one) => [filesOf(one, '.'), filesOf(one, base)]),
  );
  const files: string[] = [];
  for (const file of new Set(found.flat().filter((one) => !one.startsWith(baseInHead))))
    if ((await digest(file)) !== (await digest(join(base, file)))) files.push(file);
  return files;
}

/** `setup.render.command` and the scripts, as far as the change edits them. */
export function editedPrograms({ scripts, hasOtherCommand }: RenderEdits): readonly string[] {
  return [...(hasOtherCommand ? ['setup.render.command'] : []), ...scripts];
}
