// release.mjs [DIRECTORY]: follows, aborts and rolls back the releases of a project, and saves screenshots if asked.
// It runs inside `./dev play 1`.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, afterEach, before, describe, it } from "node:test";
import { accessibilityFindings, Browser, capture, shoal, show } from "./browser.mjs";

const QUICK = { update_config: { monitor: "1s" } };
const SERVER = { image: "test/busybox:1", command: ["sleep", "1000000"], restart: "always", init: true, deploy: QUICK };
const WEB = { ...SERVER, secrets: ["key"], deploy: { update_config: { monitor: "1s", order: "stop-first" } } };
const UNPLACED = { ...SERVER, deploy: { ...QUICK, placement: { constraints: ["node.labels.ready == yes"] } } };

const send = (input, ...words) => execFileSync("shoal", words, { input, stdio: "pipe" });
const up = (services, ...flags) =>
  send(JSON.stringify({ name: "shop", services, secrets: { key: { external: true } } }), "up", "-y", ...flags, "-");

describe("the release of a project", () => {
  let browser;
  let page;
  let dialog;
  const failed = [];
  const panel = (number, on = page) => on.getByRole("region", { name: `Release ${number}`, exact: true });
  const row = (number, name) => panel(number).getByRole("row", { name }).waitFor();
  const reaches = (number, state) => panel(number).locator("header").getByText(state).waitFor();

  async function openDialog(name) {
    await page.locator("dialog").waitFor({ state: "detached" });
    await page.getByRole("button", { name }).first().click();
  }

  async function inspect(name) {
    assert.deepEqual(await accessibilityFindings(page), [], name);
    if (process.argv[2]) await capture(page, process.argv[2], `release-${name}`);
  }

  before(async () => {
    send("first", "secret", "put", "key");
    up({ web: WEB, old: SERVER });
    await shoal("run", "--name", "plain/web", "test/busybox:1", "sleep", "1000000");
    browser = await Browser.launch();
    page = await browser.open(await browser.link());
    await page.getByText("Nothing needs attention").waitFor();
    page.on("response", (response) => response.status() >= 400 && failed.push(response.status()));
    dialog = page.getByRole("dialog");
  });
  afterEach(() => assert.deepEqual([...browser.faults.splice(0), ...failed.splice(0)], []));
  after(() => browser.close());

  it("is not requested for a project that has none, even while a replica waits", async () => {
    await show(page, "projects/plain?tab=releases");
    await page.getByRole("row", { name: "1 current" }).waitFor();
    await show(page, "services/plain/web");
    assert.equal(await page.getByRole("link", { name: "Release 1" }).count(), 0);
    await shoal("run", "-d", "--name", "plain/waiting", "--constraint", "node.name==none", "test/busybox:1");
    await show(page, "projects/plain");
    await page.getByRole("row", { name: /waiting .*0 of 1/ }).waitFor();
  });

  it("shows what happens to each service", async () => {
    up({ web: WEB, api: UNPLACED }, "-d", "--rollback", "--deadline", "1h");
    await show(page, "services/shop/old");
    await page.getByText("it will remove this service").waitFor();
    await inspect("service");
    await page.getByRole("link", { name: "Release 2 of shop" }).click();
    await row(2, "api create rolling 0 of 1");
    await row(2, "old remove after success");
    await inspect("rolling");
  });

  it("is aborted and rolled back, which a later reader sees too", async () => {
    await openDialog("Abort");
    await dialog.getByText(/fails and is rolled back.*keeps shop\/old/).waitFor();
    await inspect("abort");
    await dialog.getByRole("button", { name: "Abort" }).click();
    await reaches(2, "rolled-back");
    await row(2, "old remove kept");
    assert.equal(await panel(2).getByRole("button").count(), 0);
    await inspect("aborted");
    const reader = await browser.open(await browser.link("--role", "read"));
    await show(reader, "projects/shop");
    await panel(2, reader).getByText("shop/api is not ready, and the release was aborted").waitFor();
    await reader.close();
  });

  it("is not aborted by the dialog of an earlier one", async () => {
    up({ web: WEB, api: UNPLACED }, "-d", "--no-rollback");
    await openDialog("Abort");
    await dialog.getByText("Release 3 fails, but is not rolled back").waitFor();
    await shoal("abort", "shop");
    up({ web: WEB, api: { ...UNPLACED, environment: { VERSION: "2" } } }, "-d");
    await dialog.getByRole("button", { name: "Abort" }).click();
    await dialog.getByText("the release has already ended").waitFor();
    assert.deepEqual(failed.splice(0), [409]);
    await dialog.getByRole("button", { name: "Cancel" }).click();
    await reaches(4, "rolling");
    await shoal("node", "label", "n1", "ready=yes");
    await reaches(4, "succeeded");
    await row(4, "old remove removed");
  });

  it("is rolled back with its secrets on request", async () => {
    send("second", "secret", "put", "--release", "shop", "key");
    await show(page, "projects/shop?tab=releases");
    await page.getByRole("row", { name: "5 current" }).waitFor();
    await openDialog("Roll back");
    await dialog.getByText("secrets are not rolled back").waitFor();
    await dialog.getByLabel("Secrets").selectOption("restore");
    await dialog.getByText("key restore secret").waitFor();
    await inspect("secrets");
    await dialog.getByRole("button", { name: "Roll back" }).click();
    await page.getByText("Accepted: shoal rollback shop --to 4 --secrets").waitFor();
    await page.getByRole("row", { name: "6 current" }).waitFor();
    assert.equal(await shoal("exec", "shop/web", "--", "cat", "/run/secrets/key"), "first");
  });
});
