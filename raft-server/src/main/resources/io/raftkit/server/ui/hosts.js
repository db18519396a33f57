/* Asks each host once a second for its summary and its first groups. No answer grows with the number of groups. */

const PERIOD = 1000;

/** A host whose answer takes longer than this many microseconds is shown as silent, and delays no other. */
const SLOW = 3e6;

const number = value => Math.round(value).toLocaleString('en');
const count = (value, one, many) => `${number(value)} ${Math.round(value) === 1 ? one : many}`;
const words = cause => cause.replaceAll('_', ' ');
const sum = (views, value) => views.reduce((total, view) => total + value(view), 0);

function cell(className, ...content) {
  const element = make('td', className);
  element.append(...content);
  return element;
}

/** Replaces only the rows that have changed, so that the others keep the focus and a selection. */
function showRows(body, rows) {
  rows.forEach((row, i) => {
    const old = body.children[i];
    if (!old) body.append(row);
    else if (!old.isEqualNode(row)) old.replaceWith(row);
  });
  while (body.children.length > rows.length) body.lastChild.remove();
}

/* ---- requests ---- */

/** For each host its latest answer, and since when the next one is awaited. */
const answers = new Map();

/** At most one request to a host is open. */
function askHost(id) {
  if (!answers.has(id)) answers.set(id, { view: undefined, since: null, rate: null });
  const answer = answers.get(id);
  if (answer.since !== null) return;
  answer.since = now();
  const text = wanted();
  request(`/hosts/${encodeURIComponent(id)}?find=${encodeURIComponent(text)}`, 'GET', false).catch(error => {
    answer.hasAddress = error.status !== 404;
    return null;
  }).then(view => {
    const before = answer.view;
    const isComparable = view && before && view.groups === before.groups && view.applied >= before.applied;
    if (!isComparable) answer.rate = null;
    else if (view.at > before.at) answer.rate = (view.applied - before.applied) / (view.at - before.at) * 1000;
    Object.assign(answer, { view, since: null });
    if (text !== wanted()) askHost(id);
    show();
  });
}

const wanted = () => find('find').value.trim();

/** Null for a host that does not answer; undefined before its first answer. */
function viewOf(id) {
  const answer = answers.get(id);
  return answer.since !== null && now() - answer.since > SLOW ? null : answer.view;
}

/* ---- hosts ---- */

/** Whether a host that does not answer is down. It may only serve no HTTP that this page's server can reach. */
function isDown(id, views) {
  const links = views.flatMap(view => view.hosts.filter(host => String(host.id) === id && 'connected' in host));
  return links.length ? !links.some(host => host.connected) : answers.get(id).hasAddress !== false;
}

function stateOf(view) {
  const state = Object.entries(view.causes).map(([cause, groups]) => make('span', 'tag bad', `${number(groups)} ${words(cause)}`));
  const lost = view.hosts.filter(host => host.connected === false).map(host => host.id);
  if (view.failure) state.unshift(make('span', 'tag bad', 'failed'), make('span', 'why', `${view.failure} `));
  if (view.missing) state.push(make('span', 'tag bad', `${number(view.missing)} missing`), make('span', 'why', `run raftkit group repair ${view.id} `));
  if (view.starting) state.push(make('span', 'weak', `${number(view.starting)} catching up `));
  if (view.drain && view.drain.remaining) state.push(make('span', 'weak', `draining: ${number(view.drain.remaining)} left `));
  if (lost.length) state.push(make('span', 'weak', `not connected to ${lost.join(', ')}`));
  if (!state.length && !isAtRisk(view)) state.push(make('span', 'good', 'healthy'));
  return [...state, ...risksOf(view)];
}

function hostRow(id, view, views) {
  const row = make('tr');
  row.dataset.host = id;
  if (!view) {
    const isAsked = view === null;
    const down = isAsked && isDown(id, views);
    row.dataset.state = down ? 'down' : 'unknown';
    const state = down ? [make('span', 'tag bad', 'down'), make('span', 'why', 'no answer')]
      : [make('span', 'why', isAsked ? 'this server does not reach it by HTTP' : 'asking')];
    row.append(cell('', id), cell('number', '–'), cell('number', '–'), cell('wide'),
      cell('number wide', '–'), cell('number wide', '–'), cell('', ...state));
    return row;
  }
  row.dataset.state = view.troubled || view.missing ? 'troubled' : 'up';
  const [share, part] = [make('div', 'share'), make('div')];
  part.style.width = `${view.leaders / Math.max(1, view.groups) * 100}%`;
  share.append(part);
  const { rate } = answers.get(id);
  row.append(cell('', id), cell('number', number(view.groups)), cell('number', number(view.leaders)), cell('wide', share),
    cell('number wide', number(view.quiet)), cell('number wide', rate === null ? '–' : number(rate)), cell('', ...stateOf(view)));
  return row;
}

/* ---- groups ---- */

/** The order in which the hosts choose their rows. */
const rank = row => (row.cause ? 0 : isAtRisk(row) ? 1 : row.missing ? 2 : 3);

/** Each group once, as the host with the worst trouble sees it, or else its leader. */
function merged(views) {
  const groups = new Map();
  for (const view of views) {
    for (const row of view.rows) {
      const known = groups.get(row.name);
      const isBetter = !known || rank(row) < rank(known) || (rank(row) === rank(known) && row.role === 'leader');
      if (isBetter) groups.set(row.name, { members: known && known.members, ...row, host: view.id });
    }
  }
  return [...groups.values()].sort((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1));
}

function groupRow(group) {
  const row = make('tr');
  row.dataset.group = group.name;
  row.dataset.cause = group.cause || '';
  const link = make('a', '', group.name);
  link.href = `${location.origin}${PAGE.replace(/\/ui$/, '')}/groups/${encodeURIComponent(group.name)}/ui`;
  const missing = group.missing || [];
  const members = (group.members || []).map(id => {
    const kind = missing.includes(id) ? 'missing' : id === group.leader ? 'leader' : '';
    return Object.assign(make('span', `tag ${kind}`, id), { title: kind });
  });
  const state = group.cause ? [make('span', 'tag bad', `${words(group.cause)} on ${group.host}`), make('span', 'why', group.reason)]
    : missing.length ? [make('span', 'weak', `serves without ${missing.join(', ')}`)]
    : isAtRisk(group) ? []
    : [make('span', 'good', 'healthy'), make('span', 'why', group.quiet ? ', quiet' : '')];
  if (group.moving) state.push(make('span', 'why', `, moves from ${group.host} to ${group.moving}`));
  state.push(...risksOf(group).filter(line => line.matches('.alarm')));
  row.append(cell('', link), cell('', ...members),
    cell('number wide', group.commitIndex === undefined ? '–' : number(group.commitIndex)), cell('', ...state));
  return row;
}

/* ---- everything ---- */

function summary(hostRows, views) {
  const down = hostRows.filter(row => row.dataset.state === 'down').map(row => row.dataset.host);
  const [troubled, degraded] = [sum(views, view => view.troubled), Math.round(sum(views, view => view.share.degraded))];
  const missing = sum(views, view => view.missing);
  const atRisk = views.filter(isAtRisk).length;
  const problems = [
    down.length && `${down.join(', ')} ${down.length === 1 ? 'is' : 'are'} down`,
    missing && count(missing, 'replica is missing', 'replicas are missing'),
    troubled && count(troubled, 'replica is in trouble', 'replicas are in trouble'),
    degraded && count(degraded, 'group serves without a member', 'groups serve without a member'),
    atRisk && count(atRisk, 'host reports a risk', 'hosts report a risk'),
  ].filter(Boolean);
  find('summary').textContent = problems.join(' · ') || `no trouble on ${count(views.length, 'host', 'hosts')}`;
  find('summary').classList.toggle('bad', problems.length > 0);
}

function show() {
  const ids = [...answers.keys()].sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const views = ids.map(viewOf).filter(Boolean);
  if (!views.length) return;
  document.body.classList.remove('unknown');
  const hostRows = ids.map(id => hostRow(id, viewOf(id), views));
  summary(hostRows, views);
  showRows(find('hosts'), hostRows);
  // Each host counts its share of a group, so that the sum counts each group once.
  const total = Math.max(Math.round(sum(views, view => view.share.groups)), ...views.map(view => view.groups));
  find('total').textContent = number(total);
  const groups = merged(views).filter(group => group.name.toLowerCase().includes(wanted().toLowerCase()));
  const shown = groups.slice(0, views[0].maxRows);
  showRows(find('groups'), shown.map(groupRow));
  const hasMore = groups.length > shown.length || views.some(view => view.matches > view.rows.length);
  find('more').textContent = hasMore ? `These are the first ${shown.length}. Type a part of a name to find others.`
    : shown.length ? '' : wanted() ? 'No group has such a name.' : 'There are no groups yet.';
}

async function run() {
  try {
    const { hosts } = await request('/hosts', 'GET', true);
    [...answers.keys()].filter(id => !hosts.includes(id)).forEach(id => answers.delete(id));
    hosts.forEach(askHost);
    show();
  } catch (error) {
    answers.clear();
    find('summary').textContent = explain(error);
    find('summary').classList.add('bad');
    document.body.classList.add('unknown');
  }
  setTimeout(run, PERIOD);
}

find('find').addEventListener('input', () => [...answers.keys()].forEach(askHost));
run();
watchVerdict('/hosts?verdict', 3 * PERIOD);
