#!/bin/sh
# Stores random passwords in the empty Secret $1, which is mounted at /etc/redlock. The same request makes the Secret
# immutable, so a concurrent run cannot replace them.
set -eu
[ ! -e /etc/redlock/locker ] || exit 0

account=/var/run/secrets/kubernetes.io/serviceaccount
server=kubernetes.default.svc
locker=$(openssl rand -hex 16)
doctor=$(openssl rand -hex 16)
body=$(printf '{"immutable": true, "stringData": {"locker": "%s", "doctor": "%s"}}' "$locker" "$doctor")

# The image has no curl. Only the status line is kept, because the response contains the passwords.
status=$(
  printf '%s\r\n' "PATCH /api/v1/namespaces/$(cat $account/namespace)/secrets/$1 HTTP/1.1" "Host: $server" \
    "Authorization: Bearer $(cat $account/token)" "Content-Type: application/merge-patch+json" \
    "Content-Length: $((${#body} + 2))" "Connection: close" "" "$body" |
    timeout 60 openssl s_client -quiet -verify_quiet -verify_return_error -verify_hostname $server \
      -CAfile $account/ca.crt -connect $server:443 | sed -n 1p
)
case $status in
  "HTTP/1.1 200 "*) echo "stored new passwords in the Secret '$1'" ;;
  *)
    echo "cannot store passwords in the Secret '$1': ${status:-no response from the API server}" >&2
    exit 69
    ;;
esac
