/**
 * Names the fixed recipes that `mockube help` prints. They take the place of every fix that would delete, recreate or
 * rebind something with a volume at stake, because a generated command is right only for the state that mockube has seen.
 */
import { command } from "../../client/explanations/commands.js";
import { advise, type Fix, type NamedObject, type Phrase, say, withEffect } from "../../client/explanations/phrase.js";

export type Recipe =
  | "protect-volumes"
  | "immutable-field"
  | "enlarge-volumes"
  | "deleted-claim"
  | "deleted-volume"
  | "rebind-volume"
  | "move-volume"
  | "change-class";

const helpCommand = (recipe: Recipe): Phrase => ({ ...command("mockube", "help", recipe), command: "help" });

/** The finding gets the volume and the pods of each of the `claims` as facts. */
export const followRecipe = (purpose: Phrase, recipe: Recipe, claims: readonly NamedObject[]): Fix =>
  withEffect({ recipeFor: claims }, advise`${purpose}, follow the recipe: ${helpCommand(recipe)}`);

export const protectVolumes = (claims: readonly NamedObject[]): Fix =>
  followRecipe(say`to set the reclaim policy Retain first`, "protect-volumes", claims);

export const startEmpty = (claims: readonly NamedObject[]): Fix =>
  followRecipe(say`to start again with an empty volume`, "deleted-claim", claims);

export const rebindVolume = (claims: readonly NamedObject[], isDoomed: boolean): Fix =>
  followRecipe(
    isDoomed ? say`to set the reclaim policy Retain in time, and bind the volume again` : say`to bind the volume again`,
    "rebind-volume",
    claims,
  );

export const settleDeletedClaim = (claims: readonly NamedObject[]): Fix =>
  followRecipe(say`if you need the files, or want to finish the deletion`, "deleted-claim", claims);
