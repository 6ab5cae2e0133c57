#!/bin/sh
# Installs the servers that the live smoke test needs, unless they are there: PostgreSQL, pglogical and etcd from Debian, and
# PostgreSQL 18 from conda-forge into the given folder if micromamba exists. A current SQLite shell goes into .build/sqlite.
#   sh Tests/Live/install.sh FOLDER
set -eu
folder=$1
install=$(dirname "$0")/../../.ci/apt-install

ls /usr/lib/postgresql/*/lib/pglogical.so >/dev/null 2>&1 || "$install" postgresql-15 postgresql-15-pglogical libpq5
command -v etcd >/dev/null || "$install" etcd-server

if [ ! -x "$folder/bin/postgres" ] && command -v micromamba >/dev/null; then
  mkdir -p "$(dirname "$folder")"
  micromamba create -y -q -p "$(cd "$(dirname "$folder")" && pwd)/$(basename "$folder")" -c conda-forge postgresql=18
fi

sqlite=$(cd "$(dirname "$0")/../.." && pwd)/.build/sqlite
if [ ! -x "$sqlite/bin/sqlite3" ] && command -v micromamba >/dev/null; then
  micromamba create -y -q -p "$sqlite" -c conda-forge sqlite=3.53
fi
