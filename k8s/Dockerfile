# syntax=docker/dockerfile:1
# Build from the top of the repository: docker build -f k8s/Dockerfile -t earlybird:0.5.0 .
# `make image` builds only the last stage, with the unpacked tarball as /out.

# The images below are named by tag, so that each build has the latest repairs of the system. Run what comes out by its digest.
ARG BASE=debian:bookworm-slim

FROM rust:1.100.1-slim-bookworm AS build
# The toolchain of the image is the one that rust-toolchain.toml pins; this keeps it from fetching rustfmt and clippy. No protoc
# is needed: protocol buffers are compiled in Rust.
ENV RUSTUP_TOOLCHAIN=1.100.1
# Python writes the third-party notices.
RUN apt-get update && apt-get install -y --no-install-recommends python3
WORKDIR /src
COPY . .
# What profilers need stays in this stage, under /debug.
RUN --mount=type=cache,target=/usr/local/cargo/registry --mount=type=cache,target=/src/target \
    cargo build --locked --profile dist -p earlybird -p earlybird-shop -p earlybirdctl \
    && install -D -t /out/bin target/dist/earlybird target/dist/earlybird-shop target/dist/earlybirdctl \
    && scripts/split-debug-info.sh /out/bin/* \
    && install -d /debug && mv /out/bin/*.debug /debug/ \
    && packaging/notices.py /out/share/doc/earlybird \
    && install -m 644 LICENSE /out/share/doc/earlybird

FROM $BASE
# Roots of trust for the calls to payment providers, and Latin and Korean fonts for PDF tickets.
RUN apt-get update \
    && apt-get install -y --no-install-recommends ca-certificates fonts-dejavu-core fonts-nanum \
    && rm -rf /var/lib/apt/lists/*
# The only place that a node writes to, beside /tmp, and with an SQLite file alone: the root file system may be read-only.
RUN install -d -o 65532 -g 65532 /var/lib/earlybird
# The server, the shop and the cluster's tool.
COPY --from=build /out/bin/earlybird /out/bin/earlybird-shop /out/bin/earlybirdctl /usr/local/bin/
COPY --from=build /out/share/doc/earlybird/LICENSE /out/share/doc/earlybird/THIRD-PARTY-* /usr/local/share/doc/earlybird/
# Fails the build if the programs need a newer glibc than the base has.
RUN earlybird --version && earlybird-shop --version && earlybirdctl --version
USER 65532:65532
WORKDIR /var/lib/earlybird
VOLUME /var/lib/earlybird
EXPOSE 50051/tcp 9090/tcp
STOPSIGNAL SIGTERM
ENTRYPOINT ["earlybird"]
CMD ["serve"]
