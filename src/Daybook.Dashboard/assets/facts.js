import { el, fetchJson, when } from './dom.js';
import { aggregatesOf, pathOf } from './lookup.js';

const factsOf = command => [
  ['Time', el('time', { datetime: command.time }, when(command.time))],
  ['Command', command.type ?? 'A type that this process does not handle'],
  ['Aggregates', aggregatesOf(command)],
  ['User', command.user ?? 'Not recorded'],
  ['Tenant', command.tenant],
  ['Correlation', command.correlationId && el('a', { href: pathOf('timeline', command.correlationId, command.tenant) }, command.correlationId)],
  ...Object.entries(command.headers ?? {}).map(([name, value]) => ['Header', `${name}: ${value}`]),
].filter(([, value]) => value);

/** When a command was decided, what it was, and who sent it. It stays empty for a command that the book does not remember. */
export function facts(id) {
  const list = el('dl.about', { 'aria-label': 'About the command' });
  fetchJson(`api/outcomes/${id}`).then(
    command => command.time && list.replaceChildren(...factsOf(command).flatMap(([name, value]) => [el('dt', null, name), el('dd', null, value)])),
    error => list.replaceChildren(el('dt', null, 'Details'), el('dd', null, error.message)));
  return list;
}
