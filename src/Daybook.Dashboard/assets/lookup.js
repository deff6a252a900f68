// What the pages that look up commands share.
import { el } from './dom.js';
import { tenant } from './tenant.js';

export const PersonalDetail = 'The detail contains personal data.', RemovedReason = 'Its reason was removed with a deleted aggregate.';

/** The address of a page with arguments. */
export const pathOf = (page, ...values) => `#/${page}/${values.map(value => encodeURIComponent(value ?? '')).join('/')}`.replace(/\/+$/, '');

/** The tenant that the whole dashboard is limited to, if any. */
export const defaultTenant = () => tenant;

/** A form that opens a page with its values. Each field is a label and a placeholder; the first is required. */
export function lookupForm(page, fields, values) {
  const inputs = fields.map(([label, placeholder], i) => Object.assign(
    el('input', { type: 'search', 'aria-label': label, placeholder, required: i === 0, readonly: label === 'Tenant' && Boolean(tenant), spellcheck: 'false', autocomplete: 'off' }), { value: values[i] ?? '' }));
  return el('form.search.lookup', { submit }, inputs, el('button', { type: 'submit' }, 'Find'));

  function submit(event) {
    event.preventDefault();
    const before = location.hash;
    location.hash = pathOf(page, ...inputs.map(input => input.value.trim()));
    if (location.hash === before) dispatchEvent(new HashChangeEvent('hashchange'));
  }
}

/** The page of a command. It decrypts the detail of a rejection unless it is told that the detail is personal. */
export const commandLink = command => el('a.mono', { href: `#/commands/${command.command}${command.hasPersonalDetail ? '/personal' : command.position ? `/${command.position}` : ''}` }, command.command);

/** A cell with a main line and smaller ones below it. */
export const lines = (first, ...more) => el('div', null, first, more.filter(Boolean).map(line => el('div.soft', null, line)));

export const typeOf = command => command.type ?? (command.isRemoved ? 'Removed command' : 'Unknown type');

/** A deletion stores a reason of its own in place of the original one. */
const lacksReason = command => command.isRemoved && command.outcome !== 'conflict' && command.reason !== 'conflict';

export const reasonOf = command => command.outcome === 'conflict' ? 'conflict' : lacksReason(command) ? 'reason removed' : command.reason;

export const detailOf = command => command.outcome === 'conflict' ? `The stream was at version ${command.version}.`
  : lacksReason(command) ? RemovedReason : command.hasPersonalDetail ? PersonalDetail : command.detail;

/** Links to the aggregates of a command, or why they are not known. */
export function aggregatesOf({ aggregates, hasAllAggregates, outcome, isRemoved }) {
  if (!aggregates.length) return [isRemoved ? 'Deleted' : hasAllAggregates ? 'None got events' : outcome === 'accepted' ? 'Not known; its record was deleted' : 'Not recorded'];
  return [...aggregates.flatMap((stream, i) => [i ? ', ' : '', el('a', { href: pathOf('streams', stream) }, stream)]), hasAllAggregates ? '' : ', and maybe others'];
}
