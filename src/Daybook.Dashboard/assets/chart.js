import { el } from './dom.js';

const NS = 'http://www.w3.org/2000/svg';

/** A small chart over the last minutes: some lines on one scale that begins at zero, with its unit at two heights. */
export function chart(label, unitOf, lines) {
  const svg = document.createElementNS(NS, 'svg');
  svg.setAttribute('preserveAspectRatio', 'none');
  svg.setAttribute('aria-hidden', 'true');
  const paths = lines.map(line => svg.appendChild(Object.assign(document.createElementNS(NS, 'path'), {})));
  paths.forEach((path, i) => path.setAttribute('class', lines[i]));
  const marks = [0.5, 1].map(() => el('i', null, el('span')));
  const drawing = el('div.chart', { role: 'img', 'aria-label': label }, marks, svg);
  const start = el('span'), node = el('div', null, drawing, el('div.axis', { 'aria-hidden': 'true' }, start, el('span', null, 'now')));

  /** Each series has a value for each second; null where there is none. */
  node.draw = series => {
    const known = series[0].length, count = Math.max(known, 60), top = niceAbove(Math.max(...series.flat().map(value => value ?? 0)));
    svg.setAttribute('viewBox', `0 0 ${count - 1} 100`);
    series.forEach((values, i) => paths[i].setAttribute('d', pathOf(values, count - known, top, lines[i] === 'area')));
    drawing.classList.toggle('none', known === 0);
    marks.forEach((mark, i) => {
      mark.style.top = i === 0 ? '50%' : '0';
      mark.firstChild.textContent = unitOf(i === 0 ? top / 2 : top);
    });
    start.textContent = count < 120 ? `${count} s ago` : `${Math.round(count / 60)} min ago`;
  };
  return node;
}

/** `h0` draws a dot for a value that has no neighbors. */
function pathOf(values, start, top, isArea) {
  let path = '', before = null;
  values.forEach((value, i) => {
    const x = start + i;
    if (value === null) {
      if (isArea && before !== null) path += `V100Z`;
    } else {
      const y = (100 - 100 * value / top).toFixed(1);
      path += before === null ? (isArea ? `M${x} 100V${y}` : `M${x} ${y}h0`) : `L${x} ${y}`;
    }
    before = value;
  });
  return isArea && before !== null ? `${path}V100Z` : path;
}

/** 1, 2 or 5 with zeros: the next above a value. */
function niceAbove(value) {
  if (value <= 0) return 1;
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].map(step => step * power).find(step => step >= value * 0.999);
}
