FROM node:26-bookworm AS build
WORKDIR /app
COPY . .
RUN npm ci && npm prune --omit=dev --ignore-scripts

FROM node:26-bookworm-slim AS simulated
ENV NODE_ENV=production MOCKUBE_STATE=/state
WORKDIR /app
COPY --from=build /app/package.json ./
COPY --from=build /app/LICENSE LICENSE
COPY --from=build /app/NOTICE NOTICE
COPY --from=build /app/node_modules node_modules
COPY --from=build /app/dist dist
COPY --from=build /app/labs/lessons labs/lessons
RUN ln -s /app/dist/cli/main.js /usr/local/bin/mockube && install -d -o node -g node /state /shared
USER node
VOLUME /state
EXPOSE 6443 6480 10053/tcp 10053/udp
# The timeout is generous, because `docker compose up --wait` gives up on a container that is unhealthy once.
HEALTHCHECK --interval=5s --timeout=30s --start-period=60s --retries=3 \
  CMD ["mockube", "health-check", "https://127.0.0.1:6443"]
ENTRYPOINT ["mockube"]
CMD ["up", "--host", "0.0.0.0", "--page-host", "0.0.0.0", "--state", "/state"]

# Needs the options in docker/compose.real-images.yml.
FROM simulated AS real-images
USER root
# As setuid programs, newuidmap and newgidmap would need the container to have SYS_ADMIN. No other program may become root.
RUN apt-get update \
  && apt-get install --yes --no-install-recommends ca-certificates iproute2 libcap2-bin nftables podman runc uidmap \
  && rm -rf /var/lib/apt/lists/* \
  && find /usr -type f -perm /6000 -exec chmod a-s {} + \
  && setcap cap_setuid=ep /usr/bin/newuidmap cap_setgid=ep /usr/bin/newgidmap \
  && echo node:100000:65536 | tee /etc/subuid /etc/subgid \
  && printf '[engine]\ncgroup_manager = "cgroupfs"\nevents_logger = "none"\n' >/etc/containers/containers.conf
USER node
# This Podman would choose vfs, which copies every layer.
ENV STORAGE_DRIVER=overlay
VOLUME /home/node
CMD ["up", "--host", "0.0.0.0", "--page-host", "0.0.0.0", "--real-images", "*"]

FROM simulated AS course
USER root
RUN apt-get update \
  && apt-get install --yes --no-install-recommends curl less nano vim-tiny \
  && rm -rf /var/lib/apt/lists/*
COPY --from=registry.k8s.io/kubectl:v1.36.5 /bin/kubectl /usr/local/bin/kubectl
USER node
ENV SHELL=/bin/bash EDITOR=nano LANG=C.UTF-8
WORKDIR /home/node
VOLUME /home/node
EXPOSE 6482
HEALTHCHECK --interval=5s --timeout=30s --start-period=60s \
  CMD ["curl", "--fail", "--silent", "--noproxy", "*", "--output", "/dev/null", "http://127.0.0.1:6482/"]
CMD ["course", "--host", "0.0.0.0", "--port", "6482", "--no-open"]

# The last stage is the default.
FROM simulated
