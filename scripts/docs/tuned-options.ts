import { clientLibraries, tunedOptions } from '../../src/model/client/catalogue.ts';
import { type ClientMode, clientModes, clientNames } from '../../src/model/client/library.ts';
import { optionCode } from '../../src/model/client/option-code.ts';

const captions: Readonly<Record<ClientMode, string>> = {
  cluster: 'For a Redis Cluster:',
  sentinel: 'With Sentinel:',
  single: 'For a single server:',
};

/** The options of each `NAME:tuned`, as the code that a report prints. */
export function tunedEntries(): string {
  const paragraphs = clientNames.flatMap((name) => {
    const { version } = clientLibraries[name];
    const samples = clientModes.flatMap((mode) => {
      const options = tunedOptions(name, mode);
      if (options === null) return [];
      const { language, text } = optionCode({ name, version, mode }, options);
      return [captions[mode], `\`\`\`${language}\n${text.trimEnd()}\n\`\`\``];
    });
    return [`### ${name} ${version}`, ...samples];
  });
  return `${paragraphs.join('\n\n')}\n`;
}
