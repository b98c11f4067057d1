job "vault" {
  type = "batch"

  group "group" {
    restart { attempts = 0 }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    task "task" {
      driver = "raw_exec"
      vault {}
      secret "shop" {
        provider = "vault"
        path     = "kv/data/shop"
        config { engine = "kv_v2" }
      }
      secret "own" {
        provider = "nomad"
        path     = "nomad/jobs/vault"
      }
      env {
        FROM_BLOCKS = "${secret.shop.word} ${secret.shop.port} ${secret.own.colour}"
        TOKEN_COPY  = "${VAULT_TOKEN}"
      }
      template {
        destination = "local/out"
        data        = <<-END
          direct={{ (secret "kv/data/shop").Data.data.word }}
          short={{ $shop := secret "kv/shop" }}{{ $shop.Data.data.word }}
          version={{ with secret "kv/data/shop?version=1" }}{{ .Data.data.word }}{{ end }}
          no_content={{ with secret "cubbyhole/note" "a=b" }}{{ len .Data }}{{ end }}
          metadata={{ with secret "kv/metadata/shop" }}{{ .Data.current_version }}{{ end }}
          top={{ secrets "kv/" }}
          nothing={{ secrets "kv/metadata/none" }}
          child={{ with secret "auth/token/create" "ttl=10m" }}{{ .Auth.LeaseDuration }} {{ .Auth.Policies }}{{ end }}
          token={{ eq (env "VAULT_TOKEN") "" }}
        END
      }
      template {
        destination = "secrets/web.pem"
        data        = "{{ with pkiCert \"pki/issue/web\" \"common_name=web\" }}{{ .Cert }}{{ .CA }}{{ .Data.Key }}{{ end }}"
      }
      template {
        destination = "secrets/db"
        env         = true
        data        = "{{ with secret \"db/creds/shop\" }}PGUSER={{ .Data.username }}{{ end }}"
      }
      config {
        command = "/bin/sh"
        args = ["-c", <<-END
          cat local/out
          echo blocks=$FROM_BLOCKS
          [ "$TOKEN_COPY" = "$VAULT_TOKEN" ] && echo copy=same
          stat -c token_file=%a:%u secrets/vault_token
          echo pem=$(grep -c ^----- secrets/web.pem) $(openssl x509 -noout -subject -in secrets/web.pem)
          echo database=$(psql -h 127.0.0.1 -Atc 'select 6 * 7' postgres)
        END
        ]
      }
    }
  }
}
