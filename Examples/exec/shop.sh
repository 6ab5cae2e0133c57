#!/bin/sh
# A shop with two bugs that one server never shows. Run it from this folder:
#   splitbrain-live exec regions.yaml --setup 'psql -qf schema.sql' -- sh shop.sh
set -eu
order() { psql -XqAt -c "INSERT INTO orders (item) VALUES ('$1') RETURNING id"; }

# With lag: the confirmation page reads a replica that does not have the order yet.
book=$(order book)
shown=$(psql -XAt -c "SELECT item FROM orders WHERE id = $book" "$DATABASE_URL_EU_WEST_1")
[ "$shown" = book ] || echo "Bug: the confirmation page cannot find order $book."

# After a failover: the shop has given a customer an order number that the new primary issues again.
splitbrain-live fault 'outage: us-east-1'
splitbrain-live fault 'promote: eu-west-1'
lamp=$(order lamp)
[ "$lamp" != "$book" ] || echo "Bug: two customers have the order number $lamp."
