#!/bin/sh
# Create the secrets, folders and payload keys that docker-compose.yml needs. Run it as root.
# It adds what is missing and replaces nothing, so it is safe to run again.
set -eu
cd "$(dirname "$0")/.."

# Compose also accepts `export NAME=value`, `NAME = value` and `NAME: value`.
find_setting() { grep -E "^ *(export +)?$1 *[=:]" .env; }
has_setting() { find_setting "$1" > /dev/null; }
read_setting() { find_setting "$1" | tail -n 1 | sed 's/^[^=:]*[=:] *//; s/ #.*//' | tr -d "\"'\r"; }
add_setting() { has_setting "$1" || echo "$1=$2" >> .env; }
add_folder() { [ -d "$1" ] || install -d -o 10001 -m 700 "$1"; }

case ${1-https://none} in
    http://[!/]* | https://[!/]*) ;;
    *) echo "Usage: $0 [PUBLIC_URL], such as https://thidua.example.vn" >&2; exit 2 ;;
esac

if [ -e config/payload.keys ] && [ ! -e .env ]; then
    echo "This installation has lost its .env. Copy it back, or create an empty one to get new passwords." >&2
    exit 1
fi

touch .env
chmod 600 .env
[ -z "$(tail -c 1 .env)" ] || echo >> .env

for name in SUYTON_DB_PASSWORD SERVICE_DB_PASSWORD TEMPORAL_DB_PASSWORD; do
    add_setting $name "$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')"
done

if [ $# -gt 0 ]; then
    url=${1%/} # the service refuses a trailing slash
    add_setting SUYTON_PUBLIC_URL "$url"
    [ "$(read_setting SUYTON_PUBLIC_URL)" = "$url" ] || echo "SUYTON_PUBLIC_URL is set already; change it in .env." >&2
elif ! has_setting SUYTON_PUBLIC_URL; then
    echo "Warning: without a public URL, sealed decisions will say http://127.0.0.1:8080/verify/… for good," \
        "and links in e-mails will not work. Unless this is a trial, run: $0 https://YOUR-HOST" >&2
fi

backups=$(read_setting BACKUP_DIR | sed "s|^~|$HOME|")
backups=${backups:-backups}
for folder in config config/trust config/trust/roots config/trust/intermediates config/trust/crls signing-keys; do
    add_folder $folder
done
add_folder "$backups"
# A new disk, or a folder that Docker has created, is root's. One that holds files may be somebody else's.
if ! ls -A "$backups" | grep -qvx lost+found; then
    chown 10001 "$backups"
elif [ -z "$(find -H "$backups" -prune -user 10001)" ]; then
    echo "Warning: $backups holds files and belongs to another user. Backups fail unless user 10001 can write there." \
        "Set BACKUP_DIR to a new folder and run this again, or run: chown 10001 $backups" >&2
fi

# New keys could not decrypt the cases of an installation that has lost its own.
if ! has_setting SUYTON_PAYLOAD_KEYS_FILE; then
    if [ ! -e config/payload.keys ]; then
        chown 10001 config # Docker creates a missing folder for root
        docker compose run --build --rm --no-deps -v "$PWD/config:/new" api payload-keys new /new/payload.keys
    fi
    add_setting SUYTON_PAYLOAD_KEYS_FILE /etc/suyton/payload.keys
elif [ "$(read_setting SUYTON_PAYLOAD_KEYS_FILE)" = /etc/suyton/payload.keys ] && [ ! -e config/payload.keys ]; then
    echo "config/payload.keys is missing. Copy it back, or remove SUYTON_PAYLOAD_KEYS_FILE from .env to get new keys." >&2
    exit 1
fi

echo "Keep a copy of .env and config/ elsewhere. Start the service with: docker compose up --build -d"
