/* Asks each node for its state twice a second, and shows it. The time line uses the lanes of canvas.js. */

const PERIOD = 500;
const SHOWN = 60e6;
const CELLS = 20;
const MOST_EVENTS = 100;
const LANE = 46;

/** A node whose answer takes longer than this many microseconds is shown as down, and delays no other. */
const SLOW = 2e6;

/* ---- requests ---- */

const ask = (path, method = 'GET') => request(`/nodes${path}`, method, path === '');

/** For each node its latest answer, and since when the next one is awaited. */
const answers = new Map();

/** The state of a node, or null. At most one request to it is open, and a round waits for that only briefly. */
async function viewOf(id) {
  const isFirst = !answers.has(id); // a server's first request to another one is slow
  if (isFirst) answers.set(id, { view: null, since: null });
  const answer = answers.get(id);
  if (answer.since === null) {
    answer.since = now();
    const asked = ask(`/${encodeURIComponent(id)}`).catch(() => null)
      .then(view => Object.assign(answer, { view, since: null }));
    await (isFirst ? asked : Promise.race([asked, new Promise(resolve => setTimeout(resolve, SLOW / 2000))]));
  }
  return answer.since !== null && now() - answer.since > SLOW ? null : answer.view;
}

/* ---- nodes ---- */

const cards = new Map();

function cardOf(id, canControl) {
  if (!cards.has(id)) {
    const card = make('article');
    card.dataset.node = id;
    const [heading, role] = [make('h3', '', id), make('span')];
    heading.append(role);
    const [links, log, position, reason] = [make('p', 'links'), make('div', 'log'), make('p'), make('p', 'reason')];
    log.setAttribute('role', 'img');
    for (let i = 0; i < CELLS; i++) log.append(make('i'));
    const [version, risks] = [make('p', 'version'), make('div')];
    card.append(heading, links, log, position, version, reason, risks);
    const power = make('button', 'power');
    const cut = make('button', 'cut');
    if (canControl) {
      const actions = make('p', 'actions');
      actions.append(power, cut);
      card.append(actions);
    }
    for (const button of [power, cut]) {
      button.type = 'button';
      button.addEventListener('click', () => control(id, button));
    }
    find('nodes').append(card);
    cards.set(id, { card, role, links, log, position, version, reason, risks, power, cut });
  }
  return cards.get(id);
}

/** Drops the cards and lanes of nodes that are no members any more. */
function keepOnly(ids) {
  for (const [id, { card }] of cards) {
    if (!ids.includes(id)) {
      card.remove();
      cards.delete(id);
      answers.delete(id);
      note(`${id} is no member any more`);
    }
  }
  const kept = nodes.filter(node => ids.includes(node.name));
  nodes.splice(0, nodes.length, ...kept);
  nodes.forEach((node, place) => { node.place = place; });
}

/** Without its own server, the page knows nothing about any node. */
function showUnknown(why) {
  find('summary').textContent = why;
  find('summary').classList.add('bad');
  find('notice').textContent = '';
  showFigures(null);
  answers.clear();
  for (const [id, card] of cards) {
    showNode(id, null, [], false);
    card.card.dataset.role = card.role.textContent = 'unknown';
    card.links.textContent = '';
    card.power.disabled = true;
  }
  nodes.forEach(node => { node.isInterrupted = true; });
  document.body.classList.add('unknown');
}

async function control(id, button) {
  const action = button.dataset.action;
  button.disabled = true;
  note(`${id}: ${action}`);
  faults.push({ at: now(), id: '', kind: action, what: `${id}: ${action}` });
  try {
    await ask(`/${encodeURIComponent(id)}/${action}`, 'POST');
  } catch (error) {
    note(`${id}: ${error.message}`);
  }
  button.disabled = false;
}

function offer(button, action, text) {
  button.dataset.action = action;
  button.textContent = text;
}

/** The last entries of the longest log; each node shows which of them it has, and which are committed. */
function showLog(log, view, top) {
  const first = Math.max(1, top - CELLS + 1);
  [...log.children].forEach((cell, i) => {
    const index = first + i;
    const state = !view || index > view.last ? '' : index <= view.committed ? 'committed' : 'held';
    cell.className = state + (index % 5 === 0 ? ' fifth' : '');
  });
}

/** A node's application version, and why it holds a new one back. */
function versionOf(id, view) {
  const runs = view && !view.isRemote && view.supportedApplicationVersion;
  const active = runs && runs !== view.applicationVersion ? `, ${view.applicationVersion} is active` : '';
  const hold = Object.hasOwn(verdict.holds || {}, id) && verdict.holds[id];
  return [runs && `application version ${runs}${active}`, hold].filter(Boolean).join(' · ');
}

function showNode(id, view, all, canControl) {
  const card = cardOf(id, canControl);
  const top = Math.max(1, ...all.filter(Boolean).map(each => each.last));
  card.card.style.setProperty('--role', view ? `var(--${view.role})` : 'var(--down)');
  card.card.dataset.role = view ? view.role : 'down';
  card.role.textContent = view ? view.role : 'down';
  card.links.textContent = !view ? 'no answer'
    : view.isRemote ? 'as its leader sees it'
    : `term ${view.term} · ${view.connected.length ? 'connected to ' + view.connected.join(', ')
      : all.length === 1 ? 'the only member' : 'not connected'}`;
  const behind = view ? top - view.last : 0;
  const position = !view ? ''
    : `entry ${view.committed.toLocaleString('en')} committed${behind > 4 ? `, ${behind.toLocaleString('en')} missing` : ''}`;
  card.position.textContent = position;
  card.version.textContent = versionOf(id, view);
  card.version.hidden = !card.version.textContent;
  card.log.setAttribute('aria-label', position || 'no answer');
  card.card.dataset.committed = view ? view.committed : -1;
  showLog(card.log, view, top);
  const cause = view && view.reason && view.cause && view.cause !== 'other' ? view.cause : '';
  card.card.dataset.cause = cause;
  card.reason.replaceChildren(...(cause ? [make('b', '', cause.replaceAll('_', ' '))] : []), view ? view.reason : '');
  const risks = risksOf(view);
  const hasChanged = risks.map(line => line.textContent).join('') !== card.risks.textContent;
  if (hasChanged) card.risks.replaceChildren(...risks); // otherwise a selection stays
  offer(card.power, view ? 'crash' : 'restart', view ? 'Crash' : 'Restart');
  offer(card.cut, view && view.isCut ? 'heal' : 'cut', view && view.isCut ? 'Heal' : 'Cut off');
  card.cut.disabled = !view;
}

/* ---- figures ---- */

let samples = [];

/** Rate and times of the last five seconds. */
function showFigures(leader) {
  if (!leader) {
    samples = [];
    find('rate').textContent = '–';
    find('stages').replaceChildren(make('dd', 'none', 'no leader answers'));
    return;
  }
  samples.push({ at: now(), term: leader.term, committed: leader.committed, stages: leader.stages });
  samples = samples.filter(each => each.at > now() - 5e6 && each.term === leader.term);
  const [before, last] = [samples[0], samples[samples.length - 1]];
  if (last.at - before.at < 8e5) return;
  const rate = (last.committed - before.committed) / (last.at - before.at) * 1e6;
  find('rate').textContent = Math.round(rate).toLocaleString('en');
  const times = ['queue', 'leader_disk', 'network', 'follower_disk', 'apply'].map(stage => {
    const [[count, seconds], [countBefore, secondsBefore]] = [last, before].map(each => each.stages[stage] || [0, 0]);
    const isMeasured = count > countBefore && seconds >= secondsBefore; // both fall when a member is removed
    return { stage, millis: isMeasured ? (seconds - secondsBefore) / (count - countBefore) * 1000 : null };
  });
  const longest = Math.max(.001, ...times.map(each => each.millis || 0));
  find('stages').replaceChildren(...(times.every(each => each.millis === null)
    ? [make('dd', 'none', 'nothing was written in the last five seconds')]
    : times.flatMap(({ stage, millis }) => {
      const bar = make('div', 'bar');
      bar.style.width = `${(millis || 0) / longest * 100}%`;
      const cell = make('dd');
      cell.append(bar);
      return [make('dt', '', stage.replace('_', "'s ")), cell, make('dd', 'time', millis === null ? '–' : `${millis.toFixed(2)} ms`)];
    })));
}

/* ---- time line ---- */

function note(text) {
  const item = make('li');
  item.append(make('time', '', new Date().toLocaleTimeString('en-GB')), text);
  find('events').prepend(item);
  while (find('events').children.length > MOST_EVENTS) find('events').lastChild.remove();
}

function lane(id) {
  let node = nodes.find(each => each.name === id);
  if (!node) {
    node = { name: id, place: nodes.length, statuses: [], logs: [], spans: [], parts: [], traffic: [] };
    nodes.push(node);
  }
  return node;
}

/** Extends the last part of a lane, or begins another if the role or term has changed. */
function record(id, view) {
  const node = lane(id);
  const last = node.parts[node.parts.length - 1];
  const [up, role, term] = [Boolean(view), view ? view.role : undefined, view ? view.term : undefined];
  const isSame = last && !node.isInterrupted && last.up === up && last.role === role && last.term === term;
  if (last && !node.isInterrupted) last.until = now();
  node.isInterrupted = false;
  if (!isSame) {
    node.parts.push({ from: now(), until: now(), up, role, term, after: last || null });
    node.statuses.push({ at: now(), up, role, term, commit: 0 });
    if (!up && last) note(`${id} does not answer`);
    if (up && last && !last.up) note(`${id} is back`);
    if (role === 'leader') note(`${id} leads term ${term}`);
  }
  node.parts = node.parts.filter(part => part.until > now() - 30 * SHOWN);
  if (node.statuses.length > 1000) node.statuses.splice(0, 500);
}

function showTime() {
  data.until = now();
  data.from = Math.max(0, data.until - 30 * SHOWN);
  Object.assign(view, { from: Math.max(data.from, data.until - SHOWN), until: Math.max(data.until, 1e6) });
  front.font = `bold ${FONT}`;
  const longest = Math.max(0, ...nodes.map(node => front.measureText(node.name).width));
  GUTTER = Math.max(84, Math.min(Math.ceil(longest) + 26, Math.floor(canvas.clientWidth * .4)));
  canvas.style.height = `${AXIS + NETWORK + OVERVIEW + LANE * nodes.length}px`;
  redraw();
}

/* ---- everything, twice a second ---- */

let members = '';

function summary(views, ids) {
  const leader = views.filter(each => each && each.role === 'leader').sort((a, b) => b.term - a.term)[0];
  const text = leader ? `${ids[views.indexOf(leader)]} leads term ${leader.term}` : 'no leader';
  const atRisk = ids.filter((id, i) => isAtRisk(views[i]));
  find('summary').textContent = text + (atRisk.length ? ` · risk at ${atRisk.join(', ')}` : '');
  find('summary').classList.toggle('bad', !leader || atRisk.length > 0);
  const latest = leader ? leader.members.join(', ') : members;
  if (latest !== members) note(`members: ${latest}`);
  members = latest;
  return leader;
}

/** What the leader knows about a node that cannot be asked, because this server does not know its HTTP address. */
function asSeenBy(leader, id) {
  if (!leader || !leader.connected.includes(id)) return null;
  const last = leader.matches[id] || 0;
  const committed = Math.min(last, leader.committed);
  const role = leader.members.includes(id) ? 'follower' : 'learner';
  return { ...leader, role, last, committed, connected: [], reason: '', cause: '', risks: [], isRemote: true };
}

async function poll() {
  const { nodes: listed, canControl, notice } = await ask('');
  const asked = await Promise.all(listed.map(viewOf));
  const leading = canControl ? null : asked.find(each => each && each.role === 'leader');
  // The list of a server that is cut off or removed may be out of date.
  const isMember = id => leading && leading.members.some(member => member.split(' ')[0] === id);
  const ids = listed.filter((id, i) => !asked[i] || asked[i].cause !== 'removed' || isMember(id));
  const views = ids.map(id => asked[listed.indexOf(id)] || asSeenBy(leading, id));
  if (document.body.classList.contains('unknown')) cards.forEach(card => { card.power.disabled = false; });
  document.body.classList.remove('unknown');
  find('notice').textContent = notice || '';
  keepOnly(ids);
  ids.forEach((id, i) => {
    showNode(id, views[i], views, canControl);
    record(id, views[i]);
  });
  showFigures(summary(views, ids));
  showTime();
}

async function run() {
  readColors();
  try {
    await poll();
  } catch (error) {
    showUnknown(explain(error));
  }
  setTimeout(run, PERIOD);
}

/** The page of a group names it, and leads back to the hosts. */
function showGroup() {
  const [, prefix, name] = PAGE.match(/^(.*)\/groups\/([^/]+)\/ui$/) || [];
  if (!name) return;
  const back = make('a', '', 'All groups');
  back.href = `${location.origin}${prefix}/ui`;
  document.querySelector('h1').replaceChildren(back, ` / ${name}`);
  document.title = `${name} - RaftKit`;
}

showGroup();
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', readColors);
run();
watchVerdict('/verdict', 2 * PERIOD);
