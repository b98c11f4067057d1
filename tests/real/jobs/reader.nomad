# SPDX-License-Identifier: MPL-2.0
# Reads the job's own secret, and tries another's.
job "reader" {
  type = "batch"
  task "main" {
    driver = "raw_exec"
    vault {}
    config {
      command = "/bin/sh"
      args = ["-c", <<-END
        cat local/seen
        echo other=$(curl -s -o /dev/null -w '%%{http_code}' -H "X-Vault-Token: $VAULT_TOKEN" 127.0.0.1:8200/v1/secret/data/default/other)
        END
      ]
    }
    template {
      destination = "local/seen"
      data        = "own={{ with secret \"secret/data/default/reader/db\" }}{{ .Data.data.word }}{{ end }}\n"
    }
  }
}
