import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openWorkspace, type Workspace } from './run-tool.ts';
import { root } from './tool-program.ts';

/** The pages of the guide that follow a sample. */
type Page =
  | 'test-your-redis'
  | 'fix-a-failure'
  | 'choose-faults'
  | 'pull-requests'
  | 'nightly'
  | 'replace-a-chart'
  | 'render-with-a-script';

type Language = 'sh' | 'text' | 'diff' | 'yaml' | 'bash';

/** The code blocks of a page in one language. */
export function tutorialBlocks(page: Page, language: Language): string[] {
  const text = readFileSync(join(root, `docs/${page}.md`), 'utf8');
  const blocks = [...text.matchAll(/^```(\w+)\n([\s\S]*?)^```/gm)];
  return blocks.flatMap(([, name, body = '']) => (name === language ? body : []));
}

export function tutorialText(page: Page, language: Language): string {
  return tutorialBlocks(page, language).join('');
}

/** The arguments of a page's first command that begins with these words. */
export function tutorialArguments(page: Page, start: string): string[] {
  const line = tutorialText(page, 'sh')
    .split('\n')
    .find((one) => one.startsWith(start));
  if (line === undefined) throw new Error(`docs/${page}.md has no command ${start}`);
  return line.split(' ').slice(1);
}

export function runGit({ dir }: Workspace, page: Page, start: string): void {
  execFileSync('git', tutorialArguments(page, start), { cwd: dir, stdio: 'pipe' });
}

/** A copy of one of the tutorial's samples, as a Git repository. */
export function openSample(name: 'shop' | 'queue' | 'swap' | 'sessions'): Workspace {
  const workspace = openWorkspace();
  cpSync(join(root, 'examples/guide', name), workspace.dir, { recursive: true });
  runGit(workspace, 'test-your-redis', 'git init');
  return workspace;
}

/** Commits all files as the branch main of a new repository. */
export function commitAsMain(dir: string): void {
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  const env = { PATH: process.env.PATH, GIT_CONFIG_GLOBAL: '/dev/null' };
  for (const args of ['init', 'checkout -B main', 'add -A', 'commit -m base'])
    execFileSync('git', [...identity, ...args.split(' ')], { cwd: dir, env, stdio: 'pipe' });
}
