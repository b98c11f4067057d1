variable "postgres" {}

job "servers" {
  group "nginx" {
    volume "site" {
      type   = "host"
      source = "site"
    }
    task "nginx" {
      driver = "exec"
      config {
        command = "/usr/sbin/nginx"
        args    = ["-e", "/dev/stderr"]
      }
      volume_mount {
        volume      = "site"
        destination = "/usr/share/shop"
      }
      template {
        destination   = "etc/nginx/nginx.conf"
        change_mode   = "signal"
        change_signal = "SIGHUP"
        splay         = "0s"
        wait {
          min = "100ms"
          max = "1s"
        }
        data = <<-END
          daemon off;
          pid /tmp/nginx.pid;
          events {}
          http {
            include /etc/nginx/mime.types;
            access_log /dev/stdout;
            {{ range sprig_list "client_body" "proxy" "fastcgi" "uwsgi" "scgi" }}{{ . }}_temp_path /tmp/{{ . }};{{ end }}
            server {
              listen 80;
              root /usr/share/shop;
              location /word { return 200 "{{ with nomadVar "nomad/jobs/servers" }}{{ .word }}{{ end }}"; }
            }
          }
        END
      }
    }
  }

  group "redis" {
    task "redis" {
      driver = "exec"
      config {
        command = "redis-server"
        args    = ["/etc/redis.conf"]
      }
      template {
        destination = "etc/redis.conf"
        data        = "dir /local\nlogfile /dev/stdout\n"
      }
    }
  }

  group "postgres" {
    task "postgres" {
      driver = "exec"
      env { PGDATA = "/alloc/data/db" }
      config {
        command = "/bin/sh"
        args    = ["-c", "${var.postgres}/initdb -U admin -A trust --no-sync && exec ${var.postgres}/postgres -k /tmp"]
      }
    }
  }

  group "jvm" {
    task "jvm" {
      driver = "exec"
      config {
        command = "java"
        args    = ["local/Who.java"]
      }
      resources { memory = 512 }
      template {
        destination = "local/Who.java"
        data        = <<-END
          class Who {
            public static void main(String[] words) throws Exception {
              System.out.println(System.getenv("USER"));
              Thread.currentThread().join();
            }
          }
        END
      }
    }
  }
}
