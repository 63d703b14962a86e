/** The terminals on the page of a lab, and which of them receives a command. */
import { expect, it } from "vitest";
import { describeAlone, describeInClass, type LabPages } from "./lab.js";
import { onScreen, press, SMALL_LAPTOP, screen, select, type } from "./page.js";

/** The tests that are the same alone and in a class. */
function testCommandBlocks(lab: LabPages): void {
  it("runs a block on one click, but not on top of typed text or in a running command", async () => {
    const page = await lab.open({ viewport: SMALL_LAPTOP });
    const run = () => page.getByRole("button", { name: "Run", exact: true }).nth(1).click();
    const terminals = () => page.locator(".screen").count();
    const hasRun = () => onScreen(page, /hostname\)\s*in-\w.*[$#]\s*$/);
    await run();
    await hasRun();
    expect(await terminals()).toBe(1);
    // a half-typed line, one that ends like a prompt, an open quote, and a command that reads
    for (const [i, keys] of ["echo half", "echo $ # ", "echo 'open\n", "cat\n"].entries()) {
      await page.keyboard.type(keys);
      await run();
      await expect.poll(terminals).toBe(i + 2);
      await hasRun();
    }
    await press(page, "Terminal 1");
    await onScreen(page, /echo half\s*$/);
  });
}

describeAlone("the terminals", testCommandBlocks);

describeInClass("the terminals", (lab) => {
  it("continues a typed line after a backslash, pastes with Ctrl-V, and copies with Ctrl-C on Windows", async () => {
    const page = await lab.open({ permissions: ["clipboard-read", "clipboard-write"] });
    await page.locator(".screen textarea").focus();
    await page.evaluate("navigator.clipboard.writeText('pot')");
    await page.keyboard.type("echo tea\\\n");
    await page.keyboard.press("ControlOrMeta+v");
    await onScreen(page, /> pot\s*$/);
    await page.keyboard.press("Enter");
    await onScreen(page, "teapot");

    await page.evaluate("void Object.defineProperty(navigator, 'platform', { value: 'Win32' })");
    await screen(page)
      .getByText("teapot")
      .dblclick({ force: true, position: { x: 5, y: 5 } });
    await page.keyboard.press("ControlOrMeta+c");
    await expect.poll(() => page.evaluate("navigator.clipboard.readText()")).toBe("teapot");
    await page.keyboard.press("Control+c");
    await onScreen(page, /\^C/);
  });
  testCommandBlocks(lab);
  it("never types Edit into a pod's shell or an editor, but runs a lesson's commands for the pod", async () => {
    const page = await lab.open();
    await select(page, "web");
    await press(page, "Shell");
    await onScreen(page, "-- sh");
    await page.keyboard.press("Enter");
    await onScreen(page, /#\s*$/);
    await page.locator(".use").nth(1).click();
    await onScreen(page, "in-web");

    // a terminal that was not used is replaced
    await press(page, "Shell");
    await onScreen(page, /~\$ kubectl exec.*-- sh\s*$/);
    await press(page, "Edit");
    await onScreen(page, "~$ kubectl edit pod/web");
    // unless it has the same command: then Enter must reach what is already on the screen
    await press(page, "Edit");
    await page.keyboard.press("Enter");
    await onScreen(page, "Please edit the object below");
    expect(await page.locator(".screen").count()).toBe(3);
    await page.keyboard.press("Escape");
    await page.locator(".use").nth(1).click();
    await onScreen(page, "~$ echo in-");
    await press(page, "Close terminal 4");
    await onScreen(page, "Please edit the object below");
    expect(await screen(page).textContent()).not.toContain("echo in-");

    await press(page, "Terminal 2");
    await page.locator(".use").first().click();
    await onScreen(page, "~$ kubectl get nodes");
    await press(page, "Terminal 2");
    await onScreen(page, "in-web");
    expect(await screen(page).textContent()).not.toMatch(/kubectl (edit|get)/);
    expect(await page.locator(".details").count()).toBe(1);
  });
  it("replaces a pasted command that was not run", async () => {
    const page = await lab.open();
    await press(page, "Paste into the terminal");
    await onScreen(page, "echo NAME");
    await press(page, "Solution");
    await page.locator(".checks .use").click();
    await onScreen(page, "configmap first");
    expect(await screen(page).textContent()).not.toContain("NAME");
  });
  it("draws a wrapped command only once after the terminal was resized", async () => {
    const page = await lab.open({ viewport: { width: 1000, height: 720 } });
    await type(page, "echo above-$((6 * 7))");
    await onScreen(page, /above-42[\s\S]*\$/);
    await page.keyboard.insertText(`: first ${"x".repeat(80)}`);
    await onScreen(page, "first");
    for (const width of [1440, 1000]) {
      const before = await screen(page).evaluate((rows) => rows.clientWidth);
      await page.setViewportSize({ width, height: 720 });
      await expect.poll(() => screen(page).evaluate((rows) => rows.clientWidth)).not.toBe(before);
      await page.keyboard.insertText(` ${width}`);
      await onScreen(page, ` ${width}`);
      expect((await screen(page).textContent())?.match(/above-42|first/g)).toEqual(["above-42", "first"]);
    }
  });
  it("asks before the page is left only while an editor is open", async () => {
    const page = await lab.open();
    const dialogs: string[] = [];
    page.on("dialog", (dialog) => {
      dialogs.push(dialog.type());
      void dialog.accept();
    });
    await type(page, "nano notes");
    await onScreen(page, "Write Out");
    await page.reload();
    await onScreen(page, "~$");
    await type(page, "true");
    await page.reload();
    expect(dialogs).toEqual(["beforeunload"]);
  });
});
