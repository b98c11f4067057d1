# Two web servers, and a visitor that finds them by their name. pack_busybox.sh makes the image.
name: demo

services:
  web:
    image: shell:1
    command: [sh, -c, "trap exit TERM; echo $$GREETING from $$(hostname) >/index.html; httpd -f -h / & wait"]
    environment:
      GREETING: ${GREETING:-hello}
    healthcheck:
      test: [CMD, wget, -qO-, http://127.0.0.1/]
      start_period: 1m
    deploy:
      replicas: 2

  visitor:
    image: shell:1
    command: [sh, -c, "trap exit TERM; while :; do wget -qO- http://web/; sleep 1 & wait; done"]
    depends_on:
      web: { condition: service_healthy }
