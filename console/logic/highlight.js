// Splits a script into tokens for syntax highlighting; pure.

/** Longer scripts are shown without colours, which would need too many elements. */
const MAX_LENGTH = 20_000;
const KINDS = ['comment', 'string', 'variable', 'keyword'];
const QUOTED = /"(?:[^"\\]|\\[^])*"?|'[^']*'?/;

/**
 * A pattern with one group for each of `KINDS`. An escaped character matches without a group.
 * @param {RegExp[]} patterns For comments, strings and variables.
 * @param {string} keywords
 */
function grammar(patterns, keywords, flags = 'gm') {
  const groups = [...patterns.map(({ source }) => source), `(?<![\\w./-])(?:${keywords.replaceAll(' ', '|')})(?![\\w./-])`];
  return new RegExp(`${groups.map(group => `(${group})`).join('|')}|\\\\.`, flags);
}

const GRAMMARS = {
  shell: grammar(
    [/(?<!\S)#.*/, QUOTED, /\$(?:\w+|\{[^{}\n]*\}|[?@#$!*])/],
    'if then elif else fi for in while until do done case esac function return exit export local set trap',
  ),
  python: grammar(
    [/#.*/, /"""[^]*?"""|'{3}[^]*?'{3}|"(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?/, /\b(?:None|True|False)\b/],
    'import from as def class return if elif else for in while with try except finally raise and or not async await',
  ),
  sql: grammar(
    [/--.*/, QUOTED, /\$\d+/],
    'select insert into values update set delete from where join on and or not as with group order by limit call',
    'gim',
  ),
};

/**
 * The language of a shell task's script, by its first line; `undefined` for an unknown interpreter.
 * @param {string} script
 */
export function languageOf(script) {
  if (/^#!.*python/.test(script)) return 'python';
  return !script.startsWith('#!') || /^#!.*sh\b/.test(script) ? 'shell' : undefined;
}

/**
 * Returns tokens that add up to `script`. Plain text has no kind.
 * @param {string} script
 * @param {keyof typeof GRAMMARS} [language]
 * @returns {{ text: string, kind?: string }[]}
 */
export function tokens(script, language) {
  if (!language || script.length > MAX_LENGTH) return [{ text: script }];
  const found = [];
  let end = 0;
  for (const match of script.matchAll(GRAMMARS[language])) {
    const kind = KINDS.find((_, index) => match[index + 1]);
    found.push({ text: script.slice(end, match.index) }, { text: match[0], kind });
    end = (match.index ?? 0) + match[0].length;
  }
  return [...found, { text: script.slice(end) }].filter(({ text }) => text);
}
