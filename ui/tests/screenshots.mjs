// screenshots.mjs DIRECTORY: pictures of every screen, when it is empty, healthy and broken. It runs inside `./dev play 3`.
import { Browser, deployShop, run, SCREENS, shoal, show } from "./browser.mjs";

const LOOKS = {
  light: { colorScheme: "light", width: 1280, height: 720 },
  dark: { colorScheme: "dark", width: 1280, height: 720 },
  phone: { colorScheme: "light", width: 390, height: 720 },
};

const browser = await Browser.launch();
const page = await browser.open(`${await browser.link()}&cluster=production`);

async function capture(name) {
  for (const [look, { colorScheme, width, height }] of Object.entries(LOOKS)) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height });
    await page.screenshot({ path: `${process.argv[2]}/${name.replace(/\W+/g, "-")}-${look}.png` });
  }
  await page.setViewportSize(LOOKS.light);
}

async function captureScreens(state, screens) {
  for (const screen of screens) {
    await show(page, screen);
    await capture(`${state} ${screen || "overview"}`);
  }
}

try {
  await captureScreens("empty", ["", "projects", "routes"]);
  await deployShop();
  await captureScreens("healthy", SCREENS);
  await show(page, "services/shop/web");
  await page.getByRole("button", { name: "Terminal in shop/web.1" }).click();
  await page.locator(".xterm-rows").getByText("#").waitFor();
  await capture("terminal");
  await page.getByRole("button", { name: "Close Terminal" }).click();
  await page.getByRole("button", { name: "Scale" }).click();
  await capture("dialog");
  await page.keyboard.press("Escape");
  await shoal("run", "-d", "--name", "search", "--memory", "900GiB", "test/busybox:1");
  await run("power-off", "n3");
  await page.getByText("n3 is silent").waitFor();
  await captureScreens("broken", ["services/search?tab=explain", "nodes/n3", "volumes", "projects", ""]);
} finally {
  await browser.close();
}
