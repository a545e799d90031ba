import type { Page } from "playwright-core";
import { eventually } from "../util/eventually";
import type { Browser } from "./browser";

/** Opens Sunstone at a URL such as "https://one.example.net:2616", submits the login form, and returns the page. */
export async function submitPassword(
  browser: Browser,
  origin: string,
  user: string,
  password: string,
): Promise<Page> {
  const page = await browser.open(`${origin}/fireedge/sunstone`);
  await page.fill("input[autocomplete=username]", user);
  await page.fill("input[autocomplete=current-password]", password);
  await page.click("[data-cy=login-button]");
  return page;
}

/** Logs in to Sunstone, and returns the page with the dashboard. */
export async function logIn(...args: Parameters<typeof submitPassword>): Promise<Page> {
  const page = await submitPassword(...args);
  await page.waitForURL(/\/dashboard/).catch(async (error: unknown) => {
    const text = await page.innerText("body");
    throw new Error(`The login stopped at ${page.url()}, which shows:\n${text}`, { cause: error });
  });
  return page;
}

/** Builds a script for FireEdge's container that opens a console at a path below /fireedge, and prints the first message that begins with `start`. */
export function buildConsoleScript(path: string, start = ""): string {
  return `cd /usr/lib/one/fireedge && node -e '
    const WebSocket = require(require.resolve("ws", { paths: [require.resolve("opennebula-guacamole")] }));
    new WebSocket("ws://127.0.0.1:2616/fireedge/${path}", "guacamole")
      .on("open", function () { setInterval(() => this.send("3.nop;"), 2000); })
      .on("message", (message) => String(message).startsWith("${start}") && process.stdout.write(String(message), () => process.exit()));'`;
}

const clickButton = (page: Page, name: string) => page.getByRole("button", { name }).click();

/** Opens the list of a kind of object, such as "vm", and selects one by its name. */
export async function selectObject(page: Page, kind: string, name: string): Promise<void> {
  await page.goto(new URL(`/fireedge/sunstone/${kind}`, page.url()).href);
  await page.getByText(name, { exact: true }).first().click();
}

/** Fills in the page "Create Image" with an upload to the default datastore. */
export async function uploadImage(page: Page, name: string, buffer: Buffer): Promise<void> {
  await page.getByPlaceholder("Enter Name").fill(name);
  await clickButton(page, "UPLOAD");
  await page.setInputFiles("input[type=file]", {
    name,
    mimeType: "application/octet-stream",
    buffer,
  });
  await clickButton(page, "Next");
  await page.getByText("default", { exact: true }).first().click();
  for (const button of ["Next", "Next", "Finish"]) await clickButton(page, button);
  await page.waitForURL(/image$/);
}

/** Starts a VM from a template. */
export async function instantiateTemplate(
  page: Page,
  template: string,
  name: string,
): Promise<void> {
  await selectObject(page, "vm-template", template);
  await page.getByLabel("Instantiate").click();
  await page.getByPlaceholder("Enter VM name").fill(name);
  for (const button of ["Next", "Finish"]) await clickButton(page, button);
  await page.waitForURL(/vm$/);
}

/** Adds a PCI device and its profile to a VM template, from the form's lists. */
export async function addPciDevice(
  page: Page,
  template: string,
  device: string,
  profile: string,
): Promise<void> {
  await selectObject(page, "vm-template", template);
  await page.getByLabel("Update").click();
  await clickButton(page, "Next");
  await page.getByText("PCI Devices", { exact: true }).click();
  await clickButton(page, "Attach PCI device");
  for (const [field, option] of Object.entries({ PCI_DEVICE_NAME: device, PROFILE: profile })) {
    // The form closes an open list whenever it fills in the fields that depend on the device.
    await eventually(
      `the form offers ${option}`,
      async () => {
        await page.locator(`[data-cy=form-dg-${field}]`).click();
        return page
          .getByText(option)
          .click({ timeout: 10_000 })
          .then(
            () => true,
            () => false,
          );
      },
      90,
    );
  }
  for (const button of ["Continue", "Next", "Finish"]) await clickButton(page, button);
  await page.waitForURL(/vm-template$/);
}

/** Saves a powered-off VM. Of a tenant's views, only "cloud" has that action. */
export async function saveAsTemplate(page: Page, vm: string, name: string): Promise<void> {
  await page.goto(new URL("/fireedge/sunstone/vm", page.url()).href);
  await page.getByText(vm, { exact: true }).first().waitFor();
  await page.click("[data-cy=header-view-button]");
  await page.getByText("View used by cloud users").click();
  // A click beside the menu closes it.
  await page.mouse.click(640, 22);
  await page.getByText(vm, { exact: true }).first().click();
  await page.getByLabel("Save as Template").click();
  await page.getByPlaceholder("Enter Template name").fill(name);
  await clickButton(page, "Continue");
}

/** Returns the share of a screenshot's pixels that have an RGB color, within the tolerance of lossy compression. */
export async function measureColor(page: Page, color: readonly number[]): Promise<number> {
  const png = (await page.screenshot()).toString("base64");
  // The browser decodes the PNG, because Node.js can't.
  return page.evaluate<number>(`(async () => {
    const bytes = Uint8Array.from(atob("${png}"), (character) => character.charCodeAt(0));
    const image = await createImageBitmap(new Blob([bytes]));
    const context = new OffscreenCanvas(image.width, image.height).getContext("2d");
    context.drawImage(image, 0, 0);
    const { data } = context.getImageData(0, 0, image.width, image.height);
    let count = 0;
    for (let at = 0; at < data.length; at += 4) {
      if ([${color.join()}].every((value, channel) => Math.abs(data[at + channel] - value) < 16)) count++;
    }
    return count / (data.length / 4);
  })()`);
}
