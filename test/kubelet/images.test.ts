import { describe, expect, it } from "vitest";
import { type ImageReference, parseReference } from "../../api/machinery/image-reference.js";
import { findImageProfile, findMissingPart } from "../../kubelet/images/index.js";

const DIGEST = `sha256:${"0123456789abcdef".repeat(4)}`;
const known = (image: string): ImageReference => {
  const reference = parseReference(image);
  if (typeof reference === "string") throw new Error(reference);
  return reference;
};

describe("parseReference", () => {
  it.each([
    ["nginx", { domain: "docker.io", path: "library/nginx" }],
    ["docker.io/nginx:1", { domain: "docker.io", path: "library/nginx", tag: "1" }],
    ["index.docker.io/library/nginx", { domain: "docker.io", path: "library/nginx" }],
    ["bitnami/redis", { domain: "docker.io", path: "bitnami/redis" }],
    ["localhost/a", { domain: "localhost", path: "a" }],
    ["host:5000/a/b:c", { domain: "host:5000", path: "a/b", tag: "c" }],
    ["[::1]:5000/a", { domain: "[::1]:5000", path: "a" }],
    ["my_registry.test/a", { domain: "", path: "my_registry.test/a" }],
    ["Host/a", { domain: "Host", path: "a" }],
    ["gcr.io/a__b/c---d:v1.0_x", { domain: "gcr.io", path: "a__b/c---d", tag: "v1.0_x" }],
    [`nginx:1@${DIGEST}`, { domain: "docker.io", path: "library/nginx", tag: "1", digest: DIGEST }],
  ])("parses %s", (image, parts) => expect(parseReference(image)).toEqual(parts));
  it.each([
    ["Nginx:1", "invalid reference format: repository name (library/Nginx) must be lowercase"],
    ["gcr.io/Me/app", "invalid reference format: repository name (Me/app) must be lowercase"],
    ["a b", "invalid reference format"],
    ["nginx:", "invalid reference format"],
    ["nginx:1:2", "invalid reference format"],
    ["-nginx", "invalid reference format"],
    ["http://nginx", "invalid reference format"],
    ["nginx@sha256:abc", "invalid reference format"],
    [`nginx@${DIGEST}ff`, "invalid checksum digest length"],
    [`nginx@sha256:${"A".repeat(64)}`, "invalid checksum digest format"],
    [`nginx@md5:${"a".repeat(32)}`, "unsupported digest algorithm"],
    [
      "0123456789abcdef".repeat(4),
      `invalid repository name (${"0123456789abcdef".repeat(4)}), cannot specify 64-byte hexadecimal strings`,
    ],
    [`${"a".repeat(250)}`, "repository name must not be more than 255 characters"],
  ])("rejects '%s'", (image, why) => expect(parseReference(image)).toBe(why));
});

describe("the simulated registry", () => {
  it("treats localhost as unreachable unless it has a port", () => {
    expect(
      ["localhost/app", "localhost/app:dev", "localhost:5000/app"].map((image) => findMissingPart(known(image))),
    ).toEqual(["registry", "registry", undefined]);
  });
  it.each([
    [
      "nginx tags",
      "nginx nginx:1 nginx:1.7.9 nginx:1.14.2 nginx:1.9.15 nginx:1.31.9 nginx:1.27-alpine nginx:1.27.3-alpine3.20-slim nginx:stable-alpine nginx:mainline nginx:alpine3.22 nginx:1.30.0-perl",
    ],
    [
      "fully qualified and mirrored images",
      "docker.io/library/nginx:1.25 public.ecr.aws/docker/library/nginx:1.25 nginxinc/nginx-unprivileged:anything",
    ],
    [
      "base image tags",
      "busybox:1.28 busybox:glibc alpine:3 alpine:3.20.3 alpine:edge alpine:20240329 ubuntu:22.04 ubuntu:jammy-20240111 ubuntu:rolling debian:12-slim debian:bookworm-backports",
    ],
    [
      "database tags",
      "redis:6.0.5 redis:7.4-alpine redis:alpine3.20 postgres:9.6 postgres:16.4-bookworm postgres:18 mysql:5.6 mysql:8.0.40-debian mysql:8.4 mysql:lts mongo:4.2 mongo:7-jammy",
    ],
    [
      "server image tags",
      "mariadb:11.4 rabbitmq:3-management rabbitmq:4.1-alpine memcached:1.6.9 httpd:2.4 httpd:2.4.39-alpine python:3.13.0rc1 python:3.12-slim-bookworm python:2.7",
    ],
    [
      "language runtime tags",
      "node:lts-alpine node:22 node:current-slim node:0.12.18 perl:5.34.0 php:8.2-apache wordpress:6.2.1-apache wordpress:php8.2 golang:1.24 traefik:v3.1 traefik:2.11",
    ],
    [
      "Kubernetes images",
      "registry.k8s.io/pause:3.10.1 registry.k8s.io/nginx-slim:0.27 k8s.gcr.io/nginx-slim:0.8 k8s.gcr.io/echoserver:1.4 registry.k8s.io/e2e-test-images/agnhost:2.53",
    ],
    [
      "sample application images",
      "gcr.io/google-samples/hello-app:2.0 gcr.io/google-samples/kubernetes-bootcamp:v1 docker.io/jocatalin/kubernetes-bootcamp:v2 registry.k8s.io/kube-proxy:v1.36.3",
    ],
    [
      "prerelease tags",
      "python:3.15.0b4-slim-trixie postgres:19beta2-alpine3.24 redis:32bit redis:8.0-M04 tomcat:9.0.0.M27-jre8 tomcat:10.1-jdk21-corretto-al2023 mysql:8.4-oraclelinux9",
    ],
    [
      "dated and codename tags",
      "debian:trixie-20260713-slim node:lts-krypton node:22-bookworm-slim traefik:v3.4-nanoserver-1809 wordpress:php8.3-fpm-alpine eclipse-temurin:21.0.8_9-jre-noble docker:28-dind",
    ],
    [
      "variant tags",
      "openjdk:8u342-jdk-slim gradle:9-jdk25-graal nextcloud:32-fpm-alpine registry.k8s.io/etcd:3.5.21-0 registry.k8s.io/kube-proxy:v1.36.0-rc.1 registry.k8s.io/pause:3.9-linux-arm64",
    ],
    ["images pinned by digest", `nginx@${DIGEST} nginx:1.161@${DIGEST}`],
  ])("has %s", (_title, images) =>
    expect(images.split(" ").filter((image) => findMissingPart(known(image)) !== undefined)).toEqual([]),
  );
  it.each([
    [
      "nonexistent versions on Docker Hub",
      "nginx:1.161 nginx:1.9.21 nginx:1.91 nginx:v1.27 nginx:2.0 nginx:latestt nginx:wrong ubuntu:22 ubuntu:22.4 ubuntu:21 busybox:2 alpine:4 redis:5.9 postgres:9.7 mysql:7 python:4 debian:99 httpd:3 node:999",
    ],
    [
      "nonexistent versions on other registries",
      "registry.k8s.io/pause:99 registry.k8s.io/pause:3 registry.k8s.io/kube-proxy:1.30.0 gcr.io/google-samples/kubernetes-bootcamp:v10 k8s.gcr.io/nginx-slim:9.9 hello-world:1",
    ],
    [
      "misspelt tag suffixes",
      "nginx:1.7.9-a nginx:1.7.9a nginx:1.27-alpin nginx:1.27-20240101 nginx:latest-1 nginx:1.27- nginx:alpine-x redis:7-slim postgres:16-apline httpd:2.4-slim python:3.12-slm python:3.12a",
    ],
    [
      "variants that the image lacks",
      "alpine:3.20-slim busybox:1.36-alpine ubuntu:22.04-lts debian:12-slimm node:22-fpm mysql:8.0-alpine openjdk:17-jdkk docker:28-in registry.k8s.io/kube-proxy:v1.36.0-dev eclipse-temurin:9",
    ],
  ])("does not have %s", (_title, images) =>
    expect(images.split(" ").filter((image) => findMissingPart(known(image)) !== "tag")).toEqual([]),
  );
  it("does not have well-known misspelt repositories", () =>
    expect(
      ["ngnix", "postgress:16", "docker.io/library/busybx", "mysq"].filter(
        (image) => findMissingPart(known(image)) !== "repository",
      ),
    ).toEqual([]));
  it("has any other repository, even with a similar name", () =>
    expect(
      "cart store app nginy nginx2 my/ngnix registry.local/ngnix:1 redis-cart web:1.161 constructor"
        .split(" ")
        .filter((i) => findMissingPart(known(i))),
    ).toEqual([]));
});

describe("image metadata", () => {
  it.each([
    ["nginx", undefined, undefined, [80]],
    ["busybox:1.36", "shell", undefined, undefined],
    ["hello-world", 0, undefined, undefined],
    ["php:8.3-cli", "shell", undefined, undefined],
    ["php:8.3-fpm-alpine", undefined, undefined, [9000]],
    ["memcached", undefined, "memcache", [11211]],
    ["k8s.gcr.io/pause:3.9", undefined, 65535, undefined],
    ["bitnami/redis:7.2", undefined, 1001, [6379]],
  ])("has the exit behaviour, user and ports of %s", (image, ends, user, ports) => {
    const facts = findImageProfile(known(image));
    expect([facts?.exitCode, facts?.user, facts?.ports]).toEqual([ends, user, ports]);
  });
});
