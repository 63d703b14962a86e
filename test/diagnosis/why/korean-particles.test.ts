import { describe, expect, it } from "vitest";
import { resolveParticles } from "../../../diagnosis/korean/particles.js";
import { KOREAN } from "../../../diagnosis/korean/phrases.js";

const particlesAfter = (word: string): string =>
  ["은(는)", "이(가)", "을(를)", "과(와)", "(으)로"]
    .map((notation) => resolveParticles(word + notation).slice(word.length))
    .join(" ");

describe("Korean particles", () => {
  it.each([
    ...["파드", "web-2", "4", "5", "9", "db", "a", "API", "redis", "nginx", "client", "server", "pod", "10Gi"],
    ...['"data"', "파드(web)", "", "…"],
  ])("uses the forms for a final vowel after '%s'", (word) => expect(particlesAfter(word)).toBe("는 가 를 와 로"));

  it.each([
    ...["볼륨", "web-0", "3", "6", "8080", "web", "app", "secret", "stack", "admin", "volume", "staging"],
    ...["vm", "CDN", "myApp", '"web"', "볼륨(db)"],
  ])("uses the forms for a final consonant after '%s'", (word) =>
    expect(particlesAfter(word)).toBe("은 이 을 과 으로"),
  );

  it.each(["파일", "web-1", "7", "nginx:1.28", "mysql", "local", "example", "URL", "CSR"])(
    "uses the forms for a final ㄹ after '%s'",
    (word) => expect(particlesAfter(word)).toBe("은 이 을 과 로"),
  );

  it("resolves each particle of a sentence separately", () => {
    expect(resolveParticles("db은(는) web을(를) 기다립니다 (이유)")).toBe("db는 web을 기다립니다 (이유)");
  });

  it("leaves no unresolved particle in any translation", () => {
    const unresolved = Object.values(KOREAN).filter((text) => /\([가-힣]\)/.test(resolveParticles(text)));
    expect(unresolved).toEqual([]);
  });
});
