import { describe, expect, it } from "vitest";
import { estimateCost } from "../../../api/cel/cost/estimate.js";
import { CelEnvironment } from "../../../api/cel/index.js";

const env = new CelEnvironment({
  variables: { self: "Self" },
  types: {
    Self: {
      name: "string",
      text: "string",
      names: "list(string)",
      labels: "map(string, string)",
      n: "int",
      items: "list(Item)",
    },
    Item: { name: "string", n: "int" },
  },
});
/** Maximum sizes by path. Values without an entry, such as numbers and objects, have no size. */
const SIZES: Readonly<Record<string, number>> = {
  name: 40,
  names: 5,
  "names/@items": 40,
  labels: 3,
  "labels/@values": 32,
  text: 3145726,
  items: 100,
  "items/@items/name": 80,
};

/** Expressions, and what cel-go 0.26 thinks that they cost at least and at most. */
const ROWS: [expression: string, min: number, max: number][] = [
  ["self.name == 'a'", 3, 3],
  ["self.name.startsWith('abc')", 3, 3],
  ["self.text.contains(self.name)", 4, 1258296],
  ["self.text.matches('^[a-z]+$')", 4, 629148],
  ["self.names.all(x, x == self.name)", 3, 53],
  ["self.names.all(x, self.names.exists_one(y, x == y))", 3, 238],
  ["self.items.all(x, x.name != '' && x.n > 0)", 3, 803],
  ["self.items.map(x, x.name).join(',')", 13, 1844674407370956800],
  ["self.items.filter(x, x.n > 1).size() > 0", 15, 1615],
  ["self.labels.all(k, k.size() < 5)", 3, 21],
  ["self.labels.exists(k, v, k == v)", 3, 21],
  ["self.labels['a'] + self.name", 5, 13],
  ["has(self.name) ? self.name : self.text", 3, 3],
  ["self.names[0].lowerAscii().split('').size()", 4, 16],
  ["self.name.replace('a', 'bcd')", 2, 10],
  ["self.name in self.names", 4, 9],
  ["self.names + ['a'] == self.names", 16, 16],
  ["self.text.find('a+')", 3, 314575],
  ["[1, 2, 3].map(x, x + self.n)", 69, 69],
  ["{'a': self.name}.a", 33, 33],
  ["duration(self.name) > duration('1s')", 5, 5],
  ["ip(self.name).family()", 3, 7],
  ["quantity(self.name).isLessThan(quantity('5'))", 4, 8],
  ["self.names.isSorted()", 2, 27],
  ["self.?name.orValue('x')", 3, 3],
  ["optional.of(self.name).optMap(x, x + x)", 5, 1844674407370955300],
  ["url(self.text).getHost()", 3, 314576],
  ["self.names.transformMap(i, v, v + v)", 33, 98],
  ["dyn(self.name) == 1", 4, 4],
  ["string(self.n) + 'x' + self.name", 7, 3689348814741910500],
  ["type(self.n) == int", 4, 4],
  ["self.names.sort()", 13, 66],
  ["self.names.distinct().reverse()", 24, 99],
  ["self.items.sortBy(x, x.n).slice(1, 3)", 49, 21449],
  ["lists.range(10)", 21, 21],
  ["[self.names, self.names].flatten()", 27, 27],
  ["sets.equivalent(self.names, ['a', 'b'])", 13, 33],
  ["cidr(self.name).containsIP(self.name)", 5, 16],
  ["self.name.split(',', 3).size()", 3, 11],
];

describe("CEL cost estimation", () => {
  it.each(ROWS)("estimates `%s` as cel-go does", (expression, min, max) => {
    const checked = env.compile(expression);
    if ("error" in checked) throw new Error(checked.error);
    expect(estimateCost(checked, ([, ...path]) => SIZES[path.join("/")] ?? 0)).toEqual({ min, max });
  });
});
