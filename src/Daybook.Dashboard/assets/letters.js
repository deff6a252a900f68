import { askToDrop, askToReplay, isCommand, possibleActions } from './actions.js';
import { each, el, fetchJson, plural, text, when } from './dom.js';
import { isShown, ofTenant } from './tenant.js';

/** A listing reads every letter from the coordinator, so it is repeated less often than the other pages' data. */
const interval = 10_000;

const letterItem = (letter, actions, reload) => el('li', null,
  el('b', null, `${letter.reaction} `), `gave up after ${plural(letter.attempts, 'attempt')}, `,
  el('time.soft', { datetime: letter.failedAt }, when(letter.failedAt)),
  el('p.event', null, 'at ',
    isCommand(letter) ? el('span.mono', null, `${letter.stream} · ${letter.version}`) :
      el('a.mono', { href: `#/streams/${encodeURIComponent(letter.stream)}/${letter.version}` }, `${letter.stream} · ${letter.version}`),
    el('span.mono.soft', null, `  ${letter.type}`)),
  el('p.why', { title: letter.error }, letter.error),
  actions.has('replay') ? el('div.acts', null,
    el('button', { type: 'button', click: () => askToReplay(letter, reload) }, 'Replay'),
    el('button.danger', { type: 'button', click: () => askToDrop(letter, reload) }, 'Drop')) : null);

/** The events that reactions have given up on. */
export function letters(main) {
  const lead = el('p.lead', { role: 'status' }), list = el('ul.troubles', { 'aria-label': 'Dead letters', hidden: true });
  let loadedAt = -Infinity;
  main.replaceChildren(el('h1', null, 'Dead letters'), lead, list);
  return () => performance.now() - loadedAt < interval ? null : reload();

  async function reload() {
    const [actions, all] = await Promise.all([possibleActions(), fetchJson('api/dead-letters').then(found => found.filter(letter => isShown(letter.stream)))]);
    loadedAt = performance.now();
    text(lead, all.length ? `${plural(all.length, 'dead letter is', 'dead letters are')} waiting to be replayed or dropped${ofTenant}.` : `No dead letters${ofTenant}.`);
    each(list, all, letter => `${letter.id}/${letter.stream}/${letter.version}/${letter.attempts}`, letter => letterItem(letter, actions, reload));
    list.hidden = all.length === 0;
  }
}
