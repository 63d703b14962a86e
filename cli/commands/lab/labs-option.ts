import { Option } from "commander";

export const labsOption = (): Option =>
  new Option(
    "--labs <labs...>",
    "the labs to offer, in order: folders of labs, lab folders, names from `mockube lab list`, or `built-in` for all of those (default: built-in)",
  );
