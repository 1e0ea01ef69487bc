// The server renders every page. This file refreshes the elements marked data-live, draws the
// charts, and opens dialogs. It never turns a name or a record into markup.
"use strict";

const FOLLOWED_RECORDS_MAX = 300;
const poller = document.getElementById("poller");

// The access token is in a cookie by now. In the address bar it would be copied along with a link.
const address = new URL(location);
if (address.searchParams.has("token")) {
  address.searchParams.delete("token");
  history.replaceState(null, "", address);
}

// Refreshing

// A GET that swaps nothing (the poller, a search) takes every live element from the response.
const refreshes = (detail) => detail.requestConfig.verb === "get" && detail.requestConfig.elt.getAttribute("hx-swap") === "none";

document.addEventListener("htmx:configRequest", ({ detail }) => {
  if (detail.elt === poller && !("static" in poller.dataset)) detail.path = location.pathname + location.search;
});

// The search forms and their pending requests must not be overtaken by a poll of the old URL.
let edited = false;
document.addEventListener("input", ({ target }) => { edited ||= target.form?.hasAttribute("hx-get") ?? false; });

function replaceLive(html) {
  const page = new DOMParser().parseFromString(html, "text/html");
  if (document.getElementById("waiting") && !page.getElementById("waiting")) return location.reload();
  const selection = getSelection();
  const focused = document.activeElement.id;
  for (const old of document.querySelectorAll("[data-live]")) {
    const fresh = page.getElementById(old.id);
    const selected = old.id !== "status" && !selection.isCollapsed && selection.containsNode(old, true) && Date.now() - selectedAt < SELECTION_HOLD_MS;
    if (fresh && !selected && !fresh.isEqualNode(old)) old.replaceWith(fresh);
  }
  if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
  drawCharts();
}

// Selected text stays long enough to be copied, but not so long that it passes for current.
const SELECTION_HOLD_MS = 5000;
let selectedAt = 0;
document.addEventListener("selectionchange", () => { selectedAt = Date.now(); });

document.addEventListener("htmx:afterRequest", ({ detail }) => {
  const { xhr, requestConfig: { elt, verb } } = detail;
  if (verb === "post") {
    const lost = "The console did not respond. The change may or may not have been made.";
    elt.querySelector(".error").textContent = detail.successful ? "" : xhr.responseText || lost;
  } else if (refreshes(detail) && xhr.status === 404) {
    location.reload(); // the topic or group is gone
  } else if (refreshes(detail) && xhr.status === 200) {
    document.getElementById("lost").hidden = true;
    if (elt !== poller) edited = false;
    if (!edited) replaceLive(xhr.responseText);
  }
});

for (const failure of ["htmx:sendError", "htmx:timeout", "htmx:responseError"]) {
  document.addEventListener(failure, ({ detail }) => {
    if (!refreshes(detail)) return;
    edited = false;
    document.getElementById("lost").hidden = false;
  });
}

document.addEventListener("htmx:afterSwap", ({ target }) => {
  if (target.id === "confirmation" && !target.open) target.showModal();
  for (const old of document.querySelectorAll(`#records > :nth-child(n+${FOLLOWED_RECORDS_MAX + 1}):not([open])`)) old.remove();
});

// Forms

document.addEventListener("click", ({ target }) => {
  if (target.dataset.opens) document.getElementById(target.dataset.opens).showModal();
  if ("closes" in target.dataset) target.closest("dialog").close();
});

// A second click while a change is under way must not repeat it.
document.addEventListener("htmx:confirm", (event) => {
  if (event.detail.verb === "post" && event.detail.elt.classList.contains("htmx-request")) event.preventDefault();
});

// A preview is void once its form changes.
document.addEventListener("input", ({ target }) => {
  if (target.form?.dataset.clears) document.getElementById(target.form.dataset.clears).replaceChildren();
});

// It is also void once its dialog closes, because the cluster moves on. The event does not bubble.
document.addEventListener("close", ({ target }) => {
  (target.id === "confirmation" ? target : target.querySelector("#preview"))?.replaceChildren();
}, true);

// A choice that needs a value reveals the field for it.
for (const select of document.querySelectorAll("[data-reveals]")) {
  const field = select.form.elements[select.dataset.reveals];
  const update = () => {
    field.placeholder = select.selectedOptions[0].dataset.example ?? "";
    field.hidden = field.disabled = !field.placeholder;
  };
  select.addEventListener("change", update);
  update();
}

// Charts

const CHART_SECONDS_MIN = 60;
const charts = new Map();
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const clock = (seconds) => new Date(seconds * 1000).toISOString().slice(11, 19);

function bytesText(value) {
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), 4);
  return Number((value / 1024 ** power).toPrecision(3)) + " " + ["B", "KiB", "MiB", "GiB", "TiB"][power];
}

function newChart(figure, data) {
  const plot = figure.querySelector(".plot");
  const color = (name) => () => getComputedStyle(figure).getPropertyValue(name).trim();
  const bytes = "bytes" in figure.querySelector("figcaption").dataset;
  const text = bytes ? bytesText : compact.format;
  const pointText = (total, part) => (total != null ? text(total) : part != null ? "≥ " + text(part) : "unknown");
  const readout = plot.appendChild(document.createElement("output"));
  const axis = { stroke: color("--soft"), font: "11px system-ui, sans-serif", ticks: { show: false }, grid: { stroke: color("--faint"), width: 1 } };
  const chart = new uPlot({
    width: plot.clientWidth, height: plot.clientHeight, padding: [10, 4, 0, 0], legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: "time" } },
    scales: {
      x: { range: (_, min, max) => [Math.min(min, max - CHART_SECONDS_MIN), max] },
      y: { range: (_, min, max) => [0, Math.max(max * 1.15, 1)] },
    },
    axes: [
      { ...axis, size: 24, space: 85, values: (_, ticks) => ticks.map(clock) },
      { ...axis, size: bytes ? 60 : 42, space: 30, values: (_, ticks) => ticks.map((tick) => text(tick)), incrs: bytes ? Array.from({ length: 50 }, (_, i) => 2 ** i) : undefined },
    ],
    series: [
      {},
      { stroke: color("--series"), fill: () => color("--series")() + "1f", width: 2, points: { show: false } },
      { stroke: color("--series"), dash: [4, 3], width: 2, points: { show: false } }, // the known part of a total
    ],
    hooks: {
      setCursor: [({ cursor: { idx }, data }) => {
        readout.textContent = idx == null ? "" : `${clock(data[0][idx])} UTC · ${pointText(data[1][idx], data[2][idx])}`;
      }],
    },
  }, data, plot);
  new ResizeObserver(() => chart.setSize({ width: plot.clientWidth, height: plot.clientHeight })).observe(plot);
  return chart;
}

function drawCharts() {
  for (const figure of document.querySelectorAll(".chart")) {
    const data = JSON.parse(figure.querySelector("figcaption").dataset.points);
    if (charts.has(figure)) charts.get(figure).setData(data);
    else charts.set(figure, newChart(figure, data));
  }
}

drawCharts();
