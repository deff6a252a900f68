// An application that links here can name its own page, as in /dashboard/?back=/orders. Other sites are ignored.
import { el } from './dom.js';

const back = new URLSearchParams(location.search).get('back');
const target = back && URL.canParse(back, location.href) ? new URL(back, location.href).href : '';
if (target.startsWith(`${location.origin}/`))
  document.querySelector('header').after(el('p.back', null, el('a', { href: target }, '← Back to the application')));
