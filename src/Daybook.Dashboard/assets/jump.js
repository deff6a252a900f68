import { el, fetchJson, localZone, plural, when } from './dom.js';

const datePattern = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d)?)?$/;

/** This date leads to the first event that is retained, which need not be version 1. */
const LongAgo = '1000-01-01';

/** A date with an optional time, on the reader's clock unless it has an offset. Null if it is none. */
function timeOf(typed) {
  const [, day, clock = '00:00', offset = ''] = datePattern.exec(typed) ?? [], time = new Date(`${day}T${clock}${offset}`);
  return day && !isNaN(time) && new Date(day).toJSON().startsWith(day) ? time : null; // 31 February would become a day in March
}

/** The version that a number or a date stands for, with a note if the stream ends before it. */
export async function versionOf(stream, typed, last) {
  if (/^\d+(,\d{3})*$/.test(typed)) {
    const version = Math.max(1, Number(typed.replaceAll(',', '')));
    return version <= last ? { version } : { version: last, note: `The stream has only ${plural(last, 'event')}. The last one is shown.` };
  }
  const time = timeOf(typed);
  if (!time) throw new Error(`'${typed}' is not a version or a date. Enter one such as 17, 2026-03-31 or 2026-03-31 14:00.`);
  const { version } = await fetchJson(`api/version?${new URLSearchParams({ stream, time: time.toJSON() })}`);
  if (version === 1 && typed !== LongAgo) return { version, note: `Nothing was recorded before ${when(time)}. The first event is shown.` };
  return version ? { version } : { version: last, note: `The stream has no event since ${when(time)}. The last one is shown.` };
}

/** The form that goes to a version or date. */
export function jumpForm(go, last) {
  const input = el('input', { type: 'text', required: true, placeholder: '17 or 2026-03-31 14:00', spellcheck: 'false', autocomplete: 'off' });
  return el('form.filter.jump', { hidden: true, submit: event => { event.preventDefault(); go(input.value.trim()); } },
    el('label', null, `Go to a version or date (${localZone})`, input), el('button', { type: 'submit' }, 'Go'),
    el('button', { type: 'button', click: () => go(LongAgo) }, 'First'), el('button', { type: 'button', click: () => go(`${last()}`) }, 'Latest'));
}
