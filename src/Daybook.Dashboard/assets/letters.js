import { possibleActions } from './actions.js';
import { byCause } from './causes.js';
import { each, el, fetchJson, number, plural, text, when } from './dom.js';
import { askForAll, askToDrop, askToReplay, isCommand, nameOf } from './letter-actions.js';
import { isShown, ofTenant, withPlainKeys } from './tenant.js';

const PageSize = 10;

/** A listing reads every letter from the coordinator, so a long one is repeated less often. */
const PausePerLetter = 10, LongestPause = 10_000;

/** Outlives the page, which is built again after a removal. */
let typed = '';

/** Shows a list one page at a time. */
function pager(what, draw) {
  let first = 0;
  const turn = by => () => {
    first += by;
    draw();
  };
  const range = el('span.soft'), back = el('button', { type: 'button', 'aria-label': `Previous ${what}`, click: turn(-PageSize) }, 'Previous');
  const next = el('button', { type: 'button', 'aria-label': `Next ${what}`, click: turn(PageSize) }, 'Next'), node = el('div.acts', null, back, range, next);
  return {
    node,
    pageOf(items) {
      if (first >= items.length) first = 0;
      node.hidden = items.length <= PageSize;
      back.disabled = first === 0;
      next.disabled = first + PageSize >= items.length;
      text(range, `${number(first + 1)}–${number(Math.min(first + PageSize, items.length))} of ${number(items.length)} ${what}`);
      return items.slice(first, first + PageSize);
    },
  };
}

/** The buttons for several letters. They act on those that were shown when they were clicked. */
function groupButtons(which, reload) {
  let letters = [];
  const replay = el('button', { type: 'button', click: () => askForAll('replay', letters, reload) });
  const drop = el('button.danger', { type: 'button', click: () => askForAll('drop', letters, reload) }), node = el('div.acts', { hidden: true }, replay, drop);
  node.show = (now, isOffered) => {
    letters = now;
    node.hidden = !isOffered;
    text(replay, `Replay ${which} ${number(now.length)}`);
    text(drop, `Drop ${which} ${number(now.length)}`);
  };
  return node;
}

const letterItem = (letter, showsError, mayAct, reload) => el('li', null,
  el('p.event', null,
    isCommand(letter) ? el('span.mono', null, nameOf(letter)) : el('a.mono', { href: `#/streams/${encodeURIComponent(letter.stream)}/${letter.version}` }, nameOf(letter)),
    el('span.mono.soft', null, `  ${letter.type}`),
    el('small.soft', null, ` – ${plural(letter.attempts, 'attempt')}, `, el('time', { datetime: letter.failedAt }, when(letter.failedAt)))),
  mayAct ? el('div', null,
    el('button.quiet', { type: 'button', 'aria-label': `Replay ${nameOf(letter)}`, click: () => askToReplay(letter, reload) }, 'Replay'),
    el('button.quiet.danger', { type: 'button', 'aria-label': `Drop ${nameOf(letter)}`, click: () => askToDrop(letter, reload) }, 'Drop')) : null,
  showsError ? el('p.why', null, letter.error) : null);

function causeCard(mayAct, reload) {
  let group = null;
  const title = el('h2'), why = el('p.why'), all = groupButtons('all', reload), list = el('ul'), pages = pager('letters', () => card.update(group));
  const card = el('section.cause', null, title, why, all, list, pages.node);
  card.update = now => {
    group = now;
    const { reaction, letters } = group, differs = letters.some(letter => letter.error !== letters[0].error);
    text(title, `${plural(letters.length, 'dead letter')} of ${reaction}`);
    text(why, `${differs ? 'Errors like: ' : ''}${letters[0].error}`);
    all.show(letters, mayAct && letters.length > 1);
    each(list, pages.pageOf(letters), letter => JSON.stringify([letter, differs]), letter => letterItem(letter, differs, mayAct, reload));
  };
  return card;
}

function matches(letter) {
  const searched = withPlainKeys(`${letter.reaction} ${nameOf(letter)} ${letter.type} ${letter.error}`).toLowerCase();
  return searched.includes(typed.trim().toLowerCase());
}

/** The events that reactions have given up on, by cause. */
export function letters(main) {
  let all = [], mayAct = false, dueAt = -Infinity, listings = 0;
  const lead = el('p.lead', { role: 'status' }), list = el('div.troubles', { role: 'group', 'aria-label': 'Dead letters' }), causes = pager('causes', draw);
  const filter = el('input.search', { type: 'search', 'aria-label': 'Filter dead letters', placeholder: 'Filter by reaction, stream, event type or error', value: typed, hidden: true, spellcheck: 'false', autocomplete: 'off', input: narrow });
  const everything = groupButtons('these', reload);
  causes.node.hidden = true;
  main.replaceChildren(el('h1', null, 'Dead letters'), lead, filter, everything, list, causes.node);
  return () => performance.now() < dueAt ? null : reload();

  function narrow() {
    typed = filter.value;
    draw();
  }

  async function reload() {
    const listing = ++listings, [actions, found] = await Promise.all([possibleActions(), fetchJson('api/dead-letters')]);
    if (listing !== listings) return;
    mayAct = actions.has('replay');
    all = found.filter(letter => isShown(letter.stream));
    dueAt = performance.now() + Math.min(LongestPause, PausePerLetter * all.length);
    draw();
  }

  function draw() {
    const shown = all.filter(matches), groups = byCause(shown);
    text(lead, !all.length ? `No dead letters${ofTenant}.`
      : shown.length < all.length ? `${number(shown.length)} of ${plural(all.length, 'dead letter')}${ofTenant} ${shown.length === 1 ? 'matches' : 'match'} the filter.`
        : `${plural(all.length, 'dead letter is', 'dead letters are')} waiting to be replayed or dropped${ofTenant}, with ${plural(groups.length, 'cause')}.`);
    filter.hidden = all.length === 0;
    everything.show(shown, mayAct && groups.length > 1);
    each(list, causes.pageOf(groups), group => group.key, () => causeCard(mayAct, reload));
  }
}
