import { expect, it } from "vitest";
import { kubectl, kubectlDelete } from "../../../client/explanations/commands.js";
import { incidental, inEnglish, say } from "../../../client/explanations/phrase.js";
import { followRecipe } from "../../../diagnosis/storage/recipes.js";
import { causeOf, withoutCommands } from "../../../testing/check/phrases.js";

const undo = kubectl("rollout undo", { kind: "Deployment", name: "shop" });

it.each([
  ["a command after a colon", say`roll back: ${undo}`, "roll back"],
  [
    "commands in two steps",
    say`${say`delete it: ${kubectlDelete("Pod", [{ name: "a" }])}`}; then go back: ${undo}`,
    "delete it; then go back",
  ],
  ["a command within a sentence", say`run ${undo} first`, undefined],
  [
    "a recipe",
    followRecipe(say`to go on`, "move-volume", []),
    "to go on, follow the recipe: `mockube help move-volume`",
  ],
  ["a user's text", say`it printed: ${"`kubectl --kubeconfig a`"}`, "it printed: `kubectl --kubeconfig a`"],
])("words %s without the temporary cluster", (_, phrase, expected) => {
  const kept = withoutCommands(phrase);
  expect(kept && inEnglish(kept)).toBe(expected);
});

it("identifies a cause without its incidental values", () => {
  const exit = (code: number, restarts: number) => causeOf(say`exit ${code} (${incidental(restarts)})`, String);
  expect(exit(3, 1)).toEqual(exit(3, 2));
  expect(exit(3, 1)).not.toEqual(exit(4, 1));
});
