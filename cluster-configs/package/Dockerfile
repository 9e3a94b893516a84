# In the unpacked archive: docker build --tag rookery .
# The base needs a C library at least as new as that of the machine that made the archive.
ARG BASE=debian:bookworm-slim
FROM $BASE
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates libcurl4 openssl zlib1g \
    && rm --recursive /var/lib/apt/lists \
    && useradd --uid 7081 --home-dir /var/lib/rookery rookery \
    && install --directory --owner rookery --mode 700 /var/lib/rookery /var/lib/rookery/secrets
COPY bin /usr/local/bin
COPY lib/rookery /usr/local/lib/rookery
COPY share/rookery/plans /usr/local/share/rookery/plans
USER 7081
VOLUME /var/lib/rookery
EXPOSE 7081 8081 9081
ENTRYPOINT ["chatnode", "--config", "/etc/rookery/cluster.json5"]
