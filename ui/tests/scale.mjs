// scale.mjs [DIRECTORY]: measures the page in the cluster of tests/bench/page_rounds.py, and takes screenshots of it.
import { appendFileSync, readdirSync } from "node:fs";
import { Browser, capture, shoal, show } from "./browser.mjs";

const directory = process.argv[2];
const browser = await Browser.launch();
const page = await browser.open(await browser.link());

/** Prints the longest task of the browser's main thread during `work`. Chromium reports those above 50 ms. */
async function reportLongestTask(what, work) {
  await page.evaluate(() => {
    window.longest = 0;
    window.tasks ??= new PerformanceObserver((list) => {
      window.longest = Math.max(window.longest, ...list.getEntries().map((task) => task.duration));
    });
    window.tasks.observe({ type: "longtask" });
  });
  await work();
  console.log(`${what}: the longest task takes ${(await page.evaluate(() => window.longest)) || "under 50"} ms`);
}

function scroll(selector) {
  return page.locator(selector).evaluate(async (element) => {
    for (let step = 0; step <= 200; step++) {
      element.scrollTop = (1 - Math.abs(100 - step) / 100) * element.scrollHeight;
      await new Promise(requestAnimationFrame);
    }
  });
}

async function measureChanges() {
  const delays = [];
  for (let count = 51; count <= 60; count++) {
    const began = performance.now();
    await shoal("scale", "-d", `team0/service0=${count}`);
    await page.waitForFunction((id) => document.getElementById(id), `replica-team0/service0.${count - 1}`);
    delays.push(Math.round(performance.now() - began));
  }
  delays.sort((a, b) => a - b);
  console.log(`a change shows after ${delays[5]} ms (median of 10), at most ${delays[9]} ms`);
}

async function floodLogs() {
  const path = readdirSync(process.env.LOGS, { recursive: true }).find((one) => /talk.*stdout$/.test(one));
  for (let batch = 0; batch < 10; batch++) {
    const line = (_, index) => `GET /cart/${batch}/${index} \x1b[32m200\x1b[0m 3ms\n`;
    appendFileSync(`${process.env.LOGS}/${path}`, Array.from({ length: 10_000 }, line).join(""));
    await page.getByText(`/cart/${batch}/9999 `).waitFor();
  }
  await scroll(".lines");
  await page.getByRole("searchbox").fill("/cart/7/");
  await page.getByText("10000 of 100000 lines").waitFor();
}

try {
  await page.getByText("100 nodes, 2001 replicas").waitFor();
  if (directory) await capture(page, directory, "large healthy overview");
  await reportLongestTask("scrolling the map", () => scroll("main"));
  await reportLongestTask("scrolling the map while it changes", () => Promise.all([scroll("main"), measureChanges()]));
  for (const screen of ["nodes", "projects", "services/team1/service1", "services/team1/service1?tab=explain"]) {
    await show(page, screen);
    await reportLongestTask(`scrolling ${screen}`, () => scroll("main"));
    if (directory) await capture(page, directory, `large healthy ${screen}`);
  }
  await show(page, "projects/chat?tab=logs");
  await reportLongestTask("receiving, scrolling and searching 100,000 log lines", floodLogs);
  await show(page, "");
  for (const pid of process.env.VICTIMS.split(" ")) process.kill(Number(pid), "SIGKILL");
  await page.getByText("are silent").waitFor();
  if (directory) await capture(page, directory, "large broken overview");
} finally {
  await browser.close();
}
