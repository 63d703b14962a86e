/** The editor on the page of a lab. */
import { expect, it } from "vitest";
import { accessibilityViolations } from "../../../support/chromium.js";
import { describeAlone, describeInClass, type LabPages } from "./lab.js";
import {
  append,
  code,
  createFile,
  expectToFit,
  fillTerminal,
  inEditor,
  onScreen,
  openManifest,
  press,
  SMALL_LAPTOP,
  select,
  shown,
  type,
} from "./page.js";

/** The tests that are the same alone and in a class. */
function testEditor(lab: LabPages): void {
  it("loads the editor on first use, shows 25 lines beside the lesson, and maximizes each pane", async () => {
    const page = await lab.open({ viewport: SMALL_LAPTOP });
    await fillTerminal(page);
    const scripts = 'performance.getEntriesByType("resource").some(({ name }) => name.includes("/editor-"))';
    expect(await page.evaluate(scripts)).toBe(false);
    await openManifest(page);
    expect(await page.evaluate(scripts)).toBe(true);
    expect(await page.locator(".cm-line").count()).toBe(25);
    expect(await page.locator(".cm-scroller").evaluate((area) => area.scrollHeight - area.clientHeight)).toBe(0);
    await expectToFit(page);

    const panes = { editor: ".editor", terminal: ".terminals", map: "main", lesson: ".lab" };
    const visible = () => page.locator(Object.values(panes).join()).filter({ visible: true }).count();
    for (const name of ["editor", "terminal", "map"] as const) {
      await page.getByRole("button", { name: `Maximize the ${name}` }).press("Enter");
      await expect.poll(visible).toBe(1);
      expect((await page.locator(panes[name]).boundingBox())?.width).toBeGreaterThan(1300);
      expect(await accessibilityViolations(page)).toEqual([]);
      await page.keyboard.press("Enter");
      await expect.poll(visible).toBe(4);
    }
    await expectToFit(page);
  });
  it("indents, saves, shows the API's error at its line, and lets the keyboard leave", async () => {
    const page = await lab.open({ viewport: SMALL_LAPTOP });
    await select(page, "web");
    await page.locator(".details .yaml").waitFor();
    await press(page, "Editor");
    await createFile(page, "new.yaml");
    await page.locator(".cm-content:focus").waitFor();
    await page.keyboard.type("apiVersion: v1\nkind: ConfigMap\nmetadata:\n");
    await page.keyboard.type("name: new\nlabel: a");
    await page.keyboard.press("ControlOrMeta+s");
    const wrongLine = page.locator(`.cm-line[data-problem='unknown field "metadata.label"']`);
    expect(await wrongLine.textContent()).toBe("  label: a");
    expect(await accessibilityViolations(page)).toEqual([]);

    await page.keyboard.press("Shift+Tab");
    await page.keyboard.press("Home");
    await page.keyboard.type("# ");
    await page.keyboard.press("ControlOrMeta+s");
    await shown(page, "A dry run found no errors.");
    expect(await page.locator("[data-problem]").count()).toBe(0);
    await page.keyboard.press("Escape");
    await page.keyboard.press("Tab");
    await expect.poll(() => page.locator(".cm-content:focus").count()).toBe(0);
    expect(await page.locator(".details").count()).toBe(1);
    await type(page, "k create -f new.yaml");
    await onScreen(page, "configmap/new created");
  });
  it("keeps unsaved edits over a reload, and asks before it overwrites a change on disk", async () => {
    const page = await lab.open({ viewport: SMALL_LAPTOP });
    await append(page, " # mine");
    await page.reload();
    await inEditor(page, "# mine");
    await onScreen(page, /[$#]/);
    await type(page, "echo theirs > web.yaml; echo written-$((6 * 7))");
    await onScreen(page, "written-42");
    await press(page, "Save");
    await shown(page, "has changed on disk");
    expect(await accessibilityViolations(page)).toEqual([]);
    await press(page, "Save mine anyway");
    await shown(page, "A dry run found no errors.");
    await type(page, "tail -n 1 web.yaml");
    await onScreen(page, "last: value # mine");
  });
  it("keeps line endings and a byte order mark, saves a large file, and explains a binary one", async () => {
    const page = await lab.open({ viewport: SMALL_LAPTOP });
    const files = String.raw`printf '\357\273\277a\r\n' >crlf; printf 'a\r\nb\n' >mixed; printf 'a\0' >binary; seq 30000 >long`;
    await type(page, `${files}; echo written-$((6 * 7))`);
    await onScreen(page, "written-42");
    await press(page, "Editor");
    const expected = { crlf: "77u/YQ0KeA0K", mixed: "YQ0KYgp4Cg==", long: "CjMwMDAwCngK" };
    for (const [name, base64] of Object.entries(expected)) {
      await page.getByLabel("File", { exact: true }).selectOption(name);
      await page.getByRole("textbox", { name }).press("ControlOrMeta+End");
      await page.keyboard.type("x\n");
      await press(page, "Save");
      await page.getByText("Saved.", { exact: true }).waitFor();
      await type(page, `tail -c 9 ${name} | base64`);
      await onScreen(page, base64);
    }
    await page.getByLabel("File", { exact: true }).selectOption("binary");
    await shown(page, "This file is binary");
    await createFile(page, "../outside");
    await shown(page, "Use a name inside the lab's folder");
  });
}

describeAlone("the editor", testEditor);

describeInClass("the editor", (lab) => {
  testEditor(lab);
  it("keeps a learner's unsaved edits apart from another's, and shares saved ones with the teacher", async () => {
    const page = await lab.open();
    await append(page, " # draft");
    await page.goto(lab.links().ben);
    await shown(page, "Ben ·");
    await openManifest(page);
    expect(await code(page).textContent()).not.toContain("# draft");

    const teacher = await lab.openAsTeacher();
    await append(teacher, " # teacher");
    await press(teacher, "Save");
    await shown(teacher, "Saved.");
    await page.goto(lab.links().ana);
    await shown(page, "Ana ·");
    await openManifest(page);
    await shown(page, "has changed on disk");
    await press(page, "Discard changes");
    await inEditor(page, "# teacher");
  });
});
