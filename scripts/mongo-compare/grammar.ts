/** Generates lines for mongosh: valid ones, mistakes, and features that mockube does not simulate. */
import type { SeededChoices } from "../compare/random.js";

/** ` | ` or a line break separates alternatives, and `@name` expands a rule. `oddName` sometimes replaces `name`. */
const RULES: Readonly<Record<string, string>> = {
  number: "0 | 1 | 1 | 2 | 7 | -3 | 2.5 | NumberInt(2) | NumberLong('7')",
  oddNumber: "NumberLong('9007199254740993') | 3000000000 | NumberInt(2.7) | NumberInt('5') | '1' | null",
  text: `'a' | 'b' | 'B' | '' | '7' | 'delete' | "it's" | '\\u00e9' | 'a,b'`,
  special: "ISODate('2020-05-06') | new Date(1e12) | ObjectId('0123456789abcdef01234567')",
  oddSpecial: "new Date(2020, 1, 3) | new Date('2021-03-04T05:06') | ISODate('2021-03-04 05:06:07+02:00')",
  scalar: "@number | @number | @text | @text | true | false | null | @special",
  stored: "@scalar | @scalar | @scalar | @list | { x: @scalar } | { y: @list, x: @number }",
  list: "[] | [@scalar] | ['a', 'b'] | [@number, @number] | [{ x: @number }, { y: @scalar }] | [[1], @scalar]",
  value: "@stored",
  oddValue: "undefined | 0 / 0 | /a/ | ObjectId('x') | ISODate('x') | { $oid: 'x' } | { $x: 1 } | { 'p.q': 1 } | db.c",
  fields: "n: @number, s: @text, tags: @list | a: @stored, n: @number | s: @text, a: { x: @stored }, tags: @list",
  path: "n | n | s | a | a | tags | z | b | 'a.x' | 'a.y' | 'tags.x' | 'z.k'",
  oddPath: "_id | _id | 'tags.0' | 'tags.$' | 'tags.$[]' | 'a.0' | 'a..x' | '' | $n | 'a.x.y' | 'n.$numberLong'",
  comparison: "$eq | $ne | $gt | $gte | $lt | $lte",
  condition: `@value | @scalar | null | { @comparison: @value } | { $gte: @number, $lt: @number } | { $in: @list }
    { $nin: @list } | { $exists: @scalar }`,
  oddCondition:
    "{ $in: @value } | { $size: 2 } | { $gt: 1, x: 1 } | { x: 1, $gt: 1 } | { $not: { $gt: 1 } } | { $gtt: 1 }",
  filter: `{} | {} | { _id: @id } | { _id: @id, @path: @condition } | { @path: @condition } | { @path: @condition }
    { @path: @condition, @path: @condition } | { $or: [{ @path: @condition }, { @path: @condition }] }
    { $and: [@filter, { @path: @condition }] }`,
  oddFilter: "@value | undefined | { $or: @value } | { $and: [] } | { $nor: [{}] } | { $where: 'true' }",
  id: "1 | 2 | 3 | 4 | 5",
  oddId: "NumberLong('1') | 'k' | null | [1] | { k: 1 } | @special | undefined",
  document: "{ @fields } | { _id: @id, @fields } | { @path: @value, _id: @id } | { @path: @value }",
  oddDocument: "@value | {} | { $set: { n: 1 } }",
  operation: `$set: { @path: @value } | $set: { @path: @value, @path: @value } | $unset: { @path: '' }
    $inc: { @path: @number } | $inc: { n: @number } | $push: { @path: @value } | $push: { tags: @value }`,
  oddOperation:
    "$set: @value | $set: {} | $inc: { n: @value } | $push: { tags: { $each: @list } } | $mul: { n: 2 } | n: 1",
  update: "{ @operation } | { @operation } | { @operation, @operation }",
  oddUpdate: "@document | [{ $set: { n: 1 } }] | {} | @value",
  options: "{} | { writeConcern: { w: 'majority', wtimeout: 5000 } } | { comment: 'x' } | { ordered: false }",
  oddOptions: `{ writeConcern: { w: @number } } | { collation: { locale: 'en', strength: 1 } } | { hint: 'x' } | true
    { upsert: @scalar } | { multi: true } | { limit: 1 } | { skip: 1 } | { arrayFilters: [{ e: 1 }] } | { ordered: 0 }`,
  direction: "1 | -1",
  oddDirection: "0 | 2 | 'desc' | true",
  count: "0 | 1 | 2",
  oddCount: "-1 | 1.5 | '1' | null",
  collection: "db.c",
  oddCollection: "db.none | db.c.d | db.getCollection(@name)",
  name: "'c' | 'd' | 'd.e' | 'a$b' | '' | 'system.x' | 'a b' | '.a' | 5",
  cursor: `@collection.find(@filter).sort({ _id: @direction }) | db.c.find().sort({ @path: @direction, _id: 1 })
    db.c.find().skip(@count).limit(@count)`,
  oddCursor: "db.c.find({}, { n: 1 }) | db.c.find({}, {}, @options) | db.c.find().sort({ $natural: -1 })",
  read: `@cursor | @cursor.toArray() | @cursor.count() | @cursor.map((d) => d.n) | @cursor.forEach((d) => print(d.a))
    db.c.findOne(@filter) | db.c.countDocuments(@filter) | db.c.countDocuments(@filter, @options)`,
  oddRead: `db.c.estimatedDocumentCount(@filter) | db.c.find().length | db.c.distinct('n') | db.c.count(@filter)
    var c = @cursor; c.toArray(); c.toArray() | db.runCommand({ count: 'c', query: @filter, limit: @count })
    db.runCommand({ find: 'c', filter: @filter })`,
  write: `@collection.insertOne(@document) | db.c.insertMany([@document, @document], @options)
    @collection.updateOne(@filter, @update) | db.c.updateMany(@filter, @update) | db.c.updateMany({}, @update, @options)
    @collection.updateOne({ _id: @id, @path: @condition }, @update, { upsert: true }) | db.c.replaceOne(@filter, @document)
    db.c.replaceOne({ _id: @id }, @document, { upsert: true }) | db.c.deleteOne(@filter, @options) | db.c.deleteMany(@filter)`,
  oddWrite: `db.c.deleteMany() | db.c.insertMany(@value) | db.c.insert(@document) | db.c.insertOne(@document, @document)
    @collection.drop() | db.dropDatabase() | db.createCollection(@name) | db.createCollection('e', { capped: true })
    db.runCommand({ insert: @name, documents: [{ _id: @id, @fields }] }) | db.runCommand({ delete: 'c', deletes: [{ q: @filter, limit: @count }] })
    db.runCommand({ update: 'c', updates: [{ q: @filter, u: @update, multi: true }, { q: {}, u: @update }] })`,
  operator: "+ | + | - | * | % | == | != | === | < | <= | >= | && | ??",
  script: `print(@value @operator @value) | print(@value @operator @value) | JSON.stringify(@value) | EJSON.stringify(@value)
    String(@value) | Number(@value) | typeof (@value) | Object.keys(@value) | @list.join(@text) | (@value).toString()
    @text.split(@text, @count) | @text.replace('a', '$&$&') | @list.indexOf(@scalar, @count) | @list.slice(@count, @count)
    (@value).length | (@value)?.x.y | try { @write } catch (e) { print(e.name, e.code) }
    (() => { @declaration v = 1; { @declaration v = 2 }; return v })() | (() => { @declaration v = 1; v++; return v })()
    (() => { var all = []; for (@declaration i = 0; i < 2; i++) all.push(() => i); return all.map((f) => f()) })()
    try { throw @value } catch (e) { print(e) } | var d = @document; db.c.insertOne(d); d`,
  declaration: "var | let | const",
  // The server's ObjectIds have no defined order among the shell's, so no sort may follow these.
  lastStep: `@step | db.c.updateMany({ @path: @condition }, @update, { upsert: true })
    db.c.replaceOne(@filter, @document, { upsert: true })`,
  step: "@write | @write | @write | @read | @read | @script",
};

const FIXTURE = "db.c.insertMany([{ _id: 1, @fields }, { _id: 2, @fields }, { _id: 3, @fields }])";
const STEPS_PER_CASE = 7;
const ODD_PERCENT = 10;

function expand(template: string, random: SeededChoices): string {
  return template.replace(/@(\w+)/g, (_, name: string) => {
    const oddRule = RULES[`odd${name[0].toUpperCase()}${name.slice(1)}`];
    const rule = oddRule && random.chance(ODD_PERCENT) ? oddRule : RULES[name];
    return expand(random.pick(rule.split(/ \| |\n\s*/)), random);
  });
}

export const generateCase = (random: SeededChoices): string[] =>
  [FIXTURE, ...Array<string>(STEPS_PER_CASE - 1).fill("@step"), "@lastStep"].map((template) =>
    expand(template, random),
  );
