import { el, when } from './dom.js';
import { aggregatesOf, pathOf } from './lookup.js';

const Removed = 'Removed with a deleted aggregate';

const factsOf = command => [
  ['Time', el('time', { datetime: command.time }, when(command.time))],
  ['Command', command.type ?? (command.isRemoved ? Removed : 'A type that this process does not handle, or that is no longer recorded')],
  ['Aggregates', aggregatesOf(command)],
  ['User', command.user ?? (command.isRemoved ? Removed : 'Not recorded')],
  ['Tenant', command.tenant],
  ['Correlation', command.correlationId && el('a', { href: pathOf('timeline', command.correlationId, command.tenant) }, command.correlationId)],
  ...Object.entries(command.headers ?? {}).map(([name, value]) => ['Header', `${name}: ${value}`]),
].filter(([, value]) => value);

/** When a command was decided, what it was, and who sent it, as items of a list. There are none if the book does not remember it. */
export const facts = command => (command.error ? [['Details', command.error.message]] : command.time ? factsOf(command) : [])
  .flatMap(([name, value]) => [el('dt', null, name), el('dd', null, value)]);
