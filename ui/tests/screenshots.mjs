// screenshots.mjs DIRECTORY: pictures of every screen, when it is empty, healthy and broken. It runs inside `./dev play 3`.
import { Browser, capture, deployShop, run, SCREENS, shoal, show } from "./browser.mjs";

const directory = process.argv[2];
const browser = await Browser.launch();
const page = await browser.open(`${await browser.link()}&cluster=production`);

async function captureScreens(state, screens) {
  for (const screen of screens) {
    await show(page, screen);
    if (!screen)
      await page
        .getByText(/B free$/)
        .first()
        .waitFor();
    await capture(page, directory, `${state} ${screen || "overview"}`);
  }
}

try {
  await captureScreens("empty", ["", "projects", "routes"]);
  await deployShop();
  const [{ node }] = JSON.parse(await shoal("volume", "ls", "--json"));
  if (node !== "n3") await shoal("volume", "mv", "shop_data", "n3");
  await shoal("volume", "sync", "shop_data");
  await captureScreens("healthy", SCREENS);
  await show(page, "services/shop/web");
  await page.getByRole("button", { name: "Terminal in shop/web.1" }).click();
  await page.locator(".xterm-rows").getByText("#").waitFor();
  await capture(page, directory, "terminal");
  await page.getByRole("button", { name: "Close Terminal" }).click();
  await page.getByRole("button", { name: "Scale" }).click();
  await capture(page, directory, "dialog");
  await page.keyboard.press("Escape");
  await shoal("run", "-d", "--name", "search", "--memory", "900GiB", "test/busybox:1");
  await run("power-off", "n3");
  await page.getByText("n3 is silent").waitFor();
  await show(page, "");
  await page.getByText("waits for a decision").waitFor();
  await page.waitForFunction(() => document.querySelectorAll('.good[id^="replica-shop/"]').length === 8);
  await captureScreens("broken", ["services/search?tab=explain", "nodes/n3", "volumes", "projects", ""]);
} finally {
  await browser.close();
}
