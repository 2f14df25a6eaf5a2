import { styleText } from 'node:util';

const formats = {
  good: 'green',
  bad: 'red',
  open: 'yellow',
  heading: 'bold',
  dim: 'dim',
} as const;

/**
 * Colours text if the stream takes colour: `styleText` honours NO_COLOR, FORCE_COLOR and pipes.
 * Call it after `printable`, which would escape the colour codes.
 */
export function paint(stream: NodeJS.WritableStream, tone: keyof typeof formats, text: string) {
  return styleText(formats[tone], text, { stream });
}
