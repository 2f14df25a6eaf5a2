import { count, object, oneOf, optional, text } from './nodes.ts';

const snippet = object('An example to adapt: names and sizes are those of no particular set-up', {
  language: oneOf(['yaml', 'redis.conf', 'sentinel.conf', 'shell'], 'What the text is written in'),
  text: text('The lines, without a final line break'),
});

const place = object('Where to make the change', {
  object: text('Kind and name of the object: StatefulSet redis'),
  file: optional(
    text('The manifest, or the template of a chart; left out when no file has the object'),
  ),
  line: optional(count('Line in the manifest, from 1; left out for a template')),
  value: optional(text('The value of the chart that sets it, as --set names it')),
});

export const fix = object('What to change', {
  summary: text('One sentence, without a final period'),
  snippet: optional(snippet),
  place: optional(place),
});
