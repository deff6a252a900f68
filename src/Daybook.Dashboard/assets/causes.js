// Errors usually quote their event, so dead letters are grouped by what is left without those values.

const natural = new Intl.Collator('en', { numeric: true });

const inOrder = (a, b) => natural.compare(a.stream, b.stream) || (a.stream > b.stream) - (a.stream < b.stream) || a.version - b.version;

/** A status code with the word before it, a quoted text, or a word. */
const parts = /(\b(?:status|code|error|http|success):? \d{1,5}\b)|'[^']*'|"[^"]*"|\S+/gi;

/** An error without quoted texts, ids, numbers, addresses and the key of its stream. Exception types and status codes stay. */
function patternOf({ error, stream }) {
  const key = stream.slice(stream.lastIndexOf('/') + 1);
  const varies = part => !/Exception\b/.test(part) && (/^['"]|[\d@]/.test(part) || part.split(/[/.,:;!?()]/).includes(key));
  return error.replace(parts, (part, code) => !code && varies(part) ? '…' : part);
}

/** The letters by reaction and cause, with the largest group first. Streams and versions are in numeric order. */
export function byCause(letters) {
  const groups = new Map();
  for (const letter of letters.toSorted(inOrder)) {
    const key = JSON.stringify([letter.reaction, patternOf(letter)]);
    if (!groups.has(key)) groups.set(key, { key, reaction: letter.reaction, letters: [] });
    groups.get(key).letters.push(letter);
  }
  return [...groups.values()].sort((a, b) => b.letters.length - a.letters.length || natural.compare(a.key, b.key));
}

/** Each stream's letters for one reaction, oldest first. */
export function byStream(letters) {
  const streams = new Map();
  for (const letter of letters.toSorted(inOrder)) {
    const key = JSON.stringify([letter.reaction, letter.stream]);
    if (!streams.has(key)) streams.set(key, []);
    streams.get(key).push(letter);
  }
  return [...streams.values()];
}
