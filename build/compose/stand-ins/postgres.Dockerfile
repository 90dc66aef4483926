# Replaces the official PostgreSQL image in "./portal soak compose".
FROM debian:13-slim
RUN mkdir -p /etc/postgresql-common/createcluster.d \
  && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/image.conf \
  && apt-get update && apt-get install -y --no-install-recommends postgresql-17 && apt-get clean && rm -rf /var/lib/apt/lists/*
ENV PGDATA=/var/lib/postgresql/data LANG=C.UTF-8 PATH=/usr/sbin:/usr/bin:/usr/lib/postgresql/17/bin
RUN install -d -o postgres -g postgres -m 700 $PGDATA
COPY postgres.sh /usr/local/bin/
VOLUME /var/lib/postgresql/data
USER postgres
STOPSIGNAL SIGINT
ENTRYPOINT ["/usr/local/bin/postgres.sh"]
