import { fetchJson, number } from './dom.js';

/** The server's page, how many new events an update appends at most, and how many later ones a jump shows. */
const PageSize = 50, MaxAppended = 500, Above = 4;

/** The loaded events of a stream, newest first. They never have a gap, but may end before the stream does. */
export function eventWindow(name) {
  let queue = Promise.resolve();
  const read = before => fetchJson(`api/events?stream=${encodeURIComponent(name)}${before ? `&before=${before}` : ''}`);
  const top = () => events.shown[0]?.version ?? 0, bottom = () => events.shown.at(-1)?.version ?? 0;

  /** Each change starts from the result of the previous one. */
  const inTurn = change => (...values) => queue = queue.catch(() => {}).then(() => change(...values));

  const events = {
    shown: [], newest: [], last: 0, isAggregate: false, isTruncated: false,
    get laterCount() { return events.last - top(); },
    update: inTurn(update), include: inTurn(include), earlier: inTurn(earlier), later: inTurn(later),
  };
  return events;

  function replace(page) {
    events.shown = page.events;
    events.isTruncated = page.isTruncated;
  }

  /** Puts a page on top. If the events between are gone, only the page is left. */
  function append(page) {
    const oldest = page.events.at(-1)?.version;
    if (oldest <= top() + 1 && oldest > bottom()) events.shown = [...page.events, ...events.shown.filter(event => event.version < oldest)];
    else replace(page);
  }

  /** Reads the end of the stream. After a large burst, it moves there only for a reader who follows the end. */
  async function update(follows) {
    const page = await read(), newest = page.events, isAtEnd = events.laterCount === 0, isNear = top() > 0 && page.version - top() <= MaxAppended;
    while (isAtEnd && isNear && !page.isTruncated && page.events.at(-1)?.version > top() + 1) {
      const more = await read(page.events.at(-1).version);
      if (!more.events.length) break;
      Object.assign(page, { events: [...page.events, ...more.events], isTruncated: more.isTruncated });
    }
    if (!top() || !page.version || (isAtEnd && isNear) || follows()) append(page);
    Object.assign(events, { newest, last: page.version, isAggregate: page.isAggregate });
  }

  async function include(version, isWanted) {
    if (!isWanted() || (version >= bottom() && version <= top())) return;
    const page = await read(Math.min(version + Above + 1, events.last + 1));
    if (page.events.length) replace(page);
    if (version < bottom()) throw new Error(`Version ${number(version)} was truncated or has expired.`);
  }

  async function earlier() {
    const page = await read(bottom());
    events.shown = [...events.shown, ...page.events];
    events.isTruncated = page.isTruncated;
  }

  async function later() {
    const page = await read(Math.min(top() + PageSize, events.last) + 1);
    if (page.events.length) append(page);
    else replace(await read(events.last + 1));
  }
}
