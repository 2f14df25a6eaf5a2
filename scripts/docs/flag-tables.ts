import { commandNames, commands, type FlagSpec } from '../../src/cli/commands.ts';
import { cell, table } from './table.ts';

/** Every command with its flags: the same table as the program reads its arguments by. */
export function flagTables(): string {
  const parts = commandNames.map((name) => {
    const { summary, operands, flags } = commands[name];
    const words = operands.map(({ name: operand, optional, repeated }) =>
      optional ? `[${operand}]` : repeated ? `${operand}…` : operand,
    );
    const head = `### ${[name, ...words].join(' ').replaceAll('|', '\\|')}\n\n${summary.charAt(0).toUpperCase()}${summary.slice(1)}.\n`;
    if (name === 'plan') return `${head}\nIts flags are those of \`run\`.\n`;
    const own = flags.filter((flag) => !commands.run.flags.includes(flag));
    if (name === 'fix') {
      const without = commands.run.flags.flatMap((one) =>
        flags.includes(one) ? [] : `\`--${one.name}\``,
      );
      return `${head}\nIt has the flags of \`run\`, except ${without.join(', ')}.\n\n${rows(own)}`;
    }
    if (name === 'suite') {
      return `${head}\nIt has the flags of \`run\`, except those that choose faults, \`--must-fail\` and \`--keep\`. See [the suite](suite.md).\n\n${rows(own)}`;
    }
    return flags.length === 0 ? head : `${head}\n${rows(flags)}`;
  });
  return `\n${parts.join('\n')}\n`;
}

function rows(flags: readonly FlagSpec[]): string {
  return table(
    ['flag', 'meaning', 'default'],
    flags.map(({ name, placeholder, description, choices, defaultText }) => [
      `\`--${name}${placeholder === null ? '' : ` ${placeholder}`}\``,
      cell(`${description}${choices ? `: ${choices.join(', ')}` : ''}`),
      cell(placeholder === null ? '' : (defaultText ?? '')),
    ]),
  );
}
