// outage.mjs [DIRECTORY]: ends outages from the web page, and saves screenshots if asked. It runs inside `./dev play 3`.
import assert from "node:assert/strict";
import { cpSync, mkdirSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { after, afterEach, before, describe, it } from "node:test";
import { setTimeout } from "node:timers/promises";
import { accessibilityFindings, Browser, capture, run, shoal, show } from "./browser.mjs";

const MARKUP = "<img src=x onerror=alert(1)>";
const ROOT = process.env.TMPDIR;
const TARGET = `${ROOT}/backups ${MARKUP}`;
const PROJECT = `${ROOT}/project ${MARKUP}`;
const VOLUME = "mq.data.0";
const COMPOSE = `
name: mq
services:
  broker:
    image: test/busybox:1
    command: [sleep, "1000000"]
    restart: always
    init: true
    ports: ["1883:1883", "9001"]
    volumes: ["./data:/data"]
    x-shoal: { standby: { every: 1h }, backup: { schedule: "0 0 29 2 *" } }
`;

const write = (text) => shoal("exec", "mq/broker", "--", "sh", "-c", `echo ${text} >/data/file`);
const read = () => shoal("exec", "mq/broker", "--", "cat", "/data/file");
const holder = async () => JSON.parse(await shoal("volume", "ls", "--json")).find((row) => row.holder);
const button = (scope, name) => scope.getByRole("button", { name, exact: true }).first();

async function awaitContent(text) {
  const deadline = Date.now() + 120_000;
  while ((await read().catch(String)) !== text) {
    assert.ok(Date.now() < deadline, `the replica does not read "${text}"`);
    await setTimeout(200);
  }
}

async function directoryOfVolume() {
  const root = `${ROOT}/${(await holder()).node}/data/volumes`;
  return `${root}/${readdirSync(root)[0]}/mq.data/0`;
}

async function openDialog(page, label) {
  await page.locator("dialog").waitFor({ state: "detached" });
  await button(page, label).click();
  return page.getByRole("dialog");
}

async function inspect(page, name) {
  assert.equal(await page.locator("img").count(), 0, name);
  assert.deepEqual(await accessibilityFindings(page), [], name);
  if (process.argv[2]) await capture(page, process.argv[2], `outage ${name}`);
}

describe("the web page in an outage", () => {
  let browser;
  let page;

  const outcome = (text) => page.locator(".operation", { hasText: text }).waitFor();

  before(async () => {
    mkdirSync(`${PROJECT}/data`, { recursive: true });
    mkdirSync(TARGET);
    writeFileSync(`${PROJECT}/data/padding`, Buffer.alloc(3 << 20, 1));
    writeFileSync(`${PROJECT}/compose.yaml`, COMPOSE);
    await Promise.all([
      shoal("backup", "init", TARGET),
      run("on-node", "n3", "shoal", "up", "-y", `${PROJECT}/compose.yaml`),
    ]);
    browser = await Browser.launch();
    page = await browser.open(await browser.link());
  });
  afterEach(() => assert.deepEqual(browser.faults.splice(0), []));
  after(() => browser.close());

  it("shows replicas, disks, ports and the sizes of another node's volumes", async () => {
    await page.locator("[data-node=n3]", { hasText: /reserved.*iB free.*mq\/broker\.0/ }).waitFor();
    await show(page, "nodes");
    await page.getByRole("row", { name: /^n2 .*B \d+\.\d\d .*iB .*iB / }).waitFor();
    await inspect(page, "nodes");
    await show(page, "nodes/n3");
    await page.locator("main", { hasText: /Load.*CPU.*Memory available.*Free for images/ }).waitFor();
    await inspect(page, "node");
    await show(page, "projects");
    await page.getByRole("row", { name: /broker healthy 1 of 1 n3 1883:1883 \d+:9001/ }).waitFor();
    await inspect(page, "projects");
    await show(page, "volumes");
    await page.getByRole("row", { name: /n3 current 3\.0 MiB/ }).waitFor();
  });

  it("forecasts the failure of a node on the map", async () => {
    await show(page, "");
    const row = page.locator("[data-node=n3]");
    await row.getByText("1 service would be down").click();
    await row.getByText("x-shoal: {on_volume_node_loss: standby}").waitFor();
    await page.getByText("shoal address add IP").waitFor();
    await inspect(page, "forecast");
    await show(page, "volumes");
  });

  it("backs up, and reports the outcome after a reload", async () => {
    await write("saved");
    await button(await openDialog(page, "Back up"), "Back up").click();
    await outcome(/continues if you close this tab|Done/);
    await page.reload();
    await outcome(`Done. Saved ${VOLUME} as`);
    await button(page, "Dismiss").click();
  });

  it("needs consent while the holder lives, and refuses a dialog that is out of date", async () => {
    await write("synced");
    await shoal("volume", "sync", VOLUME);
    await write("lost");
    await show(page, `volumes/${VOLUME}`);
    const dialog = await openDialog(page, "Take over");
    await dialog.getByText(`${MARKUP}/data is no longer used`).waitFor();
    await inspect(page, "forced takeover");
    await button(dialog, "Take over").click();
    await dialog.getByRole("checkbox", { name: "n3 is alive" }).check();
    await run("power-off", "n3");
    await page.getByText(`n3 holds ${VOLUME}, and is dead`).waitFor();
    await button(dialog, "Take over").click();
    await dialog.getByText("Nothing was done").waitFor();
    await button(dialog, "Cancel").click();
    assert.equal((await holder()).node, "n3");
  });

  it("shows other roles the decision without its actions", async () => {
    for (const role of ["read", "deploy"]) {
      const other = await browser.open(await browser.link("--role", role));
      await other.getByText("Only an administrator can decide").waitFor();
      await show(other, `volumes/${VOLUME}`);
      await other.getByText("waits for a decision").waitFor();
      assert.deepEqual(await other.locator("main button").allInnerTexts(), [], role);
      await other.close();
    }
  });

  it("takes over, and then shows one healthy row", async () => {
    await show(page, "");
    await page.getByText("mq/broker.0 cannot start").waitFor();
    await page.getByText(/A standby is ready on n[12], \w+ old, and waits for a decision/).waitFor();
    assert.equal(await page.getByText("no node has taken the rest").count(), 0);
    await inspect(page, "overview");
    const dialog = await openDialog(page, "Take over");
    assert.match(await dialog.innerText(), /All later writes will be missing/);
    assert.doesNotMatch(await dialog.innerText(), /--force/);
    await button(dialog, "Take over").click();
    await outcome("its replicas are healthy");
    assert.equal(await read(), "synced");
    await show(page, "volumes");
    await page.getByRole("row", { name: /n[12] current 3\.0 MiB .*ready on.*stale on n3/ }).waitFor();
    assert.equal(await page.locator("tbody tr").count(), 1);
    assert.equal(await page.locator("main .bad").count(), 0);
    await inspect(page, "volumes");
  });

  it("accepts a replaced directory, and restarts its job", async () => {
    const directory = await directoryOfVolume();
    cpSync(directory, `${ROOT}/replacement`, { recursive: true });
    writeFileSync(`${ROOT}/replacement/file`, "replaced");
    renameSync(directory, `${ROOT}/original`);
    renameSync(`${ROOT}/replacement`, directory);
    await assert.rejects(shoal("volume", "sync", VOLUME));
    await button(await openDialog(page, "Accept"), "Accept").click();
    await outcome("A restart of mq/broker has begun");
    await awaitContent("replaced");
  });

  it("reports a failed backup, and offers the remedies for a missing directory", async () => {
    const dialog = await openDialog(page, "Back up");
    renameSync(await directoryOfVolume(), `${ROOT}/missing`);
    await button(dialog, "Back up").click();
    await outcome(/Failed: .*is missing or empty/);
    await button(page, "Start empty").waitFor();
    await inspect(page, "missing directory");
  });

  it("restores the backup that it has shown, although the tab closes", async () => {
    const other = await browser.open(await browser.link());
    const dialog = await openDialog(other, "Restore");
    await dialog.getByText(/restore mq\.data\.0 --id \w+ --node/).waitFor();
    await dialog.getByRole("option", { name: /ago/ }).first().waitFor({ state: "attached" });
    await inspect(other, "restore");
    await Promise.all([other.waitForResponse(/backup\/restore/), button(dialog, "Restore").click()]);
    await other.close();
    await page.getByRole("row", { name: /n[12] current/ }).waitFor();
    await awaitContent("saved");
  });

  it("restores a chosen backup on another node, and reports when it serves", async () => {
    await write("mistake");
    const node = (await holder()).node === "n1" ? "n2" : "n1";
    const dialog = await openDialog(page, "Restore");
    await dialog.getByLabel("Node").selectOption({ label: node });
    const id = await dialog.getByRole("option", { name: /ago/ }).first().getAttribute("value");
    await dialog.getByLabel("Backup").selectOption(id);
    await button(dialog, "Restore").click();
    await outcome(`Done. The volume is on ${node}, and its replicas are healthy`);
    await awaitContent("saved");
  });

  it("lets a deploy token use a kept copy, unless the volume is a host directory on some node", async () => {
    const flags = ["-v", "team_data:/data", "--backup", "--init", "--constraint", "node.name==n1"];
    await shoal("run", "--name", "team/db", ...flags, "test/busybox:1", "sleep", "1000000");
    await shoal("exec", "team/db", "--", "touch", "/data/file");
    await shoal("backup", "now", "team_data");
    await shoal("backup", "restore", "-y", "team_data");
    const team = await browser.open(await browser.link("--role", "deploy"));
    await show(team, `volumes/${VOLUME}`);
    await team.getByRole("row", { name: "kept" }).first().waitFor();
    assert.equal(await button(team, "Use copy").count(), 0);
    await show(team, "volumes/team_data.0");
    await button(await openDialog(team, "Use copy"), "Use copy").click();
    await team.locator(".operation", { hasText: "Done." }).waitFor();
  });
});
