// Finds the texts that the console's scripts translate.

import { readFileSync, readdirSync } from 'node:fs';

const root = new URL('..', import.meta.url);

export const texts = new Set(
  ['core', 'logic', 'parts', 'editor', 'views']
    .flatMap(folder =>
      readdirSync(new URL(folder, root)).map(file => readFileSync(new URL(`${folder}/${file}`, root), 'utf8')),
    )
    .flatMap(script => [...script.matchAll(/(?<![\w.])t`([^`]*)`/g)])
    .map(([, text]) => text.split(/\$\{.*?\}/).reduce((key, part, index) => `${key}{${index - 1}}${part}`)),
);
