import { agoNode, each, el, eventPath, fetchJson, number, row, tableOf, text } from './dom.js';
import { isEngineEvent } from './engine.js';
import { recentEvents } from './recent.js';
import { rejectedList } from './rejected.js';
import { ofTenant, tenant } from './tenant.js';

const MaxCommands = 30, Interval = 5000;

const countColumns = [
  { name: 'Command', class: 'wrap', show: r => r.command },
  { name: 'Outcome', class: 'wrap', show: r => el(['rejected', 'conflict'].includes(r.outcome) ? 'span' : 'span.bad', null, r.outcome.replace('in_doubt', 'in doubt')) },
  { name: 'Count', class: 'n', show: r => number(r.count) },
  { name: 'Last', class: 'n', show: r => agoNode(r.last) },
];

const andMore = names => names.length > 1 ? `${names[0]} and ${names.length - 1} more` : names[0];

/** The distinct values of a field. The engine's events count only if the command recorded no others. */
const valuesOf = (events, field) => [...new Set((events.every(isEngineEvent) ? events : events.filter(event => !isEngineEvent(event))).map(event => event[field]))];

const commandColumns = [
  { name: 'Events', class: 'wrap', show: events => el('a', { href: eventPath(events[0]) }, andMore(valuesOf(events, 'type'))) },
  { name: 'Stream', class: 'wrap', show: events => andMore(valuesOf(events, 'stream')) },
  { name: 'When', class: 'n', show: events => agoNode(events[0].time) },
];

function section(title, columns, className = '') {
  const { table, body } = tableOf(columns), note = el('p');
  Object.assign(table, { className, hidden: true });
  return {
    node: el('section', { 'aria-label': title }, el('div.head', null, el('h2', null, title), note), table),
    show(items, keyOf, remark) {
      text(note, remark);
      each(body, items, keyOf, item => row(columns, item));
      table.hidden = items.length === 0;
    },
  };
}

/** The commands that were rejected, and those that most recently recorded events. */
export function activity() {
  const counts = section('Rejected or failed, by type', countColumns), rejected = rejectedList();
  const recent = section('Recent', commandColumns, 'recent');
  let loadedAt = -Infinity;
  counts.node.hidden = Boolean(tenant); // the metric does not know tenants
  return { node: el('div', null, counts.node, rejected.node, recent.node), refresh };

  async function refresh() {
    await showCounts();
    if (performance.now() - loadedAt < Interval) return;
    await Promise.all([rejected.refresh(), showRecent()]);
    loadedAt = performance.now();
  }

  /** Failures, and rejections by a behavior, leave no record. Only the metric has them. */
  async function showCounts() {
    const { rejections, hasPaused } = await fetchJson('api/history');
    counts.show(rejections, r => `${r.command}/${r.outcome}`,
      `${rejections.length ? 'In' : 'None in'} this process since it started.${hasPaused ? ' Under heavy load, only some were counted.' : ''}`);
  }

  async function showRecent() {
    const { items, limit } = await recentEvents(), commands = [...Map.groupBy(items, event => event.commandId).values()].slice(0, MaxCommands);
    recent.show(commands, its => its[0].commandId,
      `${commands.length ? 'Commands that recorded events, from all processes.' : `No recent command has recorded events${ofTenant}.`} ${limit}`);
  }
}
