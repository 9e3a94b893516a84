// The operator's page: reads from the admin port while it is visible, and changes nothing.
import { charts } from "./charts.js";
import { raftSummary, readEvents } from "./events.js";
import { clock, patch, plural } from "./formats.js";
import { hookTable } from "./hooks.js";
import { AccountLists } from "./lists.js";
import { otherNodes } from "./other-nodes.js";
import * as panels from "./panels.js";

const REFRESH_MILLISECONDS = 2000;
const TIMEOUT_MILLISECONDS = 5000;
const FOLDED_PROBLEMS_COUNT = 4;
// With more nodes, the table of groups takes the whole width and has signs for words.
const FEW_NODES_MAXIMUM = 6;

const find = (selector) => document.querySelector(selector);
const lists = new AccountLists(read);
let shown = null;
let showsAllProblems = false;
let round = 0;
let timer;

class NeedsToken extends Error {}

/** Moves the token out of the address, so that a copied link or a picture does not hold it. */
function takeToken() {
  if (!location.hash.startsWith("#token=")) return;
  sessionStorage.token = location.hash.slice("#token=".length);
  window.history.replaceState(null, "", location.pathname);
}

async function read(target) {
  if (!sessionStorage.token) throw new NeedsToken();
  const response = await fetch(`admin/v1/${target}`, {
    headers: { Authorization: `Bearer ${sessionStorage.token}` },
    signal: AbortSignal.timeout(TIMEOUT_MILLISECONDS),
  });
  if (response.status === 401) throw new NeedsToken();
  if (!response.ok) {
    const isJSON = response.headers.get("Content-Type")?.includes("json");
    const { code, message } = isJSON ? await response.json() : {};
    throw Object.assign(new Error(message || `status ${response.status}`), { code });
  }
  return response.json();
}

async function readAll() {
  const span = find("#span").value;
  // The history is the largest answer, and long periods change slowly.
  const ageSeconds = shown && (shown.overview.survey.time - shown.history.time) / 1000;
  const isFresh = shown?.span === span && ageSeconds + 2 < Math.min(shown.history.step_seconds, 30);
  const [overview, history, events] = await Promise.all([
    read("overview"),
    isFresh ? shown.history : read(`history?span=${span}`),
    readEvents(read, find("#level").value),
  ]);
  return { overview, history, events, span };
}

async function refresh() {
  clearTimeout(timer);
  takeToken();
  if (document.hidden) return;
  const own = ++round;
  const [result] = await Promise.allSettled([readAll()]);
  if (own !== round) return;
  if (!(result.reason instanceof NeedsToken)) timer = setTimeout(refresh, REFRESH_MILLISECONDS);
  find("main").classList.toggle("stale", !result.value);
  if (!result.value) return showFailure(result.reason);
  shown = result.value;
  patch(find("#failure"), []);
  show(shown);
  lists.refresh(sessionStorage.token);
}

function showState(tone, text, source) {
  find("#state").className = tone;
  patch(find("#state"), [new Text(text)]);
  find("#source").textContent = source;
  document.title = `${text} - ${find("h1").textContent}`;
}

function showFailure(error) {
  const [what, means] = error instanceof NeedsToken
    ? ["This page needs a new token", "Open the address that this command prints."]
    : ["This page cannot reach its node", `It keeps trying (${error.message}).`];
  const card = panels.problemCard({ severity: "warning", what, means, command: "clusterctl page" });
  if (shown && !(error instanceof NeedsToken)) {
    card.firstChild.append(...otherNodes(shown.overview));
  }
  patch(find("#failure"), [card]);
  showState("warning", "not connected", shown ? `as of ${clock(shown.overview.survey.time)}` : "");
}

function showProblems(overview) {
  const { problems, survey } = overview;
  const together = panels.healthyOnOneMachine(overview);
  const needed = overview.must_not_fail?.filter((domain) => !panels.hasAll(domain, together));
  const visible = showsAllProblems ? problems : problems.slice(0, FOLDED_PROBLEMS_COUNT);
  const cards = visible.map((problem) => panels.problemCard(problem, survey.time));
  if (!cards.length) cards.push(panels.fineCard(survey, panels.nodesOf(survey), together));
  if (needed?.length) cards.push(panels.neededCard(needed));
  patch(find("#problems"), cards);
  find("#more").hidden = problems.length <= FOLDED_PROBLEMS_COUNT;
  find("#more").textContent = showsAllProblems ? "Show fewer" : `Show all ${problems.length}`;
}

function show({ overview, history, events }) {
  const { problems, survey, ring } = overview;
  const nodes = panels.nodesOf(survey);
  const areMany = nodes.length > FEW_NODES_MAXIMUM;
  find("h1").textContent = survey.reports[0].cluster;
  const state = problems.length ? plural(problems.length, "problem") : "no problems";
  showState(problems[0]?.severity ?? "fine", state, `live from n${ring.node}`);
  find("main").hidden = false;
  find("main").classList.toggle("many", areMany);
  showProblems(overview);
  const changes = panels.changeRows(overview.roster);
  find("#changes").hidden = !changes.length;
  patch(find("#changes table"), changes);
  patch(find("#charts"), charts(overview, history));
  find("#groups h2 small").textContent =
    `${plural(survey.planned.length, "group")} on ${plural(nodes.length, "node")}`;
  patch(find("#groups table"), panels.groupTable(survey, nodes, areMany));
  find("#ring small").textContent =
    `${plural(ring.arcs, "arc")}, epoch ${ring.epoch}${ring.fenced ? ", may be out of date" : ""}`;
  patch(find("#ring .shares"), panels.ringShares(ring));
  patch(find("#ring table"), panels.ringRows(ring, nodes));
  patch(find("#nodes table"), panels.nodeTable(nodes));
  // All replicas report a group that has no leader.
  const reported = nodes.flatMap((node) => node.bucket ?? []);
  const bucket = [...new Map(reported.map((entry) => [entry.group, entry])).values()];
  find("#bucket").hidden = !bucket.length;
  if (bucket.length) patch(find("#bucket table"), panels.bucketTable(bucket));
  patch(find("#hooks table"), hookTable(nodes));
  showEvents(events);
}

function showEvents({ others, raft }) {
  patch(find("#events > .scroller table"), panels.eventRows(others));
  find("#raft").hidden = !raft.length;
  if (!raft.length) return;
  patch(find("#raft summary"), [new Text(raftSummary(raft))]);
  patch(find("#raft table"), panels.eventRows(raft));
}

find("#more").addEventListener("click", () => {
  showsAllProblems = !showsAllProblems;
  showProblems(shown.overview);
});
for (const event of ["change", "hashchange", "visibilitychange"]) addEventListener(event, refresh);
refresh();
