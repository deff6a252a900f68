import { ago, each, el, eventPath, fetchJson, number, row, tableOf, text, when } from './dom.js';
import { isEngineEvent } from './engine.js';
import { recentEvents } from './recent.js';

const MaxCommands = 30, Interval = 5000;

const rejectionColumns = [
  { name: 'Command', class: 'wrap', show: r => r.command },
  { name: 'Outcome', class: 'wrap', show: r => el(['rejected', 'conflict'].includes(r.outcome) ? 'span' : 'span.bad', null, r.outcome.replace('in_doubt', 'in doubt')) },
  { name: 'Count', class: 'n', show: r => number(r.count) },
  { name: 'Last', class: 'n', show: r => ago(r.last), title: r => when(r.last) },
];

const andMore = names => names.length > 1 ? `${names[0]} and ${names.length - 1} more` : names[0];

/** The distinct values of a field. The engine's events count only if the command recorded no others. */
const valuesOf = (events, field) => [...new Set((events.every(isEngineEvent) ? events : events.filter(event => !isEngineEvent(event))).map(event => event[field]))];

const commandColumns = [
  { name: 'Events', class: 'wrap', show: events => el('a', { href: eventPath(events[0]) }, andMore(valuesOf(events, 'type'))) },
  { name: 'Stream', class: 'wrap', show: events => andMore(valuesOf(events, 'stream')) },
  { name: 'When', class: 'n', show: events => ago(events[0].time), title: events => when(events[0].time) },
];

const section = (title, note, table) => el('section', { 'aria-label': title }, el('div.head', null, el('h2', null, title), note), table);

/** The commands that were rejected, and those that most recently recorded events. */
export function activity() {
  const rejected = tableOf(rejectionColumns), recent = tableOf(commandColumns), rejectedNote = el('p'), recentNote = el('p');
  let loadedAt = -Infinity;
  rejected.table.hidden = recent.table.hidden = true;
  recent.table.className = 'recent';
  return { node: el('div', null, section('Rejected or failed', rejectedNote, rejected.table), section('Recent', recentNote, recent.table)), refresh };

  async function refresh() {
    const { rejections, hasPaused } = await fetchJson('api/history');
    text(rejectedNote, `${rejections.length ? 'In' : 'None in'} this process since it started.${hasPaused ? ' Under heavy load, only some were counted.' : ''}`);
    each(rejected.body, rejections, r => `${r.command}/${r.outcome}`, r => row(rejectionColumns, r));
    rejected.table.hidden = rejections.length === 0;
    if (performance.now() - loadedAt < Interval) return;
    const { events, limit } = await recentEvents(), commands = [...Map.groupBy(events, event => event.commandId).values()].slice(0, MaxCommands);
    loadedAt = performance.now();
    text(recentNote, `${commands.length ? 'Commands that recorded events, from all processes.' : 'No recent command has recorded events.'} ${limit}`);
    each(recent.body, commands, its => its[0].commandId, its => row(commandColumns, its));
    recent.table.hidden = commands.length === 0;
  }
}
