/* What the page of a cluster and the page of hosts share. */

/** Relative to the page, which an application may serve below any path. */
const PAGE = location.pathname.replace(/\/$/, '');

const find = id => document.getElementById(id);
const now = () => Math.round(performance.now() * 1000);

/** A new element. Whatever comes from nodes is added as text, never as markup. */
function make(tag, className = '', text = '') {
  const element = document.createElement(tag);
  element.className = className;
  element.textContent = text;
  return element;
}

/** Asks the page's server. If a request that `isFirst` in its round lacks a token, the page asks for one. */
async function request(path, method, isFirst) {
  const token = sessionStorage.getItem('token');
  const headers = token ? { Authorization: `Bearer ${token}` } : {};
  const response = await fetch(PAGE + path, { method, headers, signal: AbortSignal.timeout(5000) });
  if (isFirst) find('access').hidden = response.status !== 401;
  if (!response.ok) throw Object.assign(new Error((await response.text()).trim()), { status: response.status });
  return method === 'GET' ? response.json() : null;
}

find('access').addEventListener('submit', event => {
  event.preventDefault();
  sessionStorage.setItem('token', find('token').value);
});

/** The server's latest verdict, the same as that of `raftkit status`. */
let verdict = {};

/** Shows the verdict. The server asks all others for it, so a slow answer lengthens the pause. */
async function watchVerdict(path, period) {
  const since = performance.now();
  verdict = await request(path, 'GET', false).catch(() => ({}));
  find('verdict').textContent = verdict.text || '';
  find('verdict').classList.toggle('bad', verdict.isBad === true);
  setTimeout(() => watchVerdict(path, period), period + 2 * (performance.now() - since));
}

/** Why a round has failed. */
function explain(error) {
  return !find('access').hidden ? 'a token is needed'
    : error.status === 404 ? error.message
    : `this server does not answer: ${error.message}`;
}

/** Whether a node, host or group has a risk that needs an operator. */
const isAtRisk = view => (view?.risks || []).some(risk => risk.alarm);

/** A paragraph for each risk that the view's reason does not name already. */
const risksOf = view => (view?.risks || []).filter(risk => !view.reason?.includes(risk.description)).map(risk => {
  const line = make('p', risk.alarm ? 'risk alarm' : 'risk');
  line.dataset.risk = risk.kind;
  line.append(make('b', '', `${risk.alarm ? 'risk' : 'note'}: ${risk.kind.replaceAll('_', ' ')}`), risk.description);
  return line;
});
