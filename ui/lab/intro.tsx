import type { RenderableProps } from "preact";
import type { LabCourse } from "../protocol/lab.js";
import type { Texts } from "../texts/index.js";

const MAX_OPEN_LENGTH = 240;
const MAX_OPEN_LINES = 4;

const isLong = (text: string): boolean =>
  text.length > MAX_OPEN_LENGTH || text.split(/\n+/).length > MAX_OPEN_LINES || text.includes("![");

/** Renders the introduction above the first task, folded if it would push that task off a laptop's screen. */
export const Intro = ({ course, texts, children }: RenderableProps<{ course: LabCourse; texts: Texts }>) =>
  course.foldsLongIntro && course.now?.text && isLong(course.intro) ? (
    <details class="intro">
      <summary>{texts.introduction}</summary>
      {children}
    </details>
  ) : (
    <div class="intro">{children}</div>
  );
