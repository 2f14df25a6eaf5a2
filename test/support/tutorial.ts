import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openWorkspace, type Workspace } from './run-tool.ts';
import { root } from './tool-program.ts';

const page = readFileSync(join(root, 'docs/tutorial.md'), 'utf8');

/** The code blocks of docs/tutorial.md in one language, joined. */
export function tutorialText(language: 'sh' | 'text' | 'diff' | 'yaml'): string {
  const blocks = [...page.matchAll(/^```(\w+)\n([\s\S]*?)^```/gm)];
  return blocks.flatMap(([, name, body = '']) => (name === language ? body : [])).join('');
}

/** The arguments of the tutorial's first command that begins with these words. */
export function tutorialArguments(start: string): string[] {
  const line = tutorialText('sh')
    .split('\n')
    .find((one) => one.startsWith(start));
  if (line === undefined) throw new Error(`the tutorial has no command ${start}`);
  return line.split(' ').slice(1);
}

export function runGit({ dir }: Workspace, start: string): void {
  execFileSync('git', tutorialArguments(start), { cwd: dir, stdio: 'pipe' });
}

/** A copy of the tutorial's sample, as a Git repository. */
export function openShop(): Workspace {
  const workspace = openWorkspace();
  cpSync(join(root, 'docs/shop'), workspace.dir, { recursive: true });
  runGit(workspace, 'git init');
  return workspace;
}
