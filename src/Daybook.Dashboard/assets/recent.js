// The book has no index by time, so what is recent is read from the ends of its journals.
import { fetchJson } from './dom.js';
import { isEngineStream } from './engine.js';

const MaxPartitions = 64, MaxRecords = 1024, MaxPerPartition = 64, AtOnce = 4;

/** The end of each journal as it was last read. It is read again only if it has grown. */
let tails = new Map();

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

async function tailOf({ partition, head }, count) {
  if (tails.get(partition)?.head === head) return tails.get(partition);
  const { start, end } = await fetchJson(`api/records/${partition}`), events = await eventsBetween(partition, Math.max(start, end - count), end);
  return {
    head,
    events: events.filter(event => !isEngineStream(event.stream)).map(({ stream, version, type, time, commandId, offset }) =>
      ({ stream, version, type, time, commandId, position: `${partition}@${offset}` })),
  };
}

/** The events in the last records of the busiest partitions, newest first and without their bodies. */
export async function recentEvents() {
  const { count, rows } = await fetchJson('api/partitions');
  const chosen = rows.filter(row => row.owner && row.head > 0).sort((a, b) => b.recorded - a.recorded || b.head - a.head).slice(0, MaxPartitions);
  const records = Math.min(MaxPerPartition, Math.floor(MaxRecords / chosen.length)), read = new Map();
  // A partition that fails is counted as not read.
  await inParallel(chosen, row => tailOf(row, records).then(tail => read.set(row.partition, tail), () => {}));
  tails = read;
  const covered = read.size + rows.filter(row => row.owner && row.head === 0).length;
  return {
    events: [...read.values()].flatMap(tail => tail.events.toReversed()).sort((a, b) => new Date(b.time) - new Date(a.time)),
    limit: covered < count ? `Only ${covered} of ${count} partitions were read.` : '',
  };
}
