# shellcheck shell=bash
# The databases without a guide: how an administrator sets each up and rebuilds a copy, and how a client uses it.

case $target in
  pgsql) server=postgresql process=postgres ;;
  *) server=mariadb process='mariadbd|mysqld_safe' ;;
esac

pg_data=/var/lib/postgresql/15/main
pg_query() { as_client timeout 1 psql -h "$1" -U postgres -qAtc "$2" 2>/dev/null; } # address, query

postgresql_create() {
  local node
  for node in "${copies[@]}"; do
    on "$node" sh -ec "
      pg_createcluster 15 main --port 5432 -- --no-sync
      cd /etc/postgresql/15/main
      printf '%s\n' 'host replication all $vip/32 reject' 'host replication all 192.0.2.1${node#db}/32 reject' \
        'host replication,all all 192.0.2.0/24 trust' >>pg_hba.conf
      cat >conf.d/cluster.conf" < <(postgresql_settings)
  done
  on db1 pg_ctlcluster 15 main start
  on db1 runuser -u postgres -- psql -c 'set synchronous_commit = local; create table numbers (n int)'
  for node in "${copies[@]:1}"; do postgresql_rebuild "$node" 192.0.2.11; done
  on db1 pg_ctlcluster 15 main stop
}

postgresql_settings() {
  printf '%s\n' "listen_addresses = '*'" 'ssl = off' 'wal_keep_size = 256MB' 'wal_sender_timeout = 5s' 'wal_receiver_timeout = 5s' \
    'wal_retrieve_retry_interval = 500ms'
}

postgresql_rebuild() { # node, address of the primary
  on "$1" runuser -u postgres -- sh -ec "
    rm -rf $pg_data /var/lib/postgresql/tmp/PGSQL.lock
    pg_basebackup -h $2 -D $pg_data --checkpoint fast --no-sync
    touch $pg_data/standby.signal
    pg_ctlcluster 15 main start
    pg_ctlcluster 15 main stop"
}

postgresql_write() { pg_query "$vip" "insert into numbers values ($1)"; }
postgresql_rows() { pg_query "$1" 'select n from numbers'; }
postgresql_is_writable() { [ "$(on "$1" timeout 1 psql -h "$1" -U postgres -Atc 'select pg_is_in_recovery()' 2>/dev/null)" = f ]; }

postgresql_is_redundant() {
  local query="select count(*) + 1 from pg_stat_replication where state = 'streaming' and sync_state <> 'async'"
  [ "$(pg_query "$vip" "$query")" = ${#copies[@]} ]
}

mariadb_query() { as_client timeout 1 mariadb --no-defaults -h "$1" -u client -NBe "$2" 2>/dev/null; } # address, query

mariadb_create() {
  local node
  on db1 tee /tmp/users.sql <<END
flush privileges;
create database shop;
create table shop.numbers (n int primary key);
create user client;
grant select, insert on shop.* to client;
grant all on *.* to cluster identified by 'change-me';
END
  on db1 rm -rf /var/lib/mysql
  on db1 mariadb-install-db --user=mysql --skip-test-db --innodb-log-file-size=8M --extra-file=/tmp/users.sql
  on db1 tar -c -C /var/lib mysql >"$lab/mysql.tar"
  for node in "${copies[@]}"; do
    on "$node" install -d -o mysql /var/log/mysql
    mariadb_settings "$node" | on "$node" tee /etc/mysql/mariadb.conf.d/90-cluster.cnf
    mariadb_rebuild "$node"
    # The agent cannot elect the first primary without a GTID.
    [ "$target" = galera ] || on "$node" mariadbd --bootstrap --user=mysql --skip-log-bin \
      <<<'insert into mysql.gtid_slave_pos values (0, 1, 9, 1);'
  done
}

mariadb_settings() { # node
  printf '%s\n' '[mariadbd]' 'bind-address = 0.0.0.0' skip-name-resolve 'innodb_log_file_size = 8M' 'binlog_format = row'
  if [ "$target" = galera ]; then
    printf '%s\n' 'wsrep_on = on' 'wsrep_provider = /usr/lib/galera/libgalera_smm.so' "wsrep_node_address = 192.0.2.1${1#db}" \
      'wsrep_provider_options = gcache.size=16M' 'wsrep_cluster_address = gcomm://db1,db2,db3'
  else
    printf '%s\n' "server_id = ${1#db}" log_bin log_slave_updates read_only
  fi
}

# From the first data. The primary still has all changes since.
mariadb_rebuild() { on "$1" sh -ec 'rm -rf /var/lib/mysql; tar -x -C /var/lib' <"$lab/mysql.tar"; }
mariadb_write() { mariadb_query "$vip" "insert into shop.numbers values ($1)"; }
mariadb_rows() { mariadb_query "$1" 'select n from shop.numbers'; }
mariadb_is_writable() { [ "$(on "$1" timeout 1 mariadb -NBe 'select @@read_only' 2>/dev/null)" = 0 ]; }

mariadb_is_redundant() {
  [[ $(mariadb_query "$vip" 'show global status') =~ wsrep_cluster_size.3|Rpl_semi_sync_master_clients.[2-9] ]]
}
