// The book has no index by time, so what is recent is read from the ends of its journals.
import { fetchJson } from './dom.js';
import { isEngineStream } from './engine.js';
import { isShown, tenantQuery } from './tenant.js';

const MaxPartitions = 64, AtOnce = 4, MaxAge = 30_000;

let removedAt = -Infinity;
addEventListener('daybook-removal', () => removedAt = performance.now());

/** Runs `work` for each item, a few at a time. */
export function inParallel(items, work) {
  const waiting = [...items];
  return Promise.all(Array.from({ length: AtOnce }, async () => {
    while (waiting.length) await work(waiting.pop());
  }));
}

/** The events of a range of records, oldest first. Large records take several requests. */
export async function eventsBetween(partition, from, to) {
  const events = [];
  while (from < to) {
    const page = await fetchJson(`api/records/${partition}?from=${from}&count=${to - from}`);
    events.push(...page.events);
    from = page.next;
  }
  return events;
}

/** Makes a function that returns what `readTail` finds in the last records of the busiest partitions, newest first. */
function tailReader({ maxRecords, maxPerPartition }, readTail) {
  let tails = new Map(); // a journal is read again when it has grown, and after a while: a removal rewrites records in place
  const isFresh = (tail, head) => tail?.head === head && tail.readAt > removedAt && performance.now() - tail.readAt < MaxAge;
  const tailOf = async ({ partition, head }, records) =>
    isFresh(tails.get(partition), head) ? tails.get(partition) : { head, readAt: performance.now(), items: await readTail(partition, records) };
  return async () => {
    const { count, rows } = await fetchJson('api/partitions');
    const chosen = rows.filter(row => row.owner && row.head > 0).sort((a, b) => b.recorded - a.recorded || b.head - a.head).slice(0, MaxPartitions);
    const records = Math.min(maxPerPartition, Math.floor(maxRecords / chosen.length)), read = new Map();
    // A partition that fails is counted as not read.
    await inParallel(chosen, row => tailOf(row, records).then(tail => read.set(row.partition, tail), () => {}));
    tails = read;
    const covered = read.size + rows.filter(row => row.owner && row.head === 0).length;
    return {
      items: [...read.values()].flatMap(tail => tail.items).sort((a, b) => new Date(b.time) - new Date(a.time)),
      limit: covered < count ? `Only ${covered} of ${count} partitions were read.` : '',
    };
  };
}

/** The latest events, without their bodies. */
export const recentEvents = tailReader({ maxRecords: 1024, maxPerPartition: 64 }, async (partition, records) => {
  const { start, end } = await fetchJson(`api/records/${partition}`), events = await eventsBetween(partition, Math.max(start, end - records), end);
  return events.filter(event => !isEngineStream(event.stream) && isShown(event.stream)).toReversed().map(({ stream, version, type, time, commandId, offset }) =>
    ({ stream, version, type, time, commandId, position: `${partition}@${offset}` }));
});

/** The latest rejections and conflicts. The owners do the search, so it can go further back. */
export const recentRejections = tailReader({ maxRecords: 16_384, maxPerPartition: 1024 }, async (partition, records) =>
  (await fetchJson(`api/rejections/${partition}?records=${records}${tenantQuery}`)).commands);
