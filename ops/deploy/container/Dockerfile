# Build this in the top directory of the unpacked release:
#   docker build -f ops/deploy/container/Dockerfile -t oncefs:0.6.0 .
ARG BASE=eclipse-temurin:25-jre
FROM ${BASE}

RUN useradd --uid 9640 --user-group --no-create-home --home-dir /data oncefs \
    && install -d -o oncefs -g oncefs /data
# ask-kubernetes needs curl.
RUN command -v curl \
    || (apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*)
COPY built LICENSE NOTICE THIRD-PARTY-LICENSES /opt/oncefs/
COPY bin /opt/oncefs/bin
COPY lib /opt/oncefs/lib
COPY native /opt/oncefs/native
COPY ops/deploy/container/entrypoint ops/deploy/container/ask-kubernetes ops/deploy/container/check-native /opt/oncefs/
RUN bash /opt/oncefs/check-native /opt/oncefs/native
# A container cannot write the JVM's class data sharing file, and starts much more slowly without one.
RUN /opt/oncefs/bin/oncefs --create-class-archive

ENV PATH=/opt/oncefs/bin:$PATH
USER 9640:9640
VOLUME /data
EXPOSE 9600-9602 9640-9642 9650-9652
ENTRYPOINT ["/opt/oncefs/entrypoint"]
CMD ["--help"]
