# TLC from the official release, checked against its SHA-256, run by a user without rights.
# `npm run check:model -- --engine docker` builds this image and mounts the specifications read-only.
FROM docker.io/library/eclipse-temurin:17.0.15_6-jre
ADD https://github.com/tlaplus/tlaplus/releases/download/v1.7.4/tla2tools.jar /opt/tla2tools.jar
RUN test "$(sha256sum < /opt/tla2tools.jar)" = "936a262061c914694dfd669a543be24573c45d5aa0ff20a8b96b23d01e050e88  -" \
 && chmod 444 /opt/tla2tools.jar \
 && useradd --system --uid 10001 --user-group --no-create-home --shell /usr/sbin/nologin tlc
USER 10001:10001
WORKDIR /tmp
ENTRYPOINT ["java", "-XX:+UseParallelGC", "-DTLA-Library=/spec/models", "-cp", "/opt/tla2tools.jar", "tlc2.TLC"]
