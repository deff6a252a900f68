// What Daybook runs and records for itself. Lists leave it out while it is healthy.
import { fetchJson } from './dom.js';

const timerTable = /^(Projection )?daybook_timers( v\d+)?$/, timerReactions = /^(Reaction ')?(failed_)?timers'?$/;

const isInTrouble = row => ['Parked', 'Stopped', 'Retrying'].includes(row.state) || row.lag >= 1000 || row.deadLetters > 0 || Boolean(row.error);

/** Whether a projection or reaction belongs to the timers. */
export const runsTimers = row => timerTable.test(row.name) || (row.kind !== 'projection' && timerReactions.test(row.name));

/** Without timers, their reaction names are free for the application. */
export function withoutHealthyEngineRows(rows) {
  const hasTimers = rows.some(row => timerTable.test(row.name));
  return rows.filter(row => !hasTimers || !runsTimers(row) || isInTrouble(row));
}

export const isEngineEvent = ({ type }) => /^daybook\.(command-(scheduled|cancelled)|timers?-\w+|value-(taken|freed))\.v\d+$/.test(type);

export const categoryOf = stream => stream.split('/')[0];

const engineCategories = new Map([['daybook.timers', true], ['daybook.operators', true]]);

/** Knows the categories of unique values only after `learnCategories`. */
export const isEngineStream = stream => engineCategories.get(categoryOf(stream)) === true;

/** Unique values are kept in categories such as `member.email`. Only their events tell them from the application's. */
export async function learnCategories(streams) {
  for (const { stream } of streams) {
    const category = categoryOf(stream);
    if (!category.includes('.') || engineCategories.has(category)) continue;
    const { events } = await fetchJson(`api/events?stream=${encodeURIComponent(stream)}`);
    engineCategories.set(category, events.some(event => event.type.startsWith('daybook.value-')));
  }
}
