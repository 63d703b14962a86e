import { expect, it } from "vitest";
import { rewritePage } from "../../../server/proxy/html.js";

it.each([
  ["<A HREF = 'x>y'Id=k>", '<a href="/via/x&gt;y" id="k">'],
  ["<a href=docs/>", '<a href="/via/docs/">'],
  ["<a hidden/>", '<a hidden=""/>'],
  ["<a one/two id= >", '<a one="" two="" id="">'],
  ["<a =odd=1>", '<a =odd="1">'],
  ["text<a id='open>", "text"],
])("rewrites the tag in %s", (page, expected) => {
  expect(rewritePage(page, (url) => `/via/${url}`)).toBe(expected);
});
