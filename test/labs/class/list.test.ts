import { describe, expect, it } from "vitest";
import { decodeList } from "../../../labs/class/list/encoding.js";
import { readClassList } from "../../../labs/class/list/index.js";

const read = (text: string, file = "list.csv", columns?: string[]) => readClassList(text, file, columns).names;
const FIRST = ["Ana", "Ben"];
const FULL = ["Ana Lopez", "Ben Miller"];
const KOREAN = ["김민수", "이서연"];

describe("a class list", () => {
  it.each([
    ["a file with a Korean header", "번호,이름,학번\n1,김민수,2024001\n2,이서연,2024002\n", KOREAN],
    [
      "a Korean attendance sheet with a title and a total",
      "3반 출석부,,\r\n담당: 박지훈,,\r\n,,\r\n순번,성 명,영문 이름\r\n1,김민수,Kim\r\n2,이서연,Lee\r\n합계,2,\r\n",
      KOREAN,
    ],
    ["tab-separated values with CR line endings", "학번\t학생명\r1\t김민수\r2\t이서연\r\t총 2명\r", KOREAN],
    ["Korean given and family name columns", "이름,성\n민수,김\n서연,이\n은하,계\n", [...KOREAN, "계은하"]],
    ["a form export with timestamps", "타임스탬프,이름(한글)\n2026. 3. 2,김민수\n2026. 3. 2,이서연\n", KOREAN],
    ["a single column with a title and a footnote", "수강생 명단\n김민수\n이서연\n※ 3월 기준\n", KOREAN],
    ["numbered rows without a header", "1,김민수,1반\n2,이서연,2반\n", KOREAN],
    ["rows that start with the class", "1반,김민수\n1반,이서연\n", KOREAN],
    ["FirstName and LastName columns", "FirstName,LastName\nAna,Lopez\nBen,Miller\n", FULL],
    [
      "first and last name columns below a title",
      "Kubernetes 101,\nFirst name,Last name\nAna,Lopez\nBen,Miller\n",
      FULL,
    ],
    [
      "a file with full, first and last names",
      "Full name,First name,Last name\nAna Lopez,Ana,Lopez\nBen Miller,Ben,Miller\n",
      FULL,
    ],
    ["rows that differ only in the surname", "Name,Surname\nAna,Lopez\nAna,Miller\n", ["Ana Lopez", "Ana Miller"]],
    ["a file with a multi-line cell", 'Name,Notes\nAna,"comes late\nneeds a seat"\nBen,\n', FIRST],
    ["a file with a sep=; line", "sep=;\nName;Mail\nAna;a@example.com\nBen;b@example.com\n", FIRST],
    ["a file that declares a pipe as its separator", "sep=|\nNo|Name\n1|Ana\n2|Ben\n", FIRST],
    ["a table with a caption and a total", "Table 1\nStudent,ID\nAna,7\nBen,8\nTotal,2\n", FIRST],
    [
      "a file with a repeated header",
      "Course name,Kubernetes\nName,Team name\nAna,Red\nName,Team name\nBen,Blue\n2,\n",
      FIRST,
    ],
    ["a semicolon-separated file with a comma in its title", 'Spring, room 2\n"No";"Name"\n1;"Ana"\n2;"Ben"\n', FIRST],
    ["a file with a German header", "Nr;Teilnehmer\n1;Ana\n2;Ben\n", FIRST],
    ["a table with empty rows and columns around it", "\t\t\n\tName\t\n\tAna\t\n\tBen\t\n", FIRST],
    ["a row with an empty first cell", "No\tName\tNotes\n\tAna\tlate\n2\tBen\t\n", FIRST],
  ])("yields only the learners' names from %s", (_name, text, names) => expect(read(text)).toEqual(names));

  it.each([
    ["semicolon-separated values", "Name;E-mail\nAna García;a@example.com\n", ["Ana García"]],
    [
      "quoted first and last names",
      'No.,First name,Last name\r\n1,Ana,García\r\n2,Ben,"O""Neill, Jr."\r\n',
      ["Ana García", 'Ben O"Neill, Jr.'],
    ],
    ["a last name before the first name", "Last name,First name\n김,민수\n", ["김 민수"]],
    ["Name and Surname columns", "Name,Surname\nAna,Lopez\nBen,Miller\n", FULL],
    ["a Display name column", "Display name,Mail\nAna,a\nBen,b\n", FIRST],
    ["tab-separated values without a header", "김민수\t1반\n이서연\t2반\n", KOREAN],
    ["a column of teams", "Name,Team\nAna,Red\nBen,Blue\n", FIRST],
    ["whole names and an unknown column", "Name,Tutor\nAna Lopez,Berg\nBen Miller,Kim\n", FULL],
    ["a Surname column", "First name,Surname\nAna,Lopez\nBen,Miller\n", FULL],
    ["headings that are spelled in two ways", "FirstName,Last Name\nAna,Lopez\nBen,Miller\n", FULL],
    ["a middle initial", "First,Middle initial,Last\nAna,M,Lopez\nBen,,Miller\n", ["Ana M Lopez", "Ben Miller"]],
    ["email addresses before the names", "a@example.com,Ana Lopez\nb@example.com,Ben Miller\n", FULL],
    ["numbered rows that are still empty", "No,Name\n1,Ana\n2,Ben\n3,\n4,\n", FIRST],
    ["student numbers", "2024001\n2024002\n", ["2024001", "2024002"]],
    ["names such as 'Table 1'", "Table 1\nTable 2\n", ["Table 1", "Table 2"]],
    [
      "names that contain header words or quotes",
      'Kaname\nCounty\nBen "Big" Miller\n',
      ["Kaname", "County", 'Ben "Big" Miller'],
    ],
  ])("yields whole names for %s", (_name, text, names) => expect(read(text)).toEqual(names));

  it.each([
    ["commas and quotes in names", 'Lopez, Ana\n"Ben\n', ["Lopez, Ana", '"Ben']],
    ["a header line", "Name\nLopez, Ana\n", ["Lopez, Ana"]],
    ["tab-separated columns", "번호\t이름\r\n1\t김민수\r\n2\t이서연\r\n", KOREAN],
    ["a CSV header", "No,Name\n1,Ana\n2,Ben\n", FIRST],
  ])("is read from a .txt file with %s", (_name, text, names) => expect(read(text, "list.txt")).toEqual(names));

  it.each([
    [
      "two possible name columns and no header",
      "1,Ana,Lopez\n2,Ben,Miller\n",
      "--names-column 2  (Ana, Ben)\n  --names-column 3  (Lopez, Miller)",
    ],
    ["two name headers", "Name (Korean),Name (English)\n김민수,Minsu\n", "--names-column 1  (Name (Korean), 김민수)"],
    ["no name column", "번호,학번\n1,2024001\n", "--names-column 2  (학번, 2024001)"],
    ["duplicate names", "Ana,late\nAna,early\n", "--names-column 1"],
    ["two name columns without a header", "Ana,Lopez\nBen,Miller\n", "--names-column 1,2  (Ana Lopez)"],
    ["answers that could be surnames", "Ana,Student,No\nBen,Teacher,Yes\n", "--names-column 1  (Ana)"],
    ["an unquoted comma", "Name\nEve Berg\nLopez, Ana\n", "--names-column 1,2  (Lopez Ana)"],
    ["given names under a German heading", "Name;Vorname\nde Vries;Ana\n", "--names-column 1,2  (de Vries Ana)"],
    ["given names under an unknown heading", "Name,Imię\nNowak,Ana\n", "--names-column 1,2  (Nowak Ana)"],
    ["a second surname", "First name,Surname,Second surname\nAna,Lopez,Ruiz\n", "1,2,3  (Ana Lopez Ruiz)"],
    ["surnames beside a full name's heading", "Student name,Surname\nAna,Lopez\n", "1,2  (Ana Lopez)"],
    ["a number without a name", "Student ID,Name\n4101,Ana\n4102,\n", "the row with 4102 has no name"],
    ["a starred student", "Student ID,Name\n4101,Ana\n4102,* Ben\n", 'the row with 4102 has "* Ben"'],
    ["a marked name before its number", "이름,학번\n이서연,4101\n※김민준,4102\n", 'the row with 4102 has "※김민준"'],
    ["a marked name with an address", "Name,Email\nAna,\n# Ben,b@example.com\n", "the row with b@example.com has"],
    ["an address without a name", "Name,Email\nAna,\n,b@example.com\n", "the row with b@example.com has no name"],
    ["an unclosed quote", 'Name\nAna\n\n"Ben\nEve\n', "list.csv, line 4: a quote is not closed"],
    ["only empty cells", ",\n,\n", "list.csv contains no names"],
    ["only a header", "Name\n", "list.csv contains no names"],
  ])("is rejected with %s", (_name, text, message) => expect(() => read(text)).toThrow(message));

  it("asks whether a first row without a number is a header", () => {
    const text = "Matrikelnummer;Nachname;Vorname\n4711;Berg;Ana\n4712;Ruiz;Luis\n";
    expect(() => readClassList(text, "list.csv", ["2", "3"], "1")).toThrow('pass --id-column "Matrikelnummer"');
    expect(readClassList(text, "list.csv", ["2", "3"], "Matrikelnummer").names).toEqual(["Berg Ana", "Ruiz Luis"]);
  });

  it("uses the chosen columns", () => {
    const text = "Spring\nNo,Nom,Prénom\n1,Lopez,Ana\n2,Miller,Ben\n";
    expect(read(text, "list.csv", ["prénom", "Nom"])).toEqual(FULL);
    expect(read(text, "list.csv", ["3"])).toEqual(FIRST);
    for (const column of ["Mail", "0", "4"])
      expect(() => read(text, "list.csv", [column])).toThrow(`list.csv has no column "${column}"`);
  });
});

describe("the encoding of a class list", () => {
  it.each(["utf8", "utf16le"] as const)("may be %s", (encoding) =>
    expect(decodeList(Buffer.from("\ufeff김민수", encoding), "list.csv")).toBe("김민수"),
  );

  it.each([
    ["Windows-1250", "44766ff8e16b"],
    ["Windows-1252", "4d75f16f7a"],
    ["Windows-1254", "59fd6c6d617a"],
    ["CP949", "b1e8b9cebcf6"],
    ["Shift JIS", "8e52936391be9859"],
    ["a workbook", "504b03041400"],
  ])("is refused for %s, with the way to save the list", (_, hex) =>
    expect(() => decodeList(Buffer.from(hex, "hex"), "list.csv")).toThrow(/^list.csv.*Excel.*"CSV UTF-8/s),
  );
});

it.each([
  ["Ana\n* Ben\n※ 김하나\nEve\n", ["* Ben", "※ 김하나"]],
  ["Class list,\nName,Team\nAna,red\nName,Team\n,blue\nTotal,1\n", ["Class list", "blue", "Total, 1"]],
  ["Name\nAna\n\nBen\n", []],
])("the list %j has the skipped rows %j", (text, skipped) => {
  expect(readClassList(text, "list.csv").skippedRows).toEqual(skipped);
});
