# The program `redlock` on Debian. It runs as an ordinary user, and writes nothing to the image.
#
#   docker build -f deploy/Dockerfile -t redlock .                                  compiles it
#   docker build -f deploy/Dockerfile -t redlock --build-arg PROGRAM=FILE FOLDER    takes FOLDER/FILE instead
#
# Other images can copy /usr/bin/redlock-static, which needs no libraries. With PROGRAM, it comes from FILE-static, if
# that exists.
#
# docs/operate/compose.md describes the other arguments.
ARG BASE=debian:12-slim

FROM ${BASE} AS build
ARG PROGRAM=
COPY . /source
WORKDIR /source
RUN if [ -n "$PROGRAM" ]; then \
      install -D "$PROGRAM" /image/usr/bin/redlock && \
      { [ ! -e "$PROGRAM-static" ] || install "$PROGRAM-static" /image/usr/bin/redlock-static; }; \
    else \
      scripts/setup package && \
      bash -ec 'for part in common apt archive; do . scripts/lib/$part.sh; done; fetch_libraries "$(dpkg --print-architecture)" "$PWD/libraries"' && \
      cmake --preset install -D REDLOCK_INSTALL=OFF -D REDLOCK_PORTABLE="$PWD/libraries" && \
      cmake --build --preset install --parallel "$(nproc)" --target redlock_program redlock_standalone && \
      install -D --strip build/install/src/cli/redlock /image/usr/bin/redlock && \
      install build/install/standalone/redlock /image/usr/bin/redlock-static && \
      cp /usr/share/doc/libhiredis-dev/copyright LICENSE.hiredis; \
    fi
RUN [ ! -e LICENSE ] || install -D -m 644 LICENSE /image/usr/share/doc/redlock/copyright
RUN [ ! -e LICENSE.hiredis ] || install -D -m 644 LICENSE.hiredis /image/usr/share/doc/redlock/copyright.hiredis

FROM ${BASE}
# What the program needs, by the names of Debian 12. A base that has them all is built without a network.
ARG LIBRARIES="ca-certificates libfmt9 liblua5.1-0 libprometheus-cpp-core1.0 libssl3 libuv1 lua-cjson"
# More packages, such as libpq5 for nodes in PostgreSQL.
ARG PACKAGES=
RUN if ! dpkg --status $LIBRARIES $PACKAGES >/dev/null 2>&1; then \
      apt-get update && \
      DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends $LIBRARIES $PACKAGES && \
      apt-get clean && rm -r /var/lib/apt/lists/*; \
    fi
COPY --from=build /image/ /
# A new volume at /run/redlock gets this owner, so the agent can put its socket there.
RUN groupadd --gid 65532 redlock && \
    useradd --no-log-init --uid 65532 --gid 65532 --home-dir /nonexistent --shell /usr/sbin/nologin redlock && \
    install -d -o 65532 -g 65532 /run/redlock && \
    redlock --version

LABEL org.opencontainers.image.title=redlock \
      org.opencontainers.image.description="A distributed lock on a majority of Redis masters" \
      org.opencontainers.image.licenses=MIT
# A number, since Kubernetes cannot check runAsNonRoot against a name.
USER 65532:65532
ENTRYPOINT ["redlock"]
CMD ["help"]
