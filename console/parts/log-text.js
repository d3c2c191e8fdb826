// Parses ANSI colours and groups in log output; pure.

/**
 * Escape sequences of terminals (ECMA-48): control sequences, operating system commands, and choices of a character
 * set.
 */
const ESCAPES = /\x1b(?:\[([0-?]*)[ -/]*([@-~])|\][^\x07\x1b]*(?:\x07|\x1b\\)?|\([0-~])/g;

/**
 * The pieces of a line, each with its classes. Of a line that overwrites itself, the last state counts.
 * @param {string} line
 */
export function pieces(line) {
  const parts = (line.split('\r').filter(Boolean).pop() ?? '').split(ESCAPES);
  const found = [];
  let [colour, weight] = ['', ''];
  for (let index = 0; index < parts.length; index += 3) {
    if (parts[index]) found.push({ text: parts[index], look: colour + weight });
    const codes = parts[index + 2] === 'm' ? parts[index + 1].split(';').map(Number) : [];
    for (let code; (code = codes.shift()) !== undefined; ) {
      if (code === 0 || code === 39) colour = '';
      if (code === 0 || code === 22) weight = '';
      if (code === 1) weight = '.bold';
      if ((code >= 30 && code <= 37) || (code >= 90 && code <= 97)) colour = `.ansi${code % 10}`;
      if (code === 38 || code === 48) codes.splice(0, codes[0] === 5 ? 2 : 4);
    }
  }
  return found;
}

/**
 * The title of the group that a line opens.
 * @param {LogLine} line
 */
export const groupTitle = line => (line.l.startsWith('::group::') ? line.l.slice(9) || '…' : '');

/**
 * The lines that are seen while the groups at the offsets `folded` are closed.
 * @param {LogLine[]} lines
 * @param {Set<number>} folded
 */
export function unfolded(lines, folded) {
  let isHidden = false;
  return lines.filter(line => {
    const isEnd = line.l.startsWith('::endgroup::');
    if (!isEnd && !groupTitle(line)) return !isHidden;
    isHidden = folded.has(line.o);
    return !isEnd;
  });
}
