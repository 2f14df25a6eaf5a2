/** The Helm releases in scripts and in Terraform, as far as their text tells. Nothing is run. */
import { parseArgs } from 'node:util';
import { parseShell } from '../../model/text/shell.ts';

/** Each text is as written, so it may hold a variable or a login. */
export interface HelmInstall {
  readonly chart: string;
  /** Undefined for a chart that needs none, and empty where the text does not name it. */
  readonly repo: string | undefined;
  readonly version: string | undefined;
  readonly releaseName: string | undefined;
  readonly valuesFiles: readonly string[];
  /** Whether it sets values outside those files. They may be secrets, so they are not kept. */
  readonly hasOtherValues: boolean;
}

const installCommands = ['install', 'upgrade'];
/** Helm's other options that take a value, which must not be taken for an operand. */
const otherOptions = `set set-string set-file set-json set-literal timeout kube-context kubeconfig
  kube-token kube-apiserver username password history-max description post-renderer
  post-renderer-args ca-file cert-file key-file keyring labels output`.split(/\s+/);
const options = {
  ...Object.fromEntries(otherOptions.map((name) => [name, { type: 'string' } as const])),
  namespace: { type: 'string', short: 'n' },
  values: { type: 'string', short: 'f', multiple: true },
  repo: { type: 'string' },
  version: { type: 'string' },
} as const;

/** It goes line by line, because the commands may be in a Makefile or a pipeline's YAML. */
export function scriptInstalls(text: string): HelmInstall[] {
  const commands = text
    .replaceAll(/\\\r?\n/g, ' ')
    .replaceAll(/\$?\{\{[^{}]*\}\}/g, '$VARIABLE')
    .split('\n')
    .filter((line) => line.includes('helm '))
    .flatMap((line) => parseShell(line))
    .flatMap(({ words }) => {
      const start = words.findIndex((word) => /(^@?|\/)helm$/.test(word));
      return start < 0 ? [] : parseArgs({ args: words.slice(start + 1), options, strict: false });
    });
  const repos = new Map(
    commands
      .filter(({ positionals: [command, action] }) => command === 'repo' && action === 'add')
      .map(({ positionals: [, , alias, url] }) => [alias, url]),
  );
  return commands.flatMap(({ positionals: [command, first, second], values }) => {
    const chart = second ?? first;
    if (chart === undefined || !installCommands.includes(command ?? '')) return [];
    const alias = /^([^./][^/]*)\/[^/]+$/.exec(chart)?.[1];
    return {
      chart,
      repo: values.repo?.toString() ?? (alias && (repos.get(alias) ?? '')),
      version: values.version?.toString(),
      releaseName: second && first,
      valuesFiles: [values.values ?? []].flat().flatMap((files) => String(files).split(',')),
      hasOtherValues: Object.keys(values).some((name) => name.startsWith('set')),
    };
  });
}

export function terraformInstalls(text: string): HelmInstall[] {
  return text
    .replaceAll(/^[ \t]*(#|\/\/).*/gm, '')
    .split(/^(?=\w+ +["{])/m)
    .filter((block) => /^resource +"helm_release"/.test(block))
    .map((block) => {
      const indent = /\n([ \t]*)\w/.exec(block)?.[1] ?? '';
      // An expression gives an empty text.
      const field = (name: string) => {
        const match = new RegExp(`^${indent}${name} *= *(?:"([^"\\n]*)")?`, 'm').exec(block);
        return match ? (match[1] ?? '') : undefined;
      };
      const files = block.matchAll(/file\(\s*"(?:\$\{path\.\w+\}\/)?([^"\n]+\.ya?ml)"/gi);
      return {
        chart: field('chart') ?? '',
        repo: field('repository'),
        version: field('version'),
        releaseName: field('name'),
        valuesFiles: [...files].map(([, file = '']) => file),
        hasOtherValues: /\bset(_\w+)?"? *[={]|yamlencode|templatefile|<</.test(block),
      };
    });
}
