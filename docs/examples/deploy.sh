#!/bin/sh
# Deploys a Compose file from a CI job. If a service fails, the whole project is rolled back.
#
#     export SHOAL_ADDR=https://shoal.example.com SHOAL_API_TOKEN_FILE=ci.token
#     sh deploy.sh shop compose.yaml "$(git log -1 --format='%h %<(60,trunc)%s')"
set -eu
project=$1 file=$2 message=$3

shoal up -p "$project" -f "$file" --dry-run

status=0
shoal up -p "$project" -f "$file" -y --rollback -m "$message" || status=$?

shoal history "$project" || true
exit "$status"
